// Original files: quorate/v1/auth.proto, quorate/v1/autopilot.proto, quorate/v1/cluster.proto, quorate/v1/deployment.proto, quorate/v1/effect.proto, quorate/v1/failure.proto, quorate/v1/instance.proto, quorate/v1/kv.proto, quorate/v1/lease.proto, quorate/v1/lock.proto, quorate/v1/machine.proto, quorate/v1/maintenance.proto, quorate/v1/peer.proto, quorate/v1/session.proto, quorate/v1/standby.proto, quorate/v1/watch.proto, google/rpc/error_details.proto, google/rpc/status.proto

import type { Namespace } from "../schema.ts";

export const schema: Namespace = {
  "nested": {
    "quorate": {
      "nested": {
        "v1": {
          "options": { "go_package": "github.com/quorate/quorate/protos/quorate/v1;quoratev1" },
          "nested": {
            "Auth": {
              "methods": {
                "Status": { "requestType": "AuthStatusRequest", "responseType": "AuthStatusResponse" },
                "WhoAmI": { "requestType": "WhoAmIRequest", "responseType": "WhoAmIResponse" },
                "List": { "requestType": "AuthListRequest", "responseType": "AuthListResponse" },
                "Change": { "requestType": "AuthChangeRequest", "responseType": "AuthChangeResponse" }
              }
            },
            "Permission": {
              "fields": {
                "right": { "type": "string", "id": 1 },
                "on": { "type": "string", "id": 2 },
                "prefix": { "type": "bool", "id": 3 }
              }
            },
            "AuthStatusRequest": {
              "fields": {}
            },
            "AuthStatusResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "enabled": { "type": "bool", "id": 2 }
              }
            },
            "WhoAmIRequest": {
              "fields": {}
            },
            "WhoAmIResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "enabled": { "type": "bool", "id": 2 },
                "user": { "type": "string", "id": 3 },
                "roles": { "rule": "repeated", "type": "string", "id": 4 },
                "permissions": { "rule": "repeated", "type": "Permission", "id": 5 }
              }
            },
            "AuthListRequest": {
              "fields": {}
            },
            "AuthListResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "users": { "rule": "repeated", "type": "UserShown", "id": 2 },
                "roles": { "rule": "repeated", "type": "RoleShown", "id": 3 }
              }
            },
            "UserShown": {
              "fields": {
                "name": { "type": "string", "id": 1 },
                "roles": { "rule": "repeated", "type": "string", "id": 2 },
                "tokens": { "rule": "repeated", "type": "TokenShown", "id": 3 }
              }
            },
            "TokenShown": {
              "fields": {
                "id": { "type": "string", "id": 1 },
                "createdMs": { "type": "uint64", "id": 2 }
              }
            },
            "RoleShown": {
              "fields": {
                "name": { "type": "string", "id": 1 },
                "permissions": { "rule": "repeated", "type": "Permission", "id": 2 }
              }
            },
            "AuthChangeRequest": {
              "oneofs": {
                "change": { "oneof": [ "enabled", "addUser", "deleteUser", "giveRole", "takeRole", "addToken", "revokeToken", "addRole", "deleteRole", "grant", "revoke", "restrict", "seal" ] }
              },
              "fields": {
                "enabled": { "type": "bool", "id": 1 },
                "addUser": { "type": "string", "id": 2 },
                "deleteUser": { "type": "string", "id": 3 },
                "giveRole": { "type": "RoleOfUser", "id": 4 },
                "takeRole": { "type": "RoleOfUser", "id": 5 },
                "addToken": { "type": "string", "id": 6 },
                "revokeToken": { "type": "string", "id": 7 },
                "addRole": { "type": "string", "id": 8 },
                "deleteRole": { "type": "string", "id": 9 },
                "grant": { "type": "PermissionOfRole", "id": 10 },
                "revoke": { "type": "PermissionOfRole", "id": 11 },
                "restrict": { "type": "Restriction", "id": 12 },
                "seal": { "type": "NamespaceSeal", "id": 13 }
              }
            },
            "Restriction": {
              "fields": {
                "enabled": { "type": "bool", "id": 1 },
                "readableKey": { "type": "string", "id": 2 },
                "joinUrls": { "rule": "repeated", "type": "string", "id": 3 }
              }
            },
            "NamespaceSeal": {
              "fields": {
                "enabled": { "type": "bool", "id": 1 },
                "namespace": { "type": "string", "id": 2 }
              }
            },
            "RoleOfUser": {
              "fields": {
                "user": { "type": "string", "id": 1 },
                "role": { "type": "string", "id": 2 }
              }
            },
            "PermissionOfRole": {
              "fields": {
                "role": { "type": "string", "id": 1 },
                "permission": { "type": "Permission", "id": 2 }
              }
            },
            "AuthChangeResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "token": { "type": "string", "id": 2 },
                "tokenId": { "type": "string", "id": 3 },
                "warning": { "type": "string", "id": 4 }
              }
            },
            "ResponseHeader": {
              "fields": {
                "clusterId": { "type": "string", "id": 1 },
                "member": { "type": "string", "id": 2 },
                "epoch": { "type": "uint64", "id": 3 }
              }
            },
            "Autopilot": {
              "methods": {
                "Status": { "requestType": "AutopilotStatusRequest", "responseType": "AutopilotStatusResponse" },
                "Set": { "requestType": "AutopilotSetRequest", "responseType": "AutopilotStatusResponse" },
                "Pause": { "requestType": "AutopilotPauseRequest", "responseType": "AutopilotStatusResponse" },
                "Resume": { "requestType": "AutopilotResumeRequest", "responseType": "AutopilotStatusResponse" },
                "Disable": { "requestType": "AutopilotDisableRequest", "responseType": "AutopilotStatusResponse" }
              }
            },
            "AutopilotStatusRequest": {
              "fields": {}
            },
            "AutopilotSetRequest": {
              "oneofs": {
                "_voters": { "oneof": [ "voters" ] },
                "_replaceAfterMs": { "oneof": [ "replaceAfterMs" ] }
              },
              "fields": {
                "voters": {
                  "type": "uint32",
                  "id": 1,
                  "options": { "proto3_optional": true }
                },
                "replaceAfterMs": {
                  "type": "uint64",
                  "id": 2,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "AutopilotPauseRequest": {
              "fields": {}
            },
            "AutopilotResumeRequest": {
              "fields": {}
            },
            "AutopilotDisableRequest": {
              "fields": {}
            },
            "AutopilotStatusResponse": {
              "oneofs": {
                "_waitMs": { "oneof": [ "waitMs" ] }
              },
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "state": { "type": "string", "id": 2 },
                "reason": { "type": "string", "id": 3 },
                "explanation": { "type": "string", "id": 4 },
                "voters": { "type": "uint32", "id": 5 },
                "replaceAfterMs": { "type": "uint64", "id": 6 },
                "next": { "type": "AutopilotAction", "id": 7 },
                "waitMs": {
                  "type": "uint64",
                  "id": 8,
                  "options": { "proto3_optional": true }
                },
                "nodes": { "rule": "repeated", "type": "AutopilotNode", "id": 9 },
                "history": { "rule": "repeated", "type": "AutopilotAttempt", "id": 10 }
              }
            },
            "AutopilotAction": {
              "fields": {
                "cause": { "type": "string", "id": 1 },
                "add": { "type": "string", "id": 2 },
                "remove": { "type": "string", "id": 3 }
              }
            },
            "AutopilotNode": {
              "fields": {
                "name": { "type": "string", "id": 1 },
                "role": { "type": "string", "id": 2 },
                "zone": { "type": "string", "id": 3 },
                "health": { "type": "string", "id": 4 },
                "silentMs": { "type": "uint64", "id": 5 },
                "note": { "type": "string", "id": 6 }
              }
            },
            "AutopilotAttempt": {
              "fields": {
                "action": { "type": "AutopilotAction", "id": 1 },
                "outcome": { "type": "string", "id": 2 },
                "coordinator": { "type": "string", "id": 3 },
                "startedMs": { "type": "uint64", "id": 4 },
                "error": { "type": "string", "id": 5 }
              }
            },
            "Cluster": {
              "methods": {
                "MemberList": { "requestType": "MemberListRequest", "responseType": "MemberListResponse" },
                "MemberWatch": { "requestType": "MemberWatchRequest", "responseType": "MemberWatchResponse", "responseStream": true },
                "MemberAdd": { "requestType": "MemberAddRequest", "responseType": "ChangeProgress", "responseStream": true },
                "MemberRemove": { "requestType": "MemberRemoveRequest", "responseType": "ChangeProgress", "responseStream": true },
                "MemberReplace": { "requestType": "MemberReplaceRequest", "responseType": "ChangeProgress", "responseStream": true },
                "Reconfigure": { "requestType": "ReconfigureRequest", "responseType": "ChangeProgress", "responseStream": true },
                "MemberChange": { "requestType": "MemberChangeRequest", "responseType": "ChangeProgress", "responseStream": true },
                "Upgrade": { "requestType": "UpgradeRequest", "responseType": "ChangeProgress", "responseStream": true },
                "ReconfigurationStatus": { "requestType": "ReconfigurationStatusRequest", "responseType": "ReconfigurationStatusResponse" },
                "Abort": { "requestType": "AbortRequest", "responseType": "AbortResponse" }
              }
            },
            "Member": {
              "oneofs": {
                "_neverPromote": { "oneof": [ "neverPromote" ] }
              },
              "fields": {
                "name": { "type": "string", "id": 1 },
                "storeId": { "type": "string", "id": 2 },
                "peerUrl": { "type": "string", "id": 3 },
                "role": { "type": "string", "id": 4 },
                "zone": { "type": "string", "id": 5 },
                "neverPromote": {
                  "type": "bool",
                  "id": 6,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "MemberListRequest": {
              "fields": {}
            },
            "MemberListResponse": {
              "oneofs": {
                "_failuresTolerated": { "oneof": [ "failuresTolerated" ] }
              },
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "members": { "rule": "repeated", "type": "Member", "id": 2 },
                "joining": { "rule": "repeated", "type": "Member", "id": 3 },
                "joint": { "type": "bool", "id": 4 },
                "standbys": { "rule": "repeated", "type": "Member", "id": 5 },
                "failuresTolerated": {
                  "type": "uint32",
                  "id": 6,
                  "options": { "proto3_optional": true }
                },
                "unreachable": { "rule": "repeated", "type": "string", "id": 7 },
                "diskFull": { "rule": "repeated", "type": "string", "id": 8 },
                "usesRoles": { "type": "bool", "id": 9 },
                "advertisedUrl": { "type": "string", "id": 10 }
              }
            },
            "MemberWatchRequest": {
              "fields": {
                "withChanges": { "type": "bool", "id": 1 }
              }
            },
            "MemberWatchResponse": {
              "oneofs": {
                "_progress": { "oneof": [ "progress" ] }
              },
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "members": { "rule": "repeated", "type": "Member", "id": 2 },
                "joining": { "rule": "repeated", "type": "Member", "id": 3 },
                "joint": { "type": "bool", "id": 4 },
                "progress": {
                  "type": "ChangeProgress",
                  "id": 5,
                  "options": { "proto3_optional": true }
                },
                "changes": { "rule": "repeated", "type": "Change", "id": 6 },
                "unreachable": { "rule": "repeated", "type": "string", "id": 7 }
              }
            },
            "ChangeOptions": {
              "oneofs": {
                "_expectedEpoch": { "oneof": [ "expectedEpoch" ] }
              },
              "fields": {
                "expectedEpoch": {
                  "type": "uint64",
                  "id": 1,
                  "options": { "proto3_optional": true }
                },
                "dryRun": { "type": "bool", "id": 2 },
                "allowDegraded": { "type": "bool", "id": 3 },
                "changeId": { "type": "string", "id": 4 }
              }
            },
            "MemberAddRequest": {
              "fields": {
                "name": { "type": "string", "id": 1 },
                "peerUrl": { "type": "string", "id": 2 },
                "options": { "type": "ChangeOptions", "id": 3 }
              }
            },
            "MemberRemoveRequest": {
              "fields": {
                "name": { "type": "string", "id": 1 },
                "options": { "type": "ChangeOptions", "id": 2 }
              }
            },
            "MemberReplaceRequest": {
              "fields": {
                "oldName": { "type": "string", "id": 1 },
                "newName": { "type": "string", "id": 2 },
                "peerUrl": { "type": "string", "id": 3 },
                "options": { "type": "ChangeOptions", "id": 4 }
              }
            },
            "ReconfigureRequest": {
              "fields": {
                "members": { "rule": "repeated", "type": "Member", "id": 1 },
                "options": { "type": "ChangeOptions", "id": 2 },
                "keepStores": { "type": "bool", "id": 3 }
              }
            },
            "MemberChangeRequest": {
              "oneofs": {
                "change": { "oneof": [ "add", "replace", "set" ] }
              },
              "fields": {
                "add": { "type": "Member", "id": 1 },
                "replace": { "type": "MemberReplacement", "id": 2 },
                "set": { "type": "TargetMembers", "id": 3 },
                "options": { "type": "ChangeOptions", "id": 4 }
              }
            },
            "MemberReplacement": {
              "fields": {
                "oldName": { "type": "string", "id": 1 },
                "member": { "type": "Member", "id": 2 }
              }
            },
            "TargetMembers": {
              "fields": {
                "members": { "rule": "repeated", "type": "Member", "id": 1 }
              }
            },
            "UpgradeRequest": {
              "fields": {
                "options": { "type": "ChangeOptions", "id": 1 }
              }
            },
            "ChangeProgress": {
              "oneofs": {
                "_preview": { "oneof": [ "preview" ] },
                "_bytesPerSecond": { "oneof": [ "bytesPerSecond" ] },
                "_remainingMs": { "oneof": [ "remainingMs" ] },
                "_result": { "oneof": [ "result" ] }
              },
              "fields": {
                "phase": { "type": "Phase", "id": 1 },
                "keysDone": { "type": "uint64", "id": 2 },
                "keysTotal": { "type": "uint64", "id": 3 },
                "epoch": { "type": "uint64", "id": 4 },
                "bytesDone": { "type": "uint64", "id": 5 },
                "silent": { "rule": "repeated", "type": "string", "id": 6 },
                "level": { "type": "uint64", "id": 7 },
                "preview": {
                  "type": "ChangePreview",
                  "id": 8,
                  "options": { "proto3_optional": true }
                },
                "bytesPerSecond": {
                  "type": "uint64",
                  "id": 9,
                  "options": { "proto3_optional": true }
                },
                "remainingMs": {
                  "type": "uint64",
                  "id": 10,
                  "options": { "proto3_optional": true }
                },
                "changeId": { "type": "string", "id": 11 },
                "result": {
                  "type": "Change",
                  "id": 12,
                  "options": { "proto3_optional": true }
                }
              },
              "nested": {
                "Phase": {
                  "values": { "PHASE_UNSPECIFIED": 0, "PROBING": 1, "JOINT": 2, "CATCH_UP": 3, "COMMITTING": 4, "ADOPTING": 5, "DONE": 6, "ABORTED": 7 }
                }
              }
            },
            "Change": {
              "fields": {
                "id": { "type": "string", "id": 1 },
                "state": { "type": "State", "id": 2 },
                "epoch": { "type": "uint64", "id": 3 },
                "members": { "rule": "repeated", "type": "string", "id": 4 },
                "added": { "rule": "repeated", "type": "string", "id": 5 },
                "removed": { "rule": "repeated", "type": "string", "id": 6 },
                "moved": { "rule": "repeated", "type": "string", "id": 7 },
                "abortCause": { "type": "AbortCause", "id": 8 },
                "detail": { "type": "string", "id": 9 }
              },
              "nested": {
                "State": {
                  "values": { "STATE_UNSPECIFIED": 0, "RUNNING": 1, "COMMITTED": 2, "DONE": 3, "ABORTED": 4 }
                },
                "AbortCause": {
                  "values": { "ABORT_CAUSE_UNSPECIFIED": 0, "REQUESTED": 1, "UNREACHABLE": 2, "COPY_FAILED": 3, "UNSAFE": 4 }
                }
              }
            },
            "ChangePreview": {
              "oneofs": {
                "_failuresToleratedBefore": { "oneof": [ "failuresToleratedBefore" ] },
                "_failuresToleratedAfter": { "oneof": [ "failuresToleratedAfter" ] },
                "_bytesToCopy": { "oneof": [ "bytesToCopy" ] }
              },
              "fields": {
                "failuresToleratedBefore": {
                  "type": "uint32",
                  "id": 1,
                  "options": { "proto3_optional": true }
                },
                "failuresToleratedAfter": {
                  "type": "uint32",
                  "id": 2,
                  "options": { "proto3_optional": true }
                },
                "copyTo": { "rule": "repeated", "type": "string", "id": 3 },
                "keysToCopy": { "type": "uint64", "id": 4 },
                "bytesToCopy": {
                  "type": "uint64",
                  "id": 5,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "ReconfigurationStatusRequest": {
              "fields": {}
            },
            "ReconfigurationStatusResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "inProgress": { "type": "bool", "id": 2 },
                "progress": { "type": "ChangeProgress", "id": 3 },
                "old": { "rule": "repeated", "type": "Member", "id": 4 },
                "new": { "rule": "repeated", "type": "Member", "id": 5 },
                "lastEnd": { "type": "string", "id": 6 },
                "changes": { "rule": "repeated", "type": "Change", "id": 7 }
              }
            },
            "AbortRequest": {
              "fields": {}
            },
            "AbortResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "members": { "rule": "repeated", "type": "Member", "id": 2 }
              }
            },
            "Deployment": {
              "methods": {
                "Status": { "requestType": "DeploymentStatusRequest", "responseType": "DeploymentResponse" },
                "Stage": { "requestType": "StageRequest", "responseType": "DeploymentResponse" },
                "Activate": { "requestType": "ReloadRequest", "responseType": "DeploymentResponse" },
                "Discard": { "requestType": "ReloadRequest", "responseType": "DeploymentResponse" },
                "Deploy": { "requestType": "DeployRequest", "responseType": "DeployResponse" },
                "Rollback": { "requestType": "RollbackRequest", "responseType": "DeployResponse" },
                "Fetch": { "requestType": "FetchCodeRequest", "responseType": "FetchCodeResponse" }
              }
            },
            "DeploymentStatusRequest": {
              "fields": {}
            },
            "StageRequest": {
              "fields": {
                "reloadId": { "type": "string", "id": 1 },
                "force": { "type": "bool", "id": 2 }
              }
            },
            "ReloadRequest": {
              "fields": {
                "reloadId": { "type": "string", "id": 1 }
              }
            },
            "MachineVersion": {
              "fields": {
                "name": { "type": "string", "id": 1 },
                "version": { "type": "uint64", "id": 2 },
                "fingerprint": { "type": "string", "id": 3 }
              }
            },
            "DeploymentResponse": {
              "oneofs": {
                "_hash": { "oneof": [ "hash" ] },
                "_problem": { "oneof": [ "problem" ] }
              },
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "machines": { "rule": "repeated", "type": "MachineVersion", "id": 2 },
                "reloadable": { "type": "bool", "id": 3 },
                "hash": {
                  "type": "string",
                  "id": 4,
                  "options": { "proto3_optional": true }
                },
                "problem": {
                  "type": "string",
                  "id": 5,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "DeployRequest": {
              "fields": {
                "bundle": { "type": "bytes", "id": 1 },
                "force": { "type": "bool", "id": 2 },
                "skipCheck": { "type": "bool", "id": 3 },
                "dryRun": { "type": "bool", "id": 4 }
              }
            },
            "RollbackRequest": {
              "oneofs": {
                "_ifHash": { "oneof": [ "ifHash" ] }
              },
              "fields": {
                "toFiles": { "type": "bool", "id": 1 },
                "force": { "type": "bool", "id": 2 },
                "skipCheck": { "type": "bool", "id": 3 },
                "dryRun": { "type": "bool", "id": 4 },
                "ifHash": {
                  "type": "string",
                  "id": 5,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "NodeActivation": {
              "fields": {
                "node": { "type": "string", "id": 1 },
                "state": { "type": "string", "id": 2 },
                "problem": { "type": "string", "id": 3 }
              }
            },
            "DeployResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "hash": { "type": "string", "id": 2 },
                "machines": { "rule": "repeated", "type": "MachineVersion", "id": 3 },
                "nodes": { "rule": "repeated", "type": "NodeActivation", "id": 4 }
              }
            },
            "FetchCodeRequest": {
              "fields": {
                "hash": { "type": "string", "id": 1 }
              }
            },
            "FetchCodeResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "content": { "type": "bytes", "id": 2 }
              }
            },
            "Effect": {
              "methods": {
                "Poll": { "requestType": "EffectPollRequest", "responseType": "EffectPollResponse" },
                "Complete": { "requestType": "EffectCompleteRequest", "responseType": "EffectResultResponse" },
                "Fail": { "requestType": "EffectFailRequest", "responseType": "EffectResultResponse" }
              }
            },
            "EffectPollRequest": {
              "fields": {
                "machine": { "type": "string", "id": 1 },
                "types": { "rule": "repeated", "type": "string", "id": 2 },
                "limit": { "type": "uint32", "id": 3 },
                "waitMs": { "type": "uint32", "id": 4 },
                "worker": { "type": "string", "id": 5 },
                "ttlMs": { "type": "uint32", "id": 6 },
                "running": { "rule": "repeated", "type": "EffectClaim", "id": 7 },
                "sequence": { "type": "uint64", "id": 8 },
                "version": { "type": "uint64", "id": 15 }
              }
            },
            "EffectClaim": {
              "fields": {
                "id": { "type": "string", "id": 1 },
                "claim": { "type": "string", "id": 2 },
                "finished": { "type": "bool", "id": 3 },
                "preparing": { "type": "bool", "id": 4 }
              }
            },
            "EffectPollResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "effects": { "rule": "repeated", "type": "ClaimedEffect", "id": 2 },
                "cancelled": { "rule": "repeated", "type": "string", "id": 3 }
              }
            },
            "ClaimedEffect": {
              "fields": {
                "id": { "type": "string", "id": 1 },
                "effectId": { "type": "string", "id": 2 },
                "claim": { "type": "string", "id": 3 },
                "name": { "type": "string", "id": 4 },
                "type": { "type": "string", "id": 5 },
                "inputJson": { "type": "string", "id": 6 },
                "attempt": { "type": "uint32", "id": 7 },
                "timeoutMs": { "type": "uint32", "id": 8 },
                "usesOutput": { "type": "bool", "id": 9 },
                "traceparent": { "type": "string", "id": 10 },
                "version": { "type": "uint64", "id": 15 }
              }
            },
            "EffectCompleteRequest": {
              "fields": {
                "machine": { "type": "string", "id": 1 },
                "id": { "type": "string", "id": 2 },
                "effectId": { "type": "string", "id": 3 },
                "outputJson": { "type": "string", "id": 4 },
                "claim": { "type": "string", "id": 5 },
                "version": { "type": "uint64", "id": 15 }
              }
            },
            "EffectFailRequest": {
              "fields": {
                "machine": { "type": "string", "id": 1 },
                "id": { "type": "string", "id": 2 },
                "claim": { "type": "string", "id": 3 },
                "message": { "type": "string", "id": 4 },
                "code": { "type": "string", "id": 5 },
                "dataJson": { "type": "string", "id": 6 },
                "permanent": { "type": "bool", "id": 7 },
                "stack": { "type": "string", "id": 8 },
                "retryAfterMs": { "type": "uint32", "id": 9 },
                "version": { "type": "uint64", "id": 15 }
              }
            },
            "EffectResultResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "accepted": { "type": "bool", "id": 2 }
              }
            },
            "Failure": {
              "methods": {
                "List": { "requestType": "ListFailuresRequest", "responseType": "ListFailuresResponse" },
                "Retry": { "requestType": "FailureRequest", "responseType": "FailureResponse" },
                "Discard": { "requestType": "FailureRequest", "responseType": "FailureResponse" }
              }
            },
            "ListFailuresRequest": {
              "fields": {
                "machine": { "type": "string", "id": 1 },
                "id": { "type": "string", "id": 2 },
                "kind": { "type": "string", "id": 3 },
                "after": { "type": "string", "id": 4 },
                "limit": { "type": "uint32", "id": 5 }
              }
            },
            "ListFailuresResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "failures": { "rule": "repeated", "type": "ListedFailure", "id": 2 },
                "next": { "type": "string", "id": 3 }
              }
            },
            "ListedFailure": {
              "fields": {
                "failureId": { "type": "string", "id": 1 },
                "kind": { "type": "string", "id": 2 },
                "machine": { "type": "string", "id": 3 },
                "id": { "type": "string", "id": 4 },
                "reason": { "type": "string", "id": 5 },
                "message": { "type": "string", "id": 6 },
                "code": { "type": "string", "id": 7 },
                "failedAtMs": { "type": "uint64", "id": 8 },
                "count": { "type": "uint64", "id": 9 },
                "name": { "type": "string", "id": 10 },
                "transition": { "type": "string", "id": 11 },
                "inputJson": { "type": "string", "id": 12 },
                "toMachine": { "type": "string", "id": 13 },
                "toId": { "type": "string", "id": 14 },
                "type": { "type": "string", "id": 15 },
                "effectId": { "type": "string", "id": 16 },
                "stack": { "type": "string", "id": 17 }
              }
            },
            "FailureRequest": {
              "fields": {
                "failureId": { "type": "string", "id": 1 },
                "takeOver": { "type": "bool", "id": 2 }
              }
            },
            "FailureResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "found": { "type": "bool", "id": 2 }
              }
            },
            "Instance": {
              "methods": {
                "Describe": { "requestType": "InstanceRequest", "responseType": "DescribeInstanceResponse" },
                "History": { "requestType": "InstanceRequest", "responseType": "HistoryResponse" },
                "List": { "requestType": "ListInstancesRequest", "responseType": "ListInstancesResponse" },
                "RetryEffect": { "requestType": "RepairEffectRequest", "responseType": "RepairResponse" },
                "CancelEffect": { "requestType": "RepairEffectRequest", "responseType": "RepairResponse" },
                "Pause": { "requestType": "InstanceRequest", "responseType": "RepairResponse" },
                "Resume": { "requestType": "InstanceRequest", "responseType": "RepairResponse" },
                "ReplaceState": { "requestType": "ReplaceStateRequest", "responseType": "RepairResponse" }
              }
            },
            "InstanceRequest": {
              "fields": {
                "machine": { "type": "string", "id": 1 },
                "id": { "type": "string", "id": 2 }
              }
            },
            "DescribeInstanceResponse": {
              "oneofs": {
                "_outputJson": { "oneof": [ "outputJson" ] },
                "_pausedAtMs": { "oneof": [ "pausedAtMs" ] },
                "_migrationError": { "oneof": [ "migrationError" ] }
              },
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "status": { "type": "string", "id": 2 },
                "stateJson": { "type": "string", "id": 3 },
                "outputJson": {
                  "type": "string",
                  "id": 4,
                  "options": { "proto3_optional": true }
                },
                "revision": { "type": "string", "id": 5 },
                "version": { "type": "uint64", "id": 6 },
                "pausedAtMs": {
                  "type": "uint64",
                  "id": 7,
                  "options": { "proto3_optional": true }
                },
                "migrationError": {
                  "type": "string",
                  "id": 8,
                  "options": { "proto3_optional": true }
                },
                "alarms": { "rule": "repeated", "type": "PendingAlarm", "id": 9 },
                "messages": { "rule": "repeated", "type": "PendingMessage", "id": 10 },
                "effects": { "rule": "repeated", "type": "PendingEffect", "id": 11 }
              }
            },
            "HistoryResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "historyJson": { "type": "string", "id": 2 }
              }
            },
            "ListInstancesRequest": {
              "fields": {
                "condition": { "type": "string", "id": 1 },
                "machine": { "type": "string", "id": 2 },
                "after": { "type": "string", "id": 3 },
                "limit": { "type": "uint32", "id": 4 }
              }
            },
            "ListInstancesResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "instances": { "rule": "repeated", "type": "ListedInstance", "id": 2 },
                "next": { "type": "string", "id": 3 }
              }
            },
            "ListedInstance": {
              "oneofs": {
                "_effect": { "oneof": [ "effect" ] },
                "_error": { "oneof": [ "error" ] },
                "_cause": { "oneof": [ "cause" ] },
                "_atMs": { "oneof": [ "atMs" ] }
              },
              "fields": {
                "machine": { "type": "string", "id": 1 },
                "id": { "type": "string", "id": 2 },
                "effect": {
                  "type": "string",
                  "id": 3,
                  "options": { "proto3_optional": true }
                },
                "error": {
                  "type": "string",
                  "id": 4,
                  "options": { "proto3_optional": true }
                },
                "cause": {
                  "type": "string",
                  "id": 5,
                  "options": { "proto3_optional": true }
                },
                "atMs": {
                  "type": "uint64",
                  "id": 6,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "RepairEffectRequest": {
              "fields": {
                "machine": { "type": "string", "id": 1 },
                "id": { "type": "string", "id": 2 },
                "effect": { "type": "string", "id": 3 }
              }
            },
            "ReplaceStateRequest": {
              "fields": {
                "machine": { "type": "string", "id": 1 },
                "id": { "type": "string", "id": 2 },
                "stateJson": { "type": "string", "id": 3 },
                "ifRevision": { "type": "string", "id": 4 }
              }
            },
            "RepairResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "changed": { "type": "bool", "id": 2 },
                "revision": { "type": "string", "id": 3 }
              }
            },
            "Machine": {
              "methods": {
                "Execute": { "requestType": "ExecuteRequest", "responseType": "ExecuteResponse" },
                "Get": { "requestType": "GetStateRequest", "responseType": "GetStateResponse" },
                "Delete": { "requestType": "DeleteStateRequest", "responseType": "DeleteStateResponse" },
                "List": { "requestType": "ListStatesRequest", "responseType": "ListStatesResponse" },
                "Alarms": { "requestType": "AlarmsRequest", "responseType": "AlarmsResponse" },
                "Pending": { "requestType": "PendingRequest", "responseType": "PendingResponse" }
              }
            },
            "ExecuteRequest": {
              "oneofs": {
                "_moment": { "oneof": [ "moment" ] }
              },
              "fields": {
                "machine": { "type": "string", "id": 1 },
                "id": { "type": "string", "id": 2 },
                "transition": { "type": "string", "id": 3 },
                "inputJson": { "type": "string", "id": 4 },
                "moment": {
                  "type": "string",
                  "id": 5,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "ExecuteResponse": {
              "oneofs": {
                "_moment": { "oneof": [ "moment" ] }
              },
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "outputJson": { "type": "string", "id": 2 },
                "revision": { "type": "string", "id": 3 },
                "version": { "type": "uint64", "id": 4 },
                "moment": {
                  "type": "string",
                  "id": 5,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "GetStateRequest": {
              "fields": {
                "machine": { "type": "string", "id": 1 },
                "id": { "type": "string", "id": 2 }
              }
            },
            "GetStateResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "stateJson": { "type": "string", "id": 2 },
                "revision": { "type": "string", "id": 3 },
                "version": { "type": "uint64", "id": 4 }
              }
            },
            "DeleteStateRequest": {
              "oneofs": {
                "_ifRevision": { "oneof": [ "ifRevision" ] }
              },
              "fields": {
                "machine": { "type": "string", "id": 1 },
                "id": { "type": "string", "id": 2 },
                "ifRevision": {
                  "type": "string",
                  "id": 3,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "DeleteStateResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "deleted": { "type": "uint64", "id": 2 }
              }
            },
            "AlarmsRequest": {
              "fields": {
                "machine": { "type": "string", "id": 1 },
                "id": { "type": "string", "id": 2 }
              }
            },
            "AlarmsResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "alarms": { "rule": "repeated", "type": "PendingAlarm", "id": 2 }
              }
            },
            "PendingAlarm": {
              "fields": {
                "name": { "type": "string", "id": 1 },
                "atMs": { "type": "uint64", "id": 2 },
                "transition": { "type": "string", "id": 3 },
                "inputJson": { "type": "string", "id": 4 },
                "everyMs": { "type": "uint64", "id": 5 },
                "cron": { "type": "string", "id": 6 },
                "timeZone": { "type": "string", "id": 7 }
              }
            },
            "PendingRequest": {
              "fields": {
                "machine": { "type": "string", "id": 1 },
                "id": { "type": "string", "id": 2 }
              }
            },
            "PendingResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "alarms": { "rule": "repeated", "type": "PendingAlarm", "id": 2 },
                "messages": { "rule": "repeated", "type": "PendingMessage", "id": 3 },
                "effects": { "rule": "repeated", "type": "PendingEffect", "id": 4 }
              }
            },
            "PendingMessage": {
              "oneofs": {
                "_error": { "oneof": [ "error" ] }
              },
              "fields": {
                "machine": { "type": "string", "id": 1 },
                "id": { "type": "string", "id": 2 },
                "transition": { "type": "string", "id": 3 },
                "inputJson": { "type": "string", "id": 4 },
                "sentAtMs": { "type": "uint64", "id": 5 },
                "error": {
                  "type": "string",
                  "id": 6,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "PendingEffect": {
              "oneofs": {
                "_replacements": { "oneof": [ "replacements" ] },
                "_pendingSinceMs": { "oneof": [ "pendingSinceMs" ] },
                "_stack": { "oneof": [ "stack" ] },
                "_cause": { "oneof": [ "cause" ] }
              },
              "fields": {
                "name": { "type": "string", "id": 1 },
                "effectId": { "type": "string", "id": 2 },
                "type": { "type": "string", "id": 3 },
                "inputJson": { "type": "string", "id": 4 },
                "running": { "type": "bool", "id": 5 },
                "attempt": { "type": "uint32", "id": 6 },
                "attempts": { "type": "uint32", "id": 7 },
                "atMs": { "type": "uint64", "id": 8 },
                "queue": { "type": "string", "id": 9 },
                "error": { "type": "string", "id": 10 },
                "limitJson": { "type": "string", "id": 11 },
                "replacements": {
                  "type": "uint32",
                  "id": 12,
                  "options": { "proto3_optional": true }
                },
                "pendingSinceMs": {
                  "type": "uint64",
                  "id": 13,
                  "options": { "proto3_optional": true }
                },
                "stack": {
                  "type": "string",
                  "id": 14,
                  "options": { "proto3_optional": true }
                },
                "cause": {
                  "type": "string",
                  "id": 15,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "ListStatesRequest": {
              "fields": {
                "machine": { "type": "string", "id": 1 },
                "after": { "type": "string", "id": 2 },
                "limit": { "type": "uint32", "id": 3 },
                "prefix": { "type": "string", "id": 4 },
                "reverse": { "type": "bool", "id": 5 },
                "snapshot": { "type": "bool", "id": 6 },
                "mark": { "type": "string", "id": 7 },
                "noSnapshot": { "type": "bool", "id": 8 },
                "release": { "type": "bool", "id": 9 }
              }
            },
            "ListStatesResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "states": { "rule": "repeated", "type": "ListedState", "id": 2 },
                "next": { "type": "string", "id": 3 },
                "mark": { "type": "string", "id": 4 },
                "compared": { "type": "uint64", "id": 5 }
              }
            },
            "ListedState": {
              "fields": {
                "id": { "type": "string", "id": 1 },
                "stateJson": { "type": "string", "id": 2 },
                "revision": { "type": "string", "id": 3 },
                "version": { "type": "uint64", "id": 4 }
              }
            },
            "KV": {
              "methods": {
                "Get": { "requestType": "GetRequest", "responseType": "GetResponse" },
                "Put": { "requestType": "PutRequest", "responseType": "PutResponse" },
                "Delete": { "requestType": "DeleteRequest", "responseType": "DeleteResponse" },
                "DeletePrefix": { "requestType": "DeletePrefixRequest", "responseType": "DeletePrefixResponse" },
                "CompareAndSet": { "requestType": "CompareAndSetRequest", "responseType": "CompareAndSetResponse" },
                "Write": { "requestType": "WriteRequest", "responseType": "PutResponse" },
                "Import": { "requestType": "ImportRequest", "responseType": "ImportResponse" },
                "List": { "requestType": "ListRequest", "responseType": "ListResponse" },
                "Txn": { "requestType": "TxnRequest", "responseType": "TxnResponse" },
                "TxnOnce": { "requestType": "TxnOnceRequest", "responseType": "TxnResponse" }
              }
            },
            "GetRequest": {
              "fields": {
                "key": { "type": "string", "id": 1 }
              }
            },
            "GetResponse": {
              "oneofs": {
                "_value": { "oneof": [ "value" ] }
              },
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "value": {
                  "type": "bytes",
                  "id": 2,
                  "options": { "proto3_optional": true }
                },
                "revision": { "type": "string", "id": 3 },
                "version": { "type": "uint64", "id": 4 }
              }
            },
            "PutRequest": {
              "fields": {
                "key": { "type": "string", "id": 1 },
                "value": { "type": "bytes", "id": 2 }
              }
            },
            "PutResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "revision": { "type": "string", "id": 2 },
                "version": { "type": "uint64", "id": 3 },
                "created": { "type": "bool", "id": 4 }
              }
            },
            "DeleteRequest": {
              "oneofs": {
                "_ifRevision": { "oneof": [ "ifRevision" ] }
              },
              "fields": {
                "key": { "type": "string", "id": 1 },
                "ifRevision": {
                  "type": "string",
                  "id": 2,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "DeleteResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "deleted": { "type": "uint64", "id": 2 }
              }
            },
            "CompareAndSetRequest": {
              "oneofs": {
                "expected": { "oneof": [ "revision", "absent" ] }
              },
              "fields": {
                "key": { "type": "string", "id": 1 },
                "revision": { "type": "string", "id": 2 },
                "absent": { "type": "Absent", "id": 3 },
                "value": { "type": "bytes", "id": 4 }
              }
            },
            "Absent": {
              "fields": {}
            },
            "CompareAndSetResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "revision": { "type": "string", "id": 2 },
                "version": { "type": "uint64", "id": 3 }
              }
            },
            "WriteRequest": {
              "oneofs": {
                "expected": { "oneof": [ "revision", "absent" ] },
                "expiry": { "oneof": [ "lease", "ttlMs", "noExpiry" ] },
                "_idempotencyKey": { "oneof": [ "idempotencyKey" ] }
              },
              "fields": {
                "key": { "type": "string", "id": 1 },
                "value": { "type": "bytes", "id": 2 },
                "revision": { "type": "string", "id": 3 },
                "absent": { "type": "Absent", "id": 4 },
                "lease": { "type": "string", "id": 5 },
                "ttlMs": { "type": "uint64", "id": 6 },
                "noExpiry": { "type": "Absent", "id": 8 },
                "idempotencyKey": {
                  "type": "string",
                  "id": 7,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "ExpiringPutRequest": {
              "oneofs": {
                "expiry": { "oneof": [ "lease", "ttlMs", "noExpiry" ] }
              },
              "fields": {
                "key": { "type": "string", "id": 1 },
                "value": { "type": "bytes", "id": 2 },
                "lease": { "type": "string", "id": 3 },
                "ttlMs": { "type": "uint64", "id": 4 },
                "noExpiry": { "type": "Absent", "id": 5 }
              }
            },
            "DeletePrefixRequest": {
              "fields": {
                "prefix": { "type": "string", "id": 1 },
                "all": { "type": "bool", "id": 2 },
                "after": { "type": "string", "id": 3 }
              }
            },
            "DeletePrefixResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "deleted": { "type": "uint64", "id": 2 },
                "next": { "type": "string", "id": 3 }
              }
            },
            "ImportRequest": {
              "fields": {
                "entries": { "rule": "repeated", "type": "ImportEntry", "id": 1 },
                "lease": { "type": "string", "id": 2 },
                "ifAbsent": { "type": "bool", "id": 3 }
              }
            },
            "ImportEntry": {
              "oneofs": {
                "_ttlMs": { "oneof": [ "ttlMs" ] }
              },
              "fields": {
                "key": { "type": "string", "id": 1 },
                "value": { "type": "bytes", "id": 2 },
                "ttlMs": {
                  "type": "uint64",
                  "id": 3,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "ImportResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "existing": { "rule": "repeated", "type": "uint32", "id": 2 },
                "remaining": { "rule": "repeated", "type": "uint32", "id": 3 },
                "valueBytesMax": { "type": "uint64", "id": 4 }
              }
            },
            "ListRequest": {
              "fields": {
                "prefix": { "type": "string", "id": 1 },
                "after": { "type": "string", "id": 2 },
                "limit": { "type": "uint32", "id": 3 },
                "keysOnly": { "type": "bool", "id": 4 },
                "reverse": { "type": "bool", "id": 5 },
                "snapshot": { "type": "bool", "id": 6 },
                "mark": { "type": "string", "id": 7 },
                "keys": { "rule": "repeated", "type": "string", "id": 8 },
                "withTtl": { "type": "bool", "id": 9 },
                "noSnapshot": { "type": "bool", "id": 10 },
                "release": { "type": "bool", "id": 11 }
              }
            },
            "ListResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "entries": { "rule": "repeated", "type": "ListEntry", "id": 2 },
                "next": { "type": "string", "id": 3 },
                "mark": { "type": "string", "id": 4 },
                "compared": { "type": "uint64", "id": 5 }
              }
            },
            "ListEntry": {
              "oneofs": {
                "_ttlMs": { "oneof": [ "ttlMs" ] }
              },
              "fields": {
                "key": { "type": "string", "id": 1 },
                "value": { "type": "bytes", "id": 2 },
                "revision": { "type": "string", "id": 3 },
                "version": { "type": "uint64", "id": 4 },
                "ttlMs": {
                  "type": "uint64",
                  "id": 5,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "TxnRequest": {
              "oneofs": {
                "_retry": { "oneof": [ "retry" ] }
              },
              "fields": {
                "compare": { "rule": "repeated", "type": "TxnCompare", "id": 1 },
                "success": { "rule": "repeated", "type": "TxnOperation", "id": 2 },
                "failure": { "rule": "repeated", "type": "TxnOperation", "id": 3 },
                "preview": { "type": "bool", "id": 4 },
                "retry": {
                  "type": "TxnRetry",
                  "id": 5,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "TxnRetry": {
              "fields": {
                "id": { "type": "string", "id": 1 },
                "ageMs": { "type": "uint32", "id": 2 },
                "reserveMs": { "type": "uint32", "id": 3 }
              }
            },
            "TxnOnceRequest": {
              "fields": {
                "idempotencyKey": { "type": "string", "id": 1 },
                "txn": { "type": "TxnRequest", "id": 2 }
              }
            },
            "TxnCompare": {
              "oneofs": {
                "target": { "oneof": [ "revision", "version", "value", "absent" ] }
              },
              "fields": {
                "result": { "type": "Result", "id": 1 },
                "key": { "type": "string", "id": 2 },
                "machine": { "type": "string", "id": 3 },
                "id": { "type": "string", "id": 4 },
                "revision": { "type": "string", "id": 5 },
                "version": { "type": "uint64", "id": 6 },
                "value": { "type": "bytes", "id": 7 },
                "absent": { "type": "Absent", "id": 8 }
              },
              "nested": {
                "Result": {
                  "values": { "EQUAL": 0, "GREATER": 1, "LESS": 2, "NOT_EQUAL": 3 }
                }
              }
            },
            "TxnOperation": {
              "oneofs": {
                "operation": { "oneof": [ "get", "put", "delete", "execute", "readState", "deleteState", "expiringPut" ] }
              },
              "fields": {
                "get": { "type": "GetRequest", "id": 3 },
                "put": { "type": "PutRequest", "id": 4 },
                "delete": { "type": "DeleteRequest", "id": 5 },
                "execute": { "type": "ExecuteRequest", "id": 7 },
                "readState": { "type": "GetStateRequest", "id": 8 },
                "deleteState": { "type": "DeleteStateRequest", "id": 9 },
                "expiringPut": { "type": "ExpiringPutRequest", "id": 15 }
              }
            },
            "TxnResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "succeeded": { "type": "bool", "id": 2 },
                "results": { "rule": "repeated", "type": "TxnResult", "id": 3 }
              }
            },
            "TxnResult": {
              "oneofs": {
                "result": { "oneof": [ "get", "put", "delete", "execute", "readState", "deleteState" ] }
              },
              "fields": {
                "get": { "type": "GetResponse", "id": 2 },
                "put": { "type": "PutResponse", "id": 3 },
                "delete": { "type": "DeleteResponse", "id": 4 },
                "execute": { "type": "ExecuteResponse", "id": 6 },
                "readState": { "type": "GetStateResponse", "id": 7 },
                "deleteState": { "type": "DeleteStateResponse", "id": 9 }
              }
            },
            "Lease": {
              "methods": {
                "Grant": { "requestType": "LeaseGrantRequest", "responseType": "LeaseGrantResponse" },
                "KeepAlive": { "requestType": "LeaseKeepAliveRequest", "responseType": "LeaseKeepAliveResponse" },
                "Revoke": { "requestType": "LeaseRevokeRequest", "responseType": "LeaseRevokeResponse" },
                "TimeToLive": { "requestType": "LeaseTimeToLiveRequest", "responseType": "LeaseTimeToLiveResponse" },
                "Put": { "requestType": "LeasePutRequest", "responseType": "PutResponse" },
                "PutOnce": { "requestType": "LeasePutOnceRequest", "responseType": "PutResponse" },
                "List": { "requestType": "LeaseListRequest", "responseType": "LeaseListResponse" }
              }
            },
            "LeaseGrantRequest": {
              "fields": {
                "ttlMs": { "type": "uint64", "id": 1 },
                "id": { "type": "string", "id": 2 }
              }
            },
            "LeaseGrantResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "id": { "type": "string", "id": 2 },
                "ttlMs": { "type": "uint64", "id": 3 }
              }
            },
            "LeaseKeepAliveRequest": {
              "fields": {
                "id": { "type": "string", "id": 1 }
              }
            },
            "LeaseKeepAliveResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "ttlMs": { "type": "uint64", "id": 2 }
              }
            },
            "LeaseRevokeRequest": {
              "fields": {
                "id": { "type": "string", "id": 1 }
              }
            },
            "LeaseRevokeResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "revoked": { "type": "bool", "id": 2 }
              }
            },
            "LeasePutRequest": {
              "oneofs": {
                "life": { "oneof": [ "lease", "ttlMs" ] }
              },
              "fields": {
                "key": { "type": "string", "id": 1 },
                "value": { "type": "bytes", "id": 2 },
                "lease": { "type": "string", "id": 3 },
                "ttlMs": { "type": "uint64", "id": 4 }
              }
            },
            "LeasePutOnceRequest": {
              "fields": {
                "idempotencyKey": { "type": "string", "id": 1 },
                "put": { "type": "LeasePutRequest", "id": 2 }
              }
            },
            "LeaseTimeToLiveRequest": {
              "fields": {
                "id": { "type": "string", "id": 1 }
              }
            },
            "LeaseTimeToLiveResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "ttlMs": { "type": "uint64", "id": 2 },
                "remainingMs": { "type": "uint64", "id": 3 },
                "keys": { "rule": "repeated", "type": "string", "id": 4 }
              }
            },
            "LeaseListRequest": {
              "fields": {
                "after": { "type": "string", "id": 1 },
                "limit": { "type": "uint32", "id": 2 }
              }
            },
            "LeaseListResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "ids": { "rule": "repeated", "type": "string", "id": 2 },
                "next": { "type": "string", "id": 3 }
              }
            },
            "Lock": {
              "methods": {
                "Acquire": { "requestType": "LockAcquireRequest", "responseType": "LockAcquireResponse" },
                "Release": { "requestType": "LockReleaseRequest", "responseType": "LockReleaseResponse" },
                "Holder": { "requestType": "LockHolderRequest", "responseType": "LockHolderResponse" }
              }
            },
            "LockAcquireRequest": {
              "fields": {
                "name": { "type": "string", "id": 1 },
                "lease": { "type": "string", "id": 2 },
                "waitMs": { "type": "uint32", "id": 3 },
                "value": { "type": "string", "id": 4 },
                "by": { "type": "string", "id": 5 },
                "resumeFence": { "type": "uint64", "id": 6 }
              }
            },
            "LockAcquireResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "acquired": { "type": "bool", "id": 2 },
                "fence": { "type": "uint64", "id": 3 },
                "ahead": { "type": "uint32", "id": 4 }
              }
            },
            "LockReleaseRequest": {
              "fields": {
                "name": { "type": "string", "id": 1 },
                "lease": { "type": "string", "id": 2 },
                "by": { "type": "string", "id": 3 }
              }
            },
            "LockReleaseResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "released": { "type": "bool", "id": 2 }
              }
            },
            "LockHolderRequest": {
              "oneofs": {
                "_otherThan": { "oneof": [ "otherThan" ] }
              },
              "fields": {
                "name": { "type": "string", "id": 1 },
                "otherThan": {
                  "type": "uint64",
                  "id": 2,
                  "options": { "proto3_optional": true }
                },
                "waitMs": { "type": "uint32", "id": 3 }
              }
            },
            "LockHolderResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "fence": { "type": "uint64", "id": 2 },
                "value": { "type": "string", "id": 3 },
                "lease": { "type": "string", "id": 4 },
                "waiting": { "type": "uint32", "id": 5 }
              }
            },
            "Maintenance": {
              "methods": {
                "Status": { "requestType": "StatusRequest", "responseType": "StatusResponse" },
                "Inspect": { "requestType": "InspectRequest", "responseType": "InspectResponse" },
                "Examine": { "requestType": "ExamineRequest", "responseType": "ExamineResponse" },
                "SaveBackup": { "requestType": "SaveBackupRequest", "responseType": "SaveBackupResponse", "responseStream": true },
                "Backup": { "requestType": "BackupRequest", "responseType": "BackupPart", "responseStream": true },
                "PutState": { "requestType": "PutStateRequest", "responseType": "PutStateResponse" }
              }
            },
            "StatusRequest": {
              "fields": {
                "checkHealth": { "type": "bool", "id": 1 }
              }
            },
            "StatusResponse": {
              "oneofs": {
                "_failuresTolerated": { "oneof": [ "failuresTolerated" ] }
              },
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "version": { "type": "string", "id": 2 },
                "storeId": { "type": "string", "id": 3 },
                "stage": { "type": "string", "id": 4 },
                "joint": { "type": "bool", "id": 5 },
                "members": { "type": "uint64", "id": 6 },
                "registers": { "type": "uint64", "id": 7 },
                "durableSequence": { "type": "uint64", "id": 8 },
                "pendingOperations": { "type": "uint64", "id": 9 },
                "insecure": { "type": "bool", "id": 10 },
                "machines": { "rule": "repeated", "type": "string", "id": 11 },
                "collection": { "type": "Collection", "id": 12 },
                "standings": { "rule": "repeated", "type": "MemberStanding", "id": 13 },
                "level": { "type": "uint64", "id": 14 },
                "storeLevel": { "type": "uint64", "id": 15 },
                "role": { "type": "string", "id": 16 },
                "zone": { "type": "string", "id": 17 },
                "failuresTolerated": {
                  "type": "uint32",
                  "id": 18,
                  "options": { "proto3_optional": true }
                },
                "degraded": { "type": "bool", "id": 19 },
                "health": { "type": "HealthReport", "id": 20 }
              }
            },
            "HealthReport": {
              "fields": {
                "notReadyReason": { "type": "string", "id": 1 },
                "notReadyMessage": { "type": "string", "id": 2 },
                "problems": { "rule": "repeated", "type": "HealthProblem", "id": 3 }
              }
            },
            "HealthProblem": {
              "fields": {
                "kind": { "type": "string", "id": 1 },
                "member": { "type": "string", "id": 2 },
                "message": { "type": "string", "id": 3 },
                "advice": { "type": "string", "id": 4 },
                "unhealthy": { "type": "bool", "id": 5 }
              }
            },
            "MemberStanding": {
              "oneofs": {
                "_comparedMs": { "oneof": [ "comparedMs" ] }
              },
              "fields": {
                "name": { "type": "string", "id": 1 },
                "storeId": { "type": "string", "id": 2 },
                "state": { "type": "string", "id": 3 },
                "missing": { "type": "uint64", "id": 4 },
                "comparedMs": {
                  "type": "uint64",
                  "id": 5,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "Collection": {
              "fields": {
                "waiting": { "type": "uint64", "id": 1 },
                "blockedBy": { "rule": "repeated", "type": "string", "id": 2 },
                "collected": { "type": "uint64", "id": 3 }
              }
            },
            "InspectRequest": {
              "fields": {
                "key": { "type": "string", "id": 1 },
                "machine": { "type": "string", "id": 2 },
                "id": { "type": "string", "id": 3 },
                "withValue": { "type": "bool", "id": 4 }
              }
            },
            "InspectResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "storeId": { "type": "string", "id": 2 },
                "stage": { "type": "string", "id": 3 },
                "process": { "type": "string", "id": 4 },
                "members": { "rule": "repeated", "type": "Member", "id": 5 },
                "joining": { "rule": "repeated", "type": "Member", "id": 6 },
                "joint": { "type": "bool", "id": 7 },
                "register": { "type": "StoredRegister", "id": 8 }
              }
            },
            "StoredRegister": {
              "oneofs": {
                "_value": { "oneof": [ "value" ] }
              },
              "fields": {
                "kind": { "type": "string", "id": 1 },
                "promised": { "type": "string", "id": 2 },
                "accepted": { "type": "string", "id": 3 },
                "bytes": { "type": "uint64", "id": 4 },
                "revision": { "type": "string", "id": 5 },
                "version": { "type": "uint64", "id": 6 },
                "value": {
                  "type": "bytes",
                  "id": 7,
                  "options": { "proto3_optional": true }
                },
                "lease": { "type": "string", "id": 8 },
                "heldBy": { "type": "string", "id": 9 },
                "home": { "type": "string", "id": 10 },
                "decided": { "type": "string", "id": 11 },
                "unfinished": { "rule": "repeated", "type": "string", "id": 12 },
                "alarms": { "rule": "repeated", "type": "PendingAlarm", "id": 13 },
                "collection": { "type": "string", "id": 14 },
                "messages": { "type": "uint32", "id": 15 },
                "effects": { "type": "uint32", "id": 16 },
                "stateless": { "type": "bool", "id": 17 }
              }
            },
            "ExamineRequest": {
              "fields": {}
            },
            "ExamineResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "storeId": { "type": "string", "id": 2 },
                "stage": { "type": "string", "id": 3 },
                "members": { "rule": "repeated", "type": "Member", "id": 4 },
                "joining": { "rule": "repeated", "type": "Member", "id": 5 },
                "joint": { "type": "bool", "id": 6 },
                "nodeVersion": { "type": "string", "id": 7 },
                "wallMs": { "type": "uint64", "id": 8 },
                "tookMs": { "type": "uint64", "id": 9 },
                "host": { "type": "HostFacts", "id": 10 },
                "room": { "type": "string", "id": 11 },
                "unreached": { "rule": "repeated", "type": "string", "id": 12 },
                "certificates": { "rule": "repeated", "type": "CertificateFacts", "id": 13 },
                "security": { "rule": "repeated", "type": "SecurityFinding", "id": 14 },
                "peerChain": { "type": "string", "id": 15 },
                "peerAuthorities": { "type": "string", "id": 16 },
                "storedMachines": { "rule": "repeated", "type": "string", "id": 17 },
                "memoryPlan": { "type": "MemoryPlan", "id": 18 },
                "lanes": { "rule": "repeated", "type": "LaneFacts", "id": 19 }
              }
            },
            "MemoryPlan": {
              "fields": {
                "parts": { "rule": "repeated", "type": "MemoryPart", "id": 1 },
                "stateBytes": { "type": "uint64", "id": 2 },
                "requestValuesBytes": { "type": "uint64", "id": 3 },
                "txnValuesBytes": { "type": "uint64", "id": 4 }
              }
            },
            "MemoryPart": {
              "fields": {
                "name": { "type": "string", "id": 1 },
                "bytes": { "type": "uint64", "id": 2 }
              }
            },
            "LaneFacts": {
              "fields": {
                "name": { "type": "string", "id": 1 },
                "bytes": { "type": "uint64", "id": 2 },
                "bytesMax": { "type": "uint64", "id": 3 },
                "waiting": { "type": "uint32", "id": 4 },
                "waitedMs": { "type": "uint64", "id": 5 },
                "refused": { "type": "uint64", "id": 6 },
                "shedding": { "type": "bool", "id": 7 },
                "refusedRecently": { "type": "bool", "id": 8 }
              }
            },
            "SecurityFinding": {
              "fields": {
                "urgent": { "type": "bool", "id": 1 },
                "check": { "type": "string", "id": 2 },
                "found": { "type": "string", "id": 3 },
                "todo": { "type": "string", "id": 4 }
              }
            },
            "CertificateFacts": {
              "fields": {
                "name": { "type": "string", "id": 1 },
                "fromMs": { "type": "uint64", "id": 2 },
                "untilMs": { "type": "uint64", "id": 3 },
                "unnamed": { "type": "string", "id": 4 }
              }
            },
            "HostFacts": {
              "oneofs": {
                "_syncUs": { "oneof": [ "syncUs" ] },
                "_syncUsMax": { "oneof": [ "syncUsMax" ] }
              },
              "fields": {
                "directory": { "type": "string", "id": 1 },
                "syncUs": {
                  "type": "uint64",
                  "id": 2,
                  "options": { "proto3_optional": true }
                },
                "syncUsMax": {
                  "type": "uint64",
                  "id": 3,
                  "options": { "proto3_optional": true }
                },
                "problem": { "type": "string", "id": 4 },
                "freeBytes": { "type": "uint64", "id": 5 },
                "filesOpen": { "type": "uint64", "id": 6 },
                "filesMax": { "type": "uint64", "id": 7 },
                "memoryBytes": { "type": "uint64", "id": 8 },
                "memoryBytesMax": { "type": "uint64", "id": 9 },
                "memoryBytesNeeded": { "type": "uint64", "id": 10 }
              }
            },
            "SaveBackupRequest": {
              "fields": {}
            },
            "SaveBackupResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "begin": { "type": "BackupBegin", "id": 2 },
                "data": { "type": "bytes", "id": 3 },
                "end": { "type": "BackupEnd", "id": 4 }
              }
            },
            "BackupEnd": {
              "fields": {
                "bytes": { "type": "uint64", "id": 1 },
                "sha256": { "type": "string", "id": 2 }
              }
            },
            "BackupRequest": {
              "fields": {}
            },
            "BackupPart": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "begin": { "type": "BackupBegin", "id": 2 },
                "entries": { "rule": "repeated", "type": "BackupEntry", "id": 3 },
                "last": { "type": "bool", "id": 4 }
              }
            },
            "BackupBegin": {
              "fields": {
                "takenAtMs": { "type": "uint64", "id": 1 },
                "epoch": { "type": "uint64", "id": 2 },
                "members": { "rule": "repeated", "type": "string", "id": 3 },
                "registers": { "type": "uint64", "id": 4 },
                "level": { "type": "uint32", "id": 5 }
              }
            },
            "BackupEntry": {
              "oneofs": {
                "_tag": { "oneof": [ "tag" ] }
              },
              "fields": {
                "key": { "type": "string", "id": 1 },
                "value": { "type": "bytes", "id": 2 },
                "version": { "type": "uint64", "id": 3 },
                "tag": {
                  "type": "string",
                  "id": 4,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "PutStateRequest": {
              "oneofs": {
                "_tag": { "oneof": [ "tag" ] },
                "expected": { "oneof": [ "revision", "absent" ] }
              },
              "fields": {
                "machine": { "type": "string", "id": 1 },
                "id": { "type": "string", "id": 2 },
                "state": { "type": "bytes", "id": 3 },
                "tag": {
                  "type": "string",
                  "id": 4,
                  "options": { "proto3_optional": true }
                },
                "revision": { "type": "string", "id": 5 },
                "absent": { "type": "Absent", "id": 6 },
                "pendingWork": { "type": "string", "id": 7 }
              }
            },
            "PutStateResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "revision": { "type": "string", "id": 2 },
                "version": { "type": "uint64", "id": 3 }
              }
            },
            "Peer": {
              "methods": {
                "Exchange": { "requestType": "Frame", "requestStream": true, "responseType": "Frame", "responseStream": true }
              }
            },
            "Hello": {
              "oneofs": {
                "_cluster": { "oneof": [ "cluster" ] },
                "_speaks": { "oneof": [ "speaks" ] },
                "_restoredFrom": { "oneof": [ "restoredFrom" ] }
              },
              "fields": {
                "protocol": { "type": "uint32", "id": 1 },
                "cluster": {
                  "type": "string",
                  "id": 2,
                  "options": { "proto3_optional": true }
                },
                "node": { "type": "string", "id": 3 },
                "store": { "type": "string", "id": 4 },
                "process": { "type": "string", "id": 5 },
                "speaks": {
                  "type": "uint32",
                  "id": 6,
                  "options": { "proto3_optional": true }
                },
                "restoredFrom": {
                  "type": "string",
                  "id": 7,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "Frame": {
              "oneofs": {
                "_wallMs": { "oneof": [ "wallMs" ] },
                "_agreedMs": { "oneof": [ "agreedMs" ] },
                "_floorCounter": { "oneof": [ "floorCounter" ] },
                "_remaining": { "oneof": [ "remaining" ] },
                "_fragment": { "oneof": [ "fragment" ] }
              },
              "fields": {
                "cluster": { "type": "string", "id": 1 },
                "node": { "type": "string", "id": 2 },
                "store": { "type": "string", "id": 3 },
                "process": { "type": "string", "id": 4 },
                "to": { "type": "string", "id": 5 },
                "epoch": { "type": "double", "id": 6 },
                "configuration": { "type": "string", "id": 7 },
                "durable": { "type": "double", "id": 8 },
                "seen": { "rule": "repeated", "type": "Sighting", "id": 9 },
                "processes": { "rule": "repeated", "type": "string", "id": 10 },
                "messages": { "rule": "repeated", "type": "PeerMessage", "id": 11 },
                "full": { "type": "bool", "id": 12 },
                "wallMs": {
                  "type": "double",
                  "id": 13,
                  "options": { "proto3_optional": true }
                },
                "agreedMs": {
                  "type": "double",
                  "id": 14,
                  "options": { "proto3_optional": true }
                },
                "leaving": { "type": "bool", "id": 15 },
                "floorCounter": {
                  "type": "double",
                  "id": 16,
                  "options": { "proto3_optional": true }
                },
                "remaining": {
                  "type": "uint32",
                  "id": 17,
                  "options": { "proto3_optional": true }
                },
                "fragment": {
                  "type": "bytes",
                  "id": 18,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "Sighting": {
              "fields": {
                "process": { "type": "uint32", "id": 1 },
                "durable": { "type": "double", "id": 2 }
              }
            },
            "PeerMessage": {
              "oneofs": {
                "body": { "oneof": [ "prepare", "accept", "read", "list", "install", "announce", "adopt", "probe", "reserve", "promised", "accepted", "conflict", "observed", "page", "installed", "announced", "adopted", "probed", "reserved", "refused", "collect", "collected", "kept", "scan", "scanned", "fill", "filled", "forward", "attempted", "chosen", "declined", "confirm", "confirmed", "compare", "same", "differs", "fetch", "fetched", "note", "noted", "follow", "told", "meet", "met", "cut", "release", "released", "relay", "relayed", "prepareAll", "promisedAll", "acceptAll", "commit", "committed", "forget", "records", "recordPage", "ticket", "acceptIf", "pause", "view" ] }
              },
              "fields": {
                "attempt": { "type": "double", "id": 1 },
                "process": { "type": "uint32", "id": 2 },
                "prepare": { "type": "Prepare", "id": 3 },
                "accept": { "type": "Accepts", "id": 4 },
                "read": { "type": "Reads", "id": 5 },
                "list": { "type": "ListKeys", "id": 6 },
                "install": { "type": "ConfigurationLink", "id": 7 },
                "announce": { "type": "Announcement", "id": 8 },
                "adopt": { "type": "ConfigurationLinks", "id": 9 },
                "probe": { "type": "Nothing", "id": 10 },
                "reserve": { "type": "Reserve", "id": 11 },
                "promised": { "type": "Promised", "id": 12 },
                "accepted": { "type": "Accepted", "id": 13 },
                "conflict": { "type": "Ballot", "id": 14 },
                "observed": { "type": "Observed", "id": 15 },
                "page": { "type": "KeyPage", "id": 16 },
                "installed": { "type": "Nothing", "id": 17 },
                "announced": { "type": "Nothing", "id": 18 },
                "adopted": { "type": "double", "id": 19 },
                "probed": { "type": "Probed", "id": 20 },
                "reserved": { "type": "Nothing", "id": 21 },
                "refused": { "type": "Refused", "id": 22 },
                "collect": { "type": "Collect", "id": 23 },
                "collected": { "type": "Nothing", "id": 24 },
                "kept": { "type": "Nothing", "id": 25 },
                "scan": { "type": "Scan", "id": 26 },
                "scanned": { "type": "ScanPage", "id": 27 },
                "fill": { "type": "Copies", "id": 28 },
                "filled": { "type": "Filled", "id": 29 },
                "forward": { "type": "Forward", "id": 30 },
                "attempted": { "type": "Attempted", "id": 31 },
                "chosen": { "type": "Chosen", "id": 32 },
                "declined": { "type": "Nothing", "id": 33 },
                "confirm": { "type": "Confirms", "id": 34 },
                "confirmed": { "type": "uint32", "id": 35 },
                "compare": { "type": "Compare", "id": 36 },
                "same": { "type": "Compared", "id": 37 },
                "differs": { "type": "Compared", "id": 38 },
                "fetch": { "type": "Fetch", "id": 39 },
                "fetched": { "type": "Copies", "id": 40 },
                "note": { "type": "Level", "id": 41 },
                "noted": { "type": "Level", "id": 42 },
                "follow": { "type": "Follow", "id": 43 },
                "told": { "type": "Told", "id": 44 },
                "meet": { "type": "Nothing", "id": 45 },
                "met": { "type": "Met", "id": 46 },
                "cut": { "type": "Cut", "id": 47 },
                "release": { "type": "CutEpoch", "id": 48 },
                "released": { "type": "Nothing", "id": 49 },
                "relay": { "type": "Relay", "id": 50 },
                "relayed": { "type": "Relayed", "id": 51 },
                "prepareAll": { "type": "PrepareAll", "id": 52 },
                "promisedAll": { "type": "PromisedAll", "id": 53 },
                "acceptAll": { "type": "Proposal", "id": 54 },
                "commit": { "type": "Proposal", "id": 55 },
                "committed": { "type": "Nothing", "id": 56 },
                "forget": { "type": "Forget", "id": 57 },
                "records": { "type": "ListRecords", "id": 58 },
                "recordPage": { "type": "RecordPage", "id": 59 },
                "ticket": { "type": "Ticket", "id": 60 },
                "acceptIf": { "type": "ConditionalAccept", "id": 61 },
                "pause": { "type": "Pause", "id": 62 },
                "view": { "type": "ReadView", "id": 63 }
              }
            },
            "Nothing": {
              "fields": {}
            },
            "Level": {
              "fields": {
                "level": { "type": "uint32", "id": 1 }
              }
            },
            "Ballot": {
              "fields": {
                "epoch": { "type": "double", "id": 1 },
                "counter": { "type": "double", "id": 2 },
                "proposer": { "type": "uint32", "id": 3 }
              }
            },
            "Prepare": {
              "fields": {
                "key": { "type": "string", "id": 1 },
                "ballot": { "type": "Ballot", "id": 2 }
              }
            },
            "Accepts": {
              "fields": {
                "epoch": { "type": "double", "id": 1 },
                "proposer": { "type": "uint32", "id": 2 },
                "keys": { "rule": "repeated", "type": "string", "id": 3 },
                "counters": {
                  "rule": "repeated",
                  "type": "uint64",
                  "id": 4,
                  "options": { "packed": false }
                },
                "nexts": {
                  "rule": "repeated",
                  "type": "uint64",
                  "id": 5,
                  "options": { "packed": false }
                },
                "values": { "rule": "repeated", "type": "bytes", "id": 6 }
              }
            },
            "PrepareAll": {
              "oneofs": {
                "_transaction": { "oneof": [ "transaction" ] }
              },
              "fields": {
                "keys": { "rule": "repeated", "type": "string", "id": 1 },
                "ballot": { "type": "Ballot", "id": 2 },
                "transaction": {
                  "type": "string",
                  "id": 3,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "PromisedAll": {
              "fields": {
                "records": { "rule": "repeated", "type": "RecordSummary", "id": 1 },
                "reports": { "rule": "repeated", "type": "KeyReport", "id": 2 },
                "floor": { "type": "Ballot", "id": 3 }
              }
            },
            "KeyReport": {
              "oneofs": {
                "_value": { "oneof": [ "value" ] },
                "_previous": { "oneof": [ "previous" ] }
              },
              "fields": {
                "epoch": { "type": "uint64", "id": 1 },
                "counter": { "type": "uint64", "id": 2 },
                "proposer": { "type": "uint32", "id": 3 },
                "value": {
                  "type": "bytes",
                  "id": 4,
                  "options": { "proto3_optional": true }
                },
                "record": { "type": "uint32", "id": 5 },
                "previous": {
                  "type": "bytes",
                  "id": 6,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "RecordSummary": {
              "fields": {
                "id": { "type": "string", "id": 1 },
                "keys": { "rule": "repeated", "type": "string", "id": 2 },
                "committed": { "type": "bool", "id": 3 }
              }
            },
            "Proposal": {
              "fields": {
                "id": { "type": "string", "id": 1 },
                "epoch": { "type": "uint64", "id": 2 },
                "proposer": { "type": "uint32", "id": 3 },
                "next": { "type": "uint64", "id": 4 },
                "keys": { "rule": "repeated", "type": "string", "id": 5 },
                "counters": {
                  "rule": "repeated",
                  "type": "uint64",
                  "id": 6,
                  "options": { "packed": false }
                },
                "values": { "rule": "repeated", "type": "bytes", "id": 7 },
                "previous": { "rule": "repeated", "type": "bytes", "id": 8 },
                "committed": { "type": "bool", "id": 9 }
              }
            },
            "ConditionalAccept": {
              "oneofs": {
                "proposal": { "oneof": [ "accept", "acceptAll" ] }
              },
              "fields": {
                "accept": { "type": "KeyProposal", "id": 1 },
                "acceptAll": { "type": "Proposal", "id": 2 },
                "conditions": { "rule": "repeated", "type": "AcceptCondition", "id": 3 }
              }
            },
            "KeyProposal": {
              "fields": {
                "key": { "type": "string", "id": 1 },
                "ballot": { "type": "Ballot", "id": 2 },
                "value": { "type": "bytes", "id": 3 },
                "next": { "type": "uint64", "id": 4 }
              }
            },
            "AcceptCondition": {
              "fields": {
                "base": { "type": "Ballot", "id": 1 },
                "needsMark": { "type": "bool", "id": 2 }
              }
            },
            "Forget": {
              "fields": {
                "ids": { "rule": "repeated", "type": "string", "id": 1 }
              }
            },
            "Ticket": {
              "fields": {
                "epoch": { "type": "uint64", "id": 1 },
                "counter": { "type": "uint64", "id": 2 },
                "proposer": { "type": "uint32", "id": 3 },
                "keyHashes": { "type": "bytes", "id": 4 },
                "ttlMs": { "type": "uint64", "id": 5 }
              }
            },
            "ListRecords": {
              "fields": {
                "epoch": { "type": "uint64", "id": 1 },
                "offset": { "type": "uint64", "id": 2 }
              }
            },
            "RecordPage": {
              "fields": {
                "records": { "rule": "repeated", "type": "Proposal", "id": 1 },
                "last": { "type": "bool", "id": 2 }
              }
            },
            "Reads": {
              "fields": {
                "keys": { "rule": "repeated", "type": "string", "id": 1 }
              }
            },
            "Confirms": {
              "fields": {
                "epoch": { "type": "double", "id": 1 },
                "proposer": { "type": "uint32", "id": 2 },
                "keys": { "rule": "repeated", "type": "string", "id": 3 },
                "counters": {
                  "rule": "repeated",
                  "type": "uint64",
                  "id": 4,
                  "options": { "packed": false }
                },
                "omitsValue": { "type": "bool", "id": 7 }
              }
            },
            "Collect": {
              "fields": {
                "key": { "type": "string", "id": 1 },
                "ballot": { "type": "Ballot", "id": 2 }
              }
            },
            "Forward": {
              "fields": {
                "key": { "type": "string", "id": 1 },
                "birth": { "type": "Ballot", "id": 2 },
                "operations": { "rule": "repeated", "type": "ForwardedOperation", "id": 3 }
              }
            },
            "ForwardedOperation": {
              "oneofs": {
                "_command": { "oneof": [ "command" ] }
              },
              "fields": {
                "command": {
                  "type": "bytes",
                  "id": 1,
                  "options": { "proto3_optional": true }
                },
                "number": { "type": "double", "id": 2 }
              }
            },
            "Attempted": {
              "fields": {
                "ballot": { "type": "Ballot", "id": 1 },
                "answers": { "rule": "repeated", "type": "ForwardedAnswer", "id": 2 }
              }
            },
            "ForwardedAnswer": {
              "oneofs": {
                "_output": { "oneof": [ "output" ] },
                "_tooLarge": { "oneof": [ "tooLarge" ] },
                "_threw": { "oneof": [ "threw" ] },
                "_revision": { "oneof": [ "revision" ] },
                "_tag": { "oneof": [ "tag" ] }
              },
              "fields": {
                "output": {
                  "type": "bytes",
                  "id": 1,
                  "options": { "proto3_optional": true }
                },
                "tooLarge": {
                  "type": "double",
                  "id": 2,
                  "options": { "proto3_optional": true }
                },
                "threw": {
                  "type": "string",
                  "id": 3,
                  "options": { "proto3_optional": true }
                },
                "revision": {
                  "type": "string",
                  "id": 4,
                  "options": { "proto3_optional": true }
                },
                "version": { "type": "double", "id": 5 },
                "tag": {
                  "type": "string",
                  "id": 6,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "Chosen": {
              "fields": {
                "ballot": { "type": "Ballot", "id": 1 },
                "alone": { "type": "bool", "id": 2 }
              }
            },
            "Relay": {
              "fields": {
                "process": { "type": "string", "id": 1 },
                "sequence": { "type": "double", "id": 2 },
                "timeoutMs": { "type": "double", "id": 3 },
                "request": { "type": "bytes", "id": 4 }
              }
            },
            "Relayed": {
              "oneofs": {
                "_response": { "oneof": [ "response" ] }
              },
              "fields": {
                "response": {
                  "type": "bytes",
                  "id": 1,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "ListKeys": {
              "oneofs": {
                "_after": { "oneof": [ "after" ] }
              },
              "fields": {
                "after": {
                  "type": "string",
                  "id": 1,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "Scan": {
              "oneofs": {
                "_after": { "oneof": [ "after" ] },
                "_end": { "oneof": [ "end" ] }
              },
              "fields": {
                "after": {
                  "type": "string",
                  "id": 1,
                  "options": { "proto3_optional": true }
                },
                "values": { "type": "bool", "id": 2 },
                "entriesMax": { "type": "uint32", "id": 3 },
                "end": {
                  "type": "string",
                  "id": 4,
                  "options": { "proto3_optional": true }
                },
                "sum": { "type": "uint64", "id": 5 },
                "passing": { "type": "bool", "id": 6 },
                "bytesMax": { "type": "uint32", "id": 7 }
              }
            },
            "ScanPage": {
              "oneofs": {
                "_end": { "oneof": [ "end" ] }
              },
              "fields": {
                "copies": { "type": "Copies", "id": 1 },
                "digest": { "type": "bool", "id": 2 },
                "end": {
                  "type": "string",
                  "id": 3,
                  "options": { "proto3_optional": true }
                },
                "total": { "type": "uint64", "id": 4 },
                "sum": { "type": "uint64", "id": 5 }
              }
            },
            "Copies": {
              "fields": {
                "keys": { "rule": "repeated", "type": "string", "id": 1 },
                "epochs": {
                  "rule": "repeated",
                  "type": "uint64",
                  "id": 2,
                  "options": { "packed": false }
                },
                "counters": {
                  "rule": "repeated",
                  "type": "uint64",
                  "id": 3,
                  "options": { "packed": false }
                },
                "proposers": {
                  "rule": "repeated",
                  "type": "uint32",
                  "id": 4,
                  "options": { "packed": false }
                },
                "values": { "rule": "repeated", "type": "bytes", "id": 5 },
                "recorded": { "rule": "repeated", "type": "string", "id": 6 },
                "sizes": {
                  "rule": "repeated",
                  "type": "uint32",
                  "id": 7,
                  "options": { "packed": false }
                }
              }
            },
            "Filled": {
              "fields": {
                "refused": { "rule": "repeated", "type": "string", "id": 1 }
              }
            },
            "Compare": {
              "oneofs": {
                "_after": { "oneof": [ "after" ] },
                "_end": { "oneof": [ "end" ] }
              },
              "fields": {
                "after": {
                  "type": "string",
                  "id": 1,
                  "options": { "proto3_optional": true }
                },
                "end": {
                  "type": "string",
                  "id": 2,
                  "options": { "proto3_optional": true }
                },
                "digest": { "type": "uint64", "id": 3 },
                "standing": { "type": "Standing", "id": 4 }
              }
            },
            "Compared": {
              "fields": {
                "page": { "type": "ScanPage", "id": 1 },
                "standing": { "type": "Standing", "id": 2 }
              }
            },
            "Standing": {
              "oneofs": {
                "_compared": { "oneof": [ "compared" ] }
              },
              "fields": {
                "behind": { "type": "bool", "id": 1 },
                "missing": { "type": "uint64", "id": 2 },
                "compared": {
                  "type": "uint64",
                  "id": 3,
                  "options": { "proto3_optional": true }
                }
              }
            },
            "Fetch": {
              "fields": {
                "keys": { "rule": "repeated", "type": "string", "id": 1 },
                "bytesMax": { "type": "uint32", "id": 2 }
              }
            },
            "Follow": {
              "oneofs": {
                "_end": { "oneof": [ "end" ] }
              },
              "fields": {
                "from": { "type": "string", "id": 1 },
                "end": {
                  "type": "string",
                  "id": 2,
                  "options": { "proto3_optional": true }
                },
                "number": { "type": "uint64", "id": 3 }
              }
            },
            "Pause": {
              "oneofs": {
                "_end": { "oneof": [ "end" ] }
              },
              "fields": {
                "process": { "type": "uint32", "id": 1 },
                "id": { "type": "uint64", "id": 2 },
                "from": { "type": "string", "id": 3 },
                "end": {
                  "type": "string",
                  "id": 4,
                  "options": { "proto3_optional": true }
                },
                "ttlMs": { "type": "uint32", "id": 5 },
                "shouldPassOn": { "type": "bool", "id": 6 }
              }
            },
            "ReadView": {
              "oneofs": {
                "_end": { "oneof": [ "end" ] }
              },
              "fields": {
                "list": { "type": "string", "id": 1 },
                "from": { "type": "string", "id": 2 },
                "end": {
                  "type": "string",
                  "id": 3,
                  "options": { "proto3_optional": true }
                },
                "entriesMax": { "type": "uint32", "id": 4 }
              }
            },
            "Met": {
              "fields": {
                "mayBegin": { "type": "bool", "id": 1 },
                "isKept": { "type": "bool", "id": 2 }
              }
            },
            "Cut": {
              "oneofs": {
                "_after": { "oneof": [ "after" ] },
                "_end": { "oneof": [ "end" ] }
              },
              "fields": {
                "epoch": { "type": "uint64", "id": 1 },
                "after": {
                  "type": "string",
                  "id": 2,
                  "options": { "proto3_optional": true }
                },
                "end": {
                  "type": "string",
                  "id": 3,
                  "options": { "proto3_optional": true }
                },
                "entriesMax": { "type": "uint32", "id": 4 },
                "sum": { "type": "uint64", "id": 5 }
              }
            },
            "CutEpoch": {
              "fields": {
                "epoch": { "type": "uint64", "id": 1 }
              }
            },
            "Told": {
              "fields": {
                "copies": { "type": "Copies", "id": 1 },
                "number": { "type": "uint64", "id": 2 },
                "after": { "type": "uint64", "id": 3 },
                "upTo": { "type": "uint64", "id": 4 }
              }
            },
            "Announcement": {
              "fields": {
                "phase": { "type": "ChangeProgress.Phase", "id": 1 },
                "epoch": { "type": "double", "id": 2 },
                "keysDone": { "type": "double", "id": 3 },
                "keysTotal": { "type": "double", "id": 4 },
                "target": { "rule": "repeated", "type": "string", "id": 5 },
                "bytesDone": { "type": "double", "id": 6 }
              }
            },
            "Reserve": {
              "fields": {
                "token": { "type": "string", "id": 1 },
                "list": { "rule": "repeated", "type": "string", "id": 2 },
                "former": { "type": "string", "id": 3 }
              }
            },
            "Promised": {
              "oneofs": {
                "_value": { "oneof": [ "value" ] }
              },
              "fields": {
                "accepted": { "type": "Ballot", "id": 1 },
                "value": {
                  "type": "bytes",
                  "id": 2,
                  "options": { "proto3_optional": true }
                },
                "floor": { "type": "Ballot", "id": 3 },
                "record": { "type": "RecordSummary", "id": 4 }
              }
            },
            "Accepted": {
              "fields": {
                "nextPromised": { "type": "bool", "id": 1 },
                "count": { "type": "uint32", "id": 2 }
              }
            },
            "Observed": {
              "fields": {
                "epochs": {
                  "rule": "repeated",
                  "type": "uint64",
                  "id": 1,
                  "options": { "packed": false }
                },
                "counters": {
                  "rule": "repeated",
                  "type": "uint64",
                  "id": 2,
                  "options": { "packed": false }
                },
                "proposers": {
                  "rule": "repeated",
                  "type": "uint32",
                  "id": 3,
                  "options": { "packed": false }
                },
                "values": { "rule": "repeated", "type": "bytes", "id": 4 }
              }
            },
            "KeyPage": {
              "fields": {
                "keys": { "rule": "repeated", "type": "string", "id": 1 },
                "last": { "type": "bool", "id": 2 },
                "total": { "type": "double", "id": 3 }
              }
            },
            "Probed": {
              "oneofs": {
                "_cluster": { "oneof": [ "cluster" ] },
                "_level": { "oneof": [ "level" ] }
              },
              "fields": {
                "node": { "type": "string", "id": 1 },
                "store": { "type": "string", "id": 2 },
                "stage": { "type": "Stage", "id": 3 },
                "cluster": {
                  "type": "string",
                  "id": 4,
                  "options": { "proto3_optional": true }
                },
                "version": { "type": "double", "id": 5 },
                "level": {
                  "type": "double",
                  "id": 6,
                  "options": { "proto3_optional": true }
                },
                "witness": { "type": "bool", "id": 7 }
              },
              "nested": {
                "Stage": {
                  "values": { "STAGE_UNSPECIFIED": 0, "BLANK": 1, "MEMBER": 2, "RETIRED": 3 }
                }
              }
            },
            "Refused": {
              "fields": {
                "why": { "type": "Why", "id": 1 },
                "links": { "rule": "repeated", "type": "ConfigurationLink", "id": 2 },
                "epoch": { "type": "double", "id": 3 },
                "detail": { "type": "string", "id": 4 }
              },
              "nested": {
                "Why": {
                  "values": { "WHY_UNSPECIFIED": 0, "STALE": 1, "BEHIND": 2, "WRONG_CLUSTER": 3, "WRONG_STORE": 4, "NOT_VOTING": 5, "RESERVED": 6, "ABSURD_COUNTER": 7, "WRONG_EPOCH": 8, "UNKNOWN_MESSAGE": 9 }
                }
              }
            },
            "Configuration": {
              "oneofs": {
                "_parent": { "oneof": [ "parent" ] },
                "members": { "oneof": [ "stable", "joint" ] },
                "_level": { "oneof": [ "level" ] },
                "_since": { "oneof": [ "since" ] },
                "_trustedSince": { "oneof": [ "trustedSince" ] }
              },
              "fields": {
                "epoch": { "type": "double", "id": 1 },
                "id": { "type": "string", "id": 2 },
                "parent": {
                  "type": "string",
                  "id": 3,
                  "options": { "proto3_optional": true }
                },
                "stable": { "type": "MemberSet", "id": 4 },
                "joint": { "type": "JointSets", "id": 5 },
                "level": {
                  "type": "double",
                  "id": 6,
                  "options": { "proto3_optional": true }
                },
                "since": {
                  "type": "double",
                  "id": 7,
                  "options": { "proto3_optional": true }
                },
                "joined": { "rule": "repeated", "type": "double", "id": 8 },
                "witnesses": { "rule": "repeated", "type": "string", "id": 9 },
                "suspended": { "rule": "repeated", "type": "string", "id": 10 },
                "trustedSince": {
                  "type": "double",
                  "id": 11,
                  "options": { "proto3_optional": true }
                },
                "changes": { "rule": "repeated", "type": "ChangeRecord", "id": 12 }
              }
            },
            "ChangeRecord": {
              "oneofs": {
                "_digest": { "oneof": [ "digest" ] },
                "_abortCause": { "oneof": [ "abortCause" ] }
              },
              "fields": {
                "id": { "type": "string", "id": 1 },
                "epoch": { "type": "double", "id": 2 },
                "digest": {
                  "type": "string",
                  "id": 3,
                  "options": { "proto3_optional": true }
                },
                "members": { "rule": "repeated", "type": "string", "id": 4 },
                "added": { "rule": "repeated", "type": "string", "id": 5 },
                "removed": { "rule": "repeated", "type": "string", "id": 6 },
                "moved": { "rule": "repeated", "type": "string", "id": 7 },
                "abortCause": {
                  "type": "string",
                  "id": 8,
                  "options": { "proto3_optional": true }
                },
                "detail": { "type": "string", "id": 9 }
              }
            },
            "MemberSet": {
              "fields": {
                "members": { "rule": "repeated", "type": "Member", "id": 1 },
                "cut": { "rule": "repeated", "type": "string", "id": 2 }
              }
            },
            "JointSets": {
              "fields": {
                "old": { "rule": "repeated", "type": "Member", "id": 1 },
                "new": { "rule": "repeated", "type": "Member", "id": 2 }
              }
            },
            "ConfigurationLink": {
              "fields": {
                "configuration": { "type": "Configuration", "id": 1 },
                "ballot": { "type": "Ballot", "id": 2 }
              }
            },
            "ConfigurationLinks": {
              "fields": {
                "links": { "rule": "repeated", "type": "ConfigurationLink", "id": 1 }
              }
            },
            "Session": {
              "methods": {
                "Operate": { "requestType": "SessionRequests", "requestStream": true, "responseType": "SessionResponses", "responseStream": true }
              }
            },
            "SessionRequests": {
              "fields": {
                "requests": { "rule": "repeated", "type": "SessionRequest", "id": 1 }
              }
            },
            "SessionRequest": {
              "oneofs": {
                "operation": { "oneof": [ "get", "put", "delete", "compareAndSet", "execute", "readState", "deleteState", "list", "listStates", "txn", "txnOnce", "write", "completeEffect", "pollEffects" ] }
              },
              "fields": {
                "id": { "type": "uint64", "id": 1 },
                "timeoutMs": { "type": "uint32", "id": 2 },
                "get": { "type": "GetRequest", "id": 3 },
                "put": { "type": "PutRequest", "id": 4 },
                "delete": { "type": "DeleteRequest", "id": 5 },
                "compareAndSet": { "type": "CompareAndSetRequest", "id": 6 },
                "execute": { "type": "ExecuteRequest", "id": 7 },
                "readState": { "type": "GetStateRequest", "id": 8 },
                "deleteState": { "type": "DeleteStateRequest", "id": 9 },
                "list": { "type": "ListRequest", "id": 10 },
                "listStates": { "type": "ListStatesRequest", "id": 11 },
                "txn": { "type": "TxnRequest", "id": 12 },
                "txnOnce": { "type": "TxnOnceRequest", "id": 15 },
                "write": { "type": "WriteRequest", "id": 16 },
                "completeEffect": { "type": "EffectCompleteRequest", "id": 17 },
                "pollEffects": { "type": "EffectPollRequest", "id": 18 },
                "traceparent": { "type": "string", "id": 13 },
                "tracestate": { "type": "string", "id": 14 }
              }
            },
            "SessionResponses": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "responses": { "rule": "repeated", "type": "SessionResponse", "id": 2 },
                "draining": { "type": "bool", "id": 3 },
                "ownerUrl": { "type": "string", "id": 4 }
              }
            },
            "SessionResponse": {
              "oneofs": {
                "result": { "oneof": [ "get", "put", "delete", "compareAndSet", "execute", "readState", "error", "deleteState", "list", "listStates", "txn", "completeEffect", "pollEffects" ] }
              },
              "fields": {
                "id": { "type": "uint64", "id": 1 },
                "get": { "type": "GetResponse", "id": 2 },
                "put": { "type": "PutResponse", "id": 3 },
                "delete": { "type": "DeleteResponse", "id": 4 },
                "compareAndSet": { "type": "CompareAndSetResponse", "id": 5 },
                "execute": { "type": "ExecuteResponse", "id": 6 },
                "readState": { "type": "GetStateResponse", "id": 7 },
                "error": { "type": "SessionError", "id": 8 },
                "deleteState": { "type": "DeleteStateResponse", "id": 9 },
                "list": { "type": "ListResponse", "id": 10 },
                "listStates": { "type": "ListStatesResponse", "id": 11 },
                "txn": { "type": "TxnResponse", "id": 12 },
                "completeEffect": { "type": "EffectResultResponse", "id": 13 },
                "pollEffects": { "type": "EffectPollResponse", "id": 14 }
              }
            },
            "SessionError": {
              "fields": {
                "code": { "type": "uint32", "id": 1 },
                "message": { "type": "string", "id": 2 },
                "reason": { "type": "string", "id": 3 },
                "outcome": { "type": "string", "id": 4 },
                "metadata": { "keyType": "string", "type": "string", "id": 5 }
              }
            },
            "Standby": {
              "methods": {
                "Register": { "requestType": "RegisterRequest", "responseType": "RegisterResponse" },
                "Heartbeat": { "requestType": "HeartbeatRequest", "responseType": "HeartbeatResponse" },
                "Call": { "requestType": "RelayCallRequest", "responseType": "RelayCallResponse" }
              }
            },
            "RegisterRequest": {
              "fields": {
                "node": { "type": "Member", "id": 1 },
                "token": { "type": "string", "id": 2 },
                "clusterId": { "type": "string", "id": 3 },
                "machines": { "rule": "repeated", "type": "string", "id": 4 },
                "peerKeys": { "type": "string", "id": 5 },
                "stopping": { "type": "bool", "id": 6 }
              }
            },
            "RegisterResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "view": { "type": "ClusterView", "id": 2 }
              }
            },
            "ClusterView": {
              "fields": {
                "clusterId": { "type": "string", "id": 1 },
                "epoch": { "type": "uint64", "id": 2 },
                "level": { "type": "uint32", "id": 3 },
                "members": { "rule": "repeated", "type": "Member", "id": 4 },
                "joining": { "rule": "repeated", "type": "Member", "id": 5 }
              }
            },
            "HeartbeatRequest": {
              "fields": {
                "storeId": { "type": "string", "id": 1 },
                "token": { "type": "string", "id": 2 },
                "directoryVersion": { "type": "uint64", "id": 3 },
                "usersVersion": { "type": "uint64", "id": 4 },
                "readUsers": { "type": "bool", "id": 5 }
              }
            },
            "HeartbeatResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "view": { "type": "ClusterView", "id": 2 },
                "storeId": { "type": "string", "id": 3 },
                "serving": { "type": "bool", "id": 4 },
                "registered": { "type": "bool", "id": 5 },
                "invited": { "type": "bool", "id": 6 },
                "directory": { "type": "RegisterCopy", "id": 7 },
                "users": { "type": "RegisterCopy", "id": 8 }
              }
            },
            "RegisterCopy": {
              "fields": {
                "version": { "type": "uint64", "id": 1 },
                "payload": { "type": "bytes", "id": 2 }
              }
            },
            "RelayCallRequest": {
              "fields": {
                "form": { "type": "string", "id": 1 },
                "request": { "type": "bytes", "id": 2 }
              }
            },
            "RelayCallResponse": {
              "fields": {
                "response": { "type": "bytes", "id": 1 }
              }
            },
            "Watch": {
              "methods": {
                "Watch": { "requestType": "WatchRequest", "requestStream": true, "responseType": "WatchResponse", "responseStream": true }
              }
            },
            "WatchRequest": {
              "oneofs": {
                "request": { "oneof": [ "create", "cancel", "progress" ] }
              },
              "fields": {
                "create": { "type": "WatchCreate", "id": 1 },
                "cancel": { "type": "uint32", "id": 2 },
                "progress": { "type": "uint32", "id": 3 }
              }
            },
            "WatchCreate": {
              "oneofs": {
                "target": { "oneof": [ "key", "prefix", "machine" ] }
              },
              "fields": {
                "id": { "type": "uint32", "id": 1 },
                "key": { "type": "string", "id": 2 },
                "prefix": { "type": "string", "id": 3 },
                "machine": { "type": "WatchedMachine", "id": 4 },
                "keysOnly": { "type": "bool", "id": 5 },
                "after": { "type": "string", "id": 6 }
              }
            },
            "WatchedMachine": {
              "oneofs": {
                "_id": { "oneof": [ "id" ] }
              },
              "fields": {
                "name": { "type": "string", "id": 1 },
                "id": {
                  "type": "string",
                  "id": 2,
                  "options": { "proto3_optional": true }
                },
                "prefix": { "type": "string", "id": 3 },
                "results": { "type": "bool", "id": 4 }
              }
            },
            "WatchResponse": {
              "fields": {
                "header": { "type": "ResponseHeader", "id": 1 },
                "watches": { "rule": "repeated", "type": "WatchTold", "id": 2 },
                "draining": { "type": "bool", "id": 3 }
              }
            },
            "WatchTold": {
              "fields": {
                "id": { "type": "uint32", "id": 1 },
                "events": { "rule": "repeated", "type": "WatchEvent", "id": 2 },
                "error": { "type": "SessionError", "id": 3 }
              }
            },
            "WatchEvent": {
              "oneofs": {
                "_outputJson": { "oneof": [ "outputJson" ] }
              },
              "fields": {
                "kind": { "type": "Kind", "id": 1 },
                "key": { "type": "string", "id": 2 },
                "value": { "type": "bytes", "id": 3 },
                "revision": { "type": "string", "id": 4 },
                "version": { "type": "uint64", "id": 5 },
                "position": { "type": "string", "id": 6 },
                "more": { "type": "bool", "id": 7 },
                "outputJson": {
                  "type": "string",
                  "id": 8,
                  "options": { "proto3_optional": true }
                }
              },
              "nested": {
                "Kind": {
                  "values": { "PUT": 0, "DELETE": 1, "RESET": 2, "SYNCED": 3, "PROGRESS": 4 }
                }
              }
            }
          }
        }
      }
    },
    "google": {
      "nested": {
        "protobuf": {
          "nested": {
            "Any": {
              "fields": {
                "type_url": { "type": "string", "id": 1 },
                "value": { "type": "bytes", "id": 2 }
              }
            }
          }
        },
        "rpc": {
          "options": { "go_package": "google.golang.org/genproto/googleapis/rpc/status;status" },
          "nested": {
            "ErrorInfo": {
              "fields": {
                "reason": { "type": "string", "id": 1 },
                "domain": { "type": "string", "id": 2 },
                "metadata": { "keyType": "string", "type": "string", "id": 3 }
              }
            },
            "Status": {
              "fields": {
                "code": { "type": "int32", "id": 1 },
                "message": { "type": "string", "id": 2 },
                "details": { "rule": "repeated", "type": "google.protobuf.Any", "id": 3 }
              }
            }
          }
        }
      }
    }
  }
};

import { type Codec, parseCodecs } from "./codec.ts";
import type * as wire from "./messages.ts";
import { etcdSchema } from "./schema.ts";

export interface Method<Request, Response> {
  /** The gRPC path. */
  readonly path: string;
  /** The path in the JSON API, after `/v3/`. */
  readonly route: string;
  readonly request: Codec<Request>;
  readonly response: Codec<Response>;
}

export interface Methods {
  readonly range: Method<wire.RangeRequest, wire.RangeResponse>;
  readonly put: Method<wire.PutRequest, wire.PutResponse>;
  readonly deleteRange: Method<wire.DeleteRangeRequest, wire.DeleteRangeResponse>;
  readonly txn: Method<wire.TxnRequest, wire.TxnResponse>;
  readonly compact: Method<wire.CompactionRequest, wire.Response>;
  readonly watch: Method<wire.WatchRequest, wire.WatchResponse>;
  readonly leaseGrant: Method<wire.LeaseGrantRequest, wire.LeaseResponse>;
  readonly leaseRevoke: Method<wire.LeaseRef, wire.Response>;
  readonly leaseKeepAlive: Method<wire.LeaseRef, wire.LeaseResponse>;
  readonly leaseTimeToLive: Method<wire.LeaseTimeToLiveRequest, wire.LeaseTimeToLiveResponse>;
  readonly leaseLeases: Method<object, wire.LeaseLeasesResponse>;
  readonly memberList: Method<wire.MemberListRequest, wire.MemberListResponse>;
  readonly memberAdd: Method<wire.MemberAddRequest, wire.MemberAddResponse>;
  readonly memberRemove: Method<Pick<wire.Member, "id">, wire.MemberListResponse>;
  readonly memberUpdate: Method<wire.MemberUpdateRequest, wire.MemberListResponse>;
  readonly memberPromote: Method<Pick<wire.Member, "id">, wire.MemberListResponse>;
  readonly status: Method<object, wire.StatusResponse>;
  readonly alarm: Method<wire.AlarmRequest, wire.AlarmResponse>;
  readonly defragment: Method<object, object>;
  readonly hash: Method<object, wire.HashResponse>;
  readonly hashKv: Method<wire.HashKVRequest, wire.HashResponse>;
  readonly snapshot: Method<object, wire.SnapshotResponse>;
  readonly moveLeader: Method<wire.MoveLeaderRequest, object>;
  readonly authEnable: Method<object, wire.Response>;
  readonly authDisable: Method<object, wire.Response>;
  readonly authStatus: Method<object, wire.AuthStatusResponse>;
  readonly authenticate: Method<wire.AuthenticateRequest, wire.AuthenticateResponse>;
  readonly userAdd: Method<wire.UserAddRequest, wire.Response>;
  readonly userGet: Method<wire.NameRequest, wire.RoleListResponse>;
  readonly userList: Method<object, wire.UserListResponse>;
  readonly userDelete: Method<wire.NameRequest, wire.Response>;
  readonly userChangePassword: Method<wire.UserChangePasswordRequest, wire.Response>;
  readonly userGrantRole: Method<wire.UserGrantRoleRequest, wire.Response>;
  readonly userRevokeRole: Method<wire.UserRevokeRoleRequest, wire.Response>;
  readonly roleAdd: Method<wire.NameRequest, wire.Response>;
  readonly roleGet: Method<wire.RoleRequest, wire.RoleGetResponse>;
  readonly roleList: Method<object, wire.RoleListResponse>;
  readonly roleDelete: Method<wire.RoleRequest, wire.Response>;
  readonly roleGrantPermission: Method<wire.RoleGrantPermissionRequest, wire.Response>;
  readonly roleRevokePermission: Method<wire.RoleRevokePermissionRequest, wire.Response>;
  readonly lock: Method<wire.LockRequest, wire.LockResponse>;
  readonly unlock: Method<wire.UnlockRequest, wire.Response>;
  readonly campaign: Method<wire.CampaignRequest, wire.CampaignResponse>;
  readonly proclaim: Method<wire.ProclaimRequest, wire.Response>;
  readonly leader: Method<wire.LeaderRequest, wire.LeaderResponse>;
  readonly observe: Method<wire.LeaderRequest, wire.LeaderResponse>;
  readonly resign: Method<wire.ResignRequest, wire.Response>;
}

const codecOf = parseCodecs(etcdSchema);

function method<Request, Response>(
  name: string,
  route: string,
  request: string,
  response: string,
): Method<Request, Response> {
  const path = name.includes(".") ? `/${name}` : `/etcdserverpb.${name}`;
  return { path, route, request: codecOf(request), response: codecOf(response) };
}

/** The supported methods. `watch` and `leaseKeepAlive` stream in both directions, `snapshot` and `observe` in one. */
export const methods: Methods = {
  range: method("KV/Range", "kv/range", "RangeRequest", "RangeResponse"),
  put: method("KV/Put", "kv/put", "PutRequest", "PutResponse"),
  deleteRange: method("KV/DeleteRange", "kv/deleterange", "DeleteRangeRequest", "DeleteRangeResponse"),
  txn: method("KV/Txn", "kv/txn", "TxnRequest", "TxnResponse"),
  compact: method("KV/Compact", "kv/compaction", "CompactionRequest", "CompactionResponse"),
  watch: method("Watch/Watch", "watch", "WatchRequest", "WatchResponse"),
  leaseGrant: method("Lease/LeaseGrant", "lease/grant", "LeaseGrantRequest", "LeaseGrantResponse"),
  leaseRevoke: method("Lease/LeaseRevoke", "lease/revoke", "LeaseRevokeRequest", "LeaseRevokeResponse"),
  leaseKeepAlive: method("Lease/LeaseKeepAlive", "lease/keepalive", "LeaseKeepAliveRequest", "LeaseKeepAliveResponse"),
  leaseTimeToLive: method(
    "Lease/LeaseTimeToLive",
    "lease/timetolive",
    "LeaseTimeToLiveRequest",
    "LeaseTimeToLiveResponse",
  ),
  leaseLeases: method("Lease/LeaseLeases", "lease/leases", "Empty", "LeaseLeasesResponse"),
  memberList: method("Cluster/MemberList", "cluster/member/list", "MemberListRequest", "MemberListResponse"),
  memberAdd: method("Cluster/MemberAdd", "cluster/member/add", "MemberAddRequest", "MemberAddResponse"),
  memberRemove: method("Cluster/MemberRemove", "cluster/member/remove", "MemberRemoveRequest", "MemberListResponse"),
  memberUpdate: method("Cluster/MemberUpdate", "cluster/member/update", "MemberUpdateRequest", "MemberListResponse"),
  memberPromote: method("Cluster/MemberPromote", "cluster/member/promote", "MemberRemoveRequest", "MemberListResponse"),
  status: method("Maintenance/Status", "maintenance/status", "Empty", "StatusResponse"),
  alarm: method("Maintenance/Alarm", "maintenance/alarm", "AlarmRequest", "AlarmResponse"),
  defragment: method("Maintenance/Defragment", "maintenance/defragment", "Empty", "Empty"),
  hash: method("Maintenance/Hash", "maintenance/hash", "Empty", "HashResponse"),
  hashKv: method("Maintenance/HashKV", "maintenance/hashkv", "HashKVRequest", "HashResponse"),
  snapshot: method("Maintenance/Snapshot", "maintenance/snapshot", "Empty", "SnapshotResponse"),
  moveLeader: method("Maintenance/MoveLeader", "maintenance/transfer-leadership", "MoveLeaderRequest", "Empty"),
  authEnable: method("Auth/AuthEnable", "auth/enable", "Empty", "EmptyResponse"),
  authDisable: method("Auth/AuthDisable", "auth/disable", "Empty", "EmptyResponse"),
  authStatus: method("Auth/AuthStatus", "auth/status", "Empty", "AuthStatusResponse"),
  authenticate: method("Auth/Authenticate", "auth/authenticate", "AuthenticateRequest", "AuthenticateResponse"),
  userAdd: method("Auth/UserAdd", "auth/user/add", "UserAddRequest", "EmptyResponse"),
  userGet: method("Auth/UserGet", "auth/user/get", "NameRequest", "RoleListResponse"),
  userList: method("Auth/UserList", "auth/user/list", "Empty", "UserListResponse"),
  userDelete: method("Auth/UserDelete", "auth/user/delete", "NameRequest", "EmptyResponse"),
  userChangePassword: method(
    "Auth/UserChangePassword",
    "auth/user/changepw",
    "UserChangePasswordRequest",
    "EmptyResponse",
  ),
  userGrantRole: method("Auth/UserGrantRole", "auth/user/grant", "UserGrantRoleRequest", "EmptyResponse"),
  userRevokeRole: method("Auth/UserRevokeRole", "auth/user/revoke", "UserRevokeRoleRequest", "EmptyResponse"),
  roleAdd: method("Auth/RoleAdd", "auth/role/add", "NameRequest", "EmptyResponse"),
  roleGet: method("Auth/RoleGet", "auth/role/get", "RoleRequest", "RoleGetResponse"),
  roleList: method("Auth/RoleList", "auth/role/list", "Empty", "RoleListResponse"),
  roleDelete: method("Auth/RoleDelete", "auth/role/delete", "RoleRequest", "EmptyResponse"),
  roleGrantPermission: method(
    "Auth/RoleGrantPermission",
    "auth/role/grant",
    "RoleGrantPermissionRequest",
    "EmptyResponse",
  ),
  roleRevokePermission: method(
    "Auth/RoleRevokePermission",
    "auth/role/revoke",
    "RoleRevokePermissionRequest",
    "EmptyResponse",
  ),
  lock: method("v3lockpb.Lock/Lock", "lock/lock", "LockRequest", "LockResponse"),
  unlock: method("v3lockpb.Lock/Unlock", "lock/unlock", "UnlockRequest", "EmptyResponse"),
  campaign: method("v3electionpb.Election/Campaign", "election/campaign", "CampaignRequest", "CampaignResponse"),
  proclaim: method("v3electionpb.Election/Proclaim", "election/proclaim", "ProclaimRequest", "EmptyResponse"),
  leader: method("v3electionpb.Election/Leader", "election/leader", "LeaderRequest", "LeaderResponse"),
  observe: method("v3electionpb.Election/Observe", "election/observe", "LeaderRequest", "LeaderResponse"),
  resign: method("v3electionpb.Election/Resign", "election/resign", "ResignRequest", "EmptyResponse"),
};

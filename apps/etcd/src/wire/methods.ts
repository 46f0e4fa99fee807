import { type Codec, parseCodecs } from "./codec.ts";
import type * as wire from "./messages.ts";
import { etcdSchema } from "./schema.ts";

export interface Method<Request, Response> {
  /** The gRPC path. */
  readonly path: string;
  readonly request: Codec<Request>;
  readonly response: Codec<Response>;
}

interface Methods {
  readonly range: Method<wire.RangeRequest, wire.RangeResponse>;
  readonly put: Method<wire.PutRequest, wire.PutResponse>;
  readonly deleteRange: Method<wire.DeleteRangeRequest, wire.DeleteRangeResponse>;
  readonly txn: Method<wire.TxnRequest, wire.TxnResponse>;
  readonly compact: Method<wire.CompactionRequest, wire.CompactionResponse>;
  readonly watch: Method<wire.WatchRequest, wire.WatchResponse>;
  readonly leaseGrant: Method<wire.LeaseGrantRequest, wire.LeaseGrantResponse>;
  readonly leaseRevoke: Method<wire.LeaseRevokeRequest, wire.LeaseRevokeResponse>;
  readonly leaseKeepAlive: Method<wire.LeaseKeepAliveRequest, wire.LeaseKeepAliveResponse>;
  readonly leaseTimeToLive: Method<wire.LeaseTimeToLiveRequest, wire.LeaseTimeToLiveResponse>;
  readonly leaseLeases: Method<object, wire.LeaseLeasesResponse>;
  readonly memberList: Method<object, wire.MemberListResponse>;
  readonly memberRemove: Method<Pick<wire.Member, "id">, wire.MemberListResponse>;
  readonly authenticate: Method<object, wire.Response>;
  readonly authStatus: Method<object, wire.Response>;
  readonly status: Method<object, wire.StatusResponse>;
  readonly alarm: Method<wire.AlarmRequest, wire.AlarmResponse>;
}

const codecOf = parseCodecs(etcdSchema);

function method<Request, Response>(name: string, request: string, response: string): Method<Request, Response> {
  return { path: `/etcdserverpb.${name}`, request: codecOf(request), response: codecOf(response) };
}

/** The supported methods. `watch` and `leaseKeepAlive` stream in both directions. */
export const methods: Methods = {
  range: method("KV/Range", "RangeRequest", "RangeResponse"),
  put: method("KV/Put", "PutRequest", "PutResponse"),
  deleteRange: method("KV/DeleteRange", "DeleteRangeRequest", "DeleteRangeResponse"),
  txn: method("KV/Txn", "TxnRequest", "TxnResponse"),
  compact: method("KV/Compact", "CompactionRequest", "CompactionResponse"),
  watch: method("Watch/Watch", "WatchRequest", "WatchResponse"),
  leaseGrant: method("Lease/LeaseGrant", "LeaseGrantRequest", "LeaseGrantResponse"),
  leaseRevoke: method("Lease/LeaseRevoke", "LeaseRevokeRequest", "LeaseRevokeResponse"),
  leaseKeepAlive: method("Lease/LeaseKeepAlive", "LeaseKeepAliveRequest", "LeaseKeepAliveResponse"),
  leaseTimeToLive: method("Lease/LeaseTimeToLive", "LeaseTimeToLiveRequest", "LeaseTimeToLiveResponse"),
  leaseLeases: method("Lease/LeaseLeases", "Empty", "LeaseLeasesResponse"),
  memberList: method("Cluster/MemberList", "Empty", "MemberListResponse"),
  memberRemove: method("Cluster/MemberRemove", "MemberRemoveRequest", "MemberListResponse"),
  authenticate: method("Auth/Authenticate", "Empty", "AuthResponse"),
  authStatus: method("Auth/AuthStatus", "Empty", "AuthResponse"),
  status: method("Maintenance/Status", "Empty", "StatusResponse"),
  alarm: method("Maintenance/Alarm", "AlarmRequest", "AlarmResponse"),
};

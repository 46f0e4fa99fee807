// The decoded form of the messages in schema.ts. IDs are bigints, and other integers are numbers. An enum field is a
// number, because a client can send a value that has no name.

export const EventType = { put: 0, delete: 1 } as const;
export const SortOrder = { none: 0, ascend: 1, descend: 2 } as const;
export const SortTarget = { key: 0, version: 1, create: 2, mod: 3, value: 4 } as const;
export const CompareResult = { equal: 0, greater: 1, less: 2, notEqual: 3 } as const;
export const CompareTarget = { version: 0, create: 1, mod: 2, value: 3, lease: 4 } as const;
export const FilterType = { noput: 0, nodelete: 1 } as const;
export const AlarmAction = { get: 0, activate: 1, deactivate: 2 } as const;
export const AlarmType = { none: 0, nospace: 1, corrupt: 2 } as const;
export const PermissionType = { read: 0, write: 1, readwrite: 2 } as const;

/** The store sets only the revision, and the gateway completes the outermost header. */
export interface Response {
  readonly header: ResponseHeader;
}

export interface ResponseHeader {
  readonly clusterId?: bigint;
  readonly memberId?: bigint;
  readonly revision: number;
  readonly raftTerm?: number;
}

export interface KeyValue {
  readonly key: Uint8Array;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  readonly value: Uint8Array;
  readonly lease: bigint;
}

export interface Event {
  readonly type: number;
  readonly kv: KeyValue;
  readonly prevKv?: KeyValue | undefined;
}

interface KeySpan {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

export interface RangeRequest extends KeySpan {
  readonly limit: number;
  readonly revision: number;
  readonly sortOrder: number;
  readonly sortTarget: number;
  readonly serializable: boolean;
  readonly keysOnly: boolean;
  readonly countOnly: boolean;
  readonly minModRevision: number;
  readonly maxModRevision: number;
  readonly minCreateRevision: number;
  readonly maxCreateRevision: number;
}

export interface RangeResponse extends Response {
  readonly kvs: readonly KeyValue[];
  readonly more: boolean;
  readonly count: number;
}

export interface PutRequest {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly lease: bigint;
  readonly prevKv: boolean;
  readonly ignoreValue: boolean;
  readonly ignoreLease: boolean;
}

export interface PutResponse extends Response {
  readonly prevKv?: KeyValue | undefined;
}

export interface DeleteRangeRequest extends KeySpan {
  readonly prevKv: boolean;
}

export interface DeleteRangeResponse extends Response {
  readonly deleted: number;
  readonly prevKvs: readonly KeyValue[];
}

export interface RequestOp {
  readonly requestRange?: RangeRequest;
  readonly requestPut?: PutRequest;
  readonly requestDeleteRange?: DeleteRangeRequest;
  readonly requestTxn?: TxnRequest;
}

export interface ResponseOp {
  readonly responseRange?: RangeResponse;
  readonly responsePut?: PutResponse;
  readonly responseDeleteRange?: DeleteRangeResponse;
  readonly responseTxn?: TxnResponse;
}

export interface Compare extends KeySpan {
  readonly result: number;
  readonly target: number;
  readonly version?: number;
  readonly createRevision?: number;
  readonly modRevision?: number;
  readonly value?: Uint8Array;
  readonly lease?: bigint;
}

export interface TxnRequest {
  readonly compare: readonly Compare[];
  readonly success: readonly RequestOp[];
  readonly failure: readonly RequestOp[];
}

export interface TxnResponse extends Response {
  readonly succeeded: boolean;
  readonly responses: readonly ResponseOp[];
}

export interface CompactionRequest {
  readonly revision: number;
  readonly physical: boolean;
}

export interface WatchRequest {
  readonly createRequest?: WatchCreateRequest;
  readonly cancelRequest?: { readonly watchId: bigint };
  readonly progressRequest?: object;
}

export interface WatchCreateRequest extends KeySpan {
  readonly startRevision: number;
  readonly progressNotify: boolean;
  readonly filters: readonly number[];
  readonly prevKv: boolean;
  readonly watchId: bigint;
  readonly fragment: boolean;
}

export interface WatchResponse extends Response {
  readonly watchId: bigint;
  readonly created?: boolean;
  readonly canceled?: boolean;
  readonly compactRevision?: number;
  readonly cancelReason?: string;
  readonly fragment?: boolean;
  readonly events?: readonly Event[];
}

export interface LeaseGrantRequest {
  readonly ttl: number;
  readonly id: bigint;
}

export interface LeaseResponse extends Response {
  readonly id: bigint;
  readonly ttl: number;
}

export interface LeaseRef {
  readonly id: bigint;
}

export interface LeaseTimeToLiveRequest {
  readonly id: bigint;
  readonly keys: boolean;
}

export interface LeaseTimeToLiveResponse extends LeaseResponse {
  readonly grantedTtl: number;
  readonly keys: readonly Uint8Array[];
}

export interface LeaseLeasesResponse extends Response {
  readonly leases: readonly LeaseRef[];
}

export interface Member {
  readonly id: bigint;
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner?: boolean;
}

export interface MemberListRequest {
  readonly linearizable?: boolean;
}

export interface MemberListResponse extends Response {
  readonly members: readonly Member[];
}

export interface AlarmRequest extends AlarmMember {
  readonly action: number;
}

export interface AlarmMember {
  readonly memberId: bigint;
  readonly alarm: number;
}

export interface AlarmResponse extends Response {
  readonly alarms: readonly AlarmMember[];
}

export interface StatusResponse extends Response {
  readonly version: string;
  readonly dbSize: number;
  readonly leader: bigint;
  readonly raftIndex: number;
  readonly raftTerm: number;
  readonly raftAppliedIndex: number;
  readonly errors: readonly string[];
  readonly dbSizeInUse: number;
  readonly isLearner?: boolean;
}

export interface MemberAddRequest {
  readonly peerUrls: readonly string[];
  readonly isLearner: boolean;
}

export interface MemberAddResponse extends MemberListResponse {
  readonly member: Member;
}

export interface MemberUpdateRequest {
  readonly id: bigint;
  readonly peerUrls: readonly string[];
}

export interface MoveLeaderRequest {
  readonly targetId: bigint;
}

export interface HashKVRequest {
  readonly revision: number;
}

export interface HashResponse extends Response {
  readonly hash: number;
  readonly compactRevision?: number;
}

export interface SnapshotResponse extends Response {
  readonly remainingBytes: number;
  readonly blob: Uint8Array;
}

export interface Permission extends KeySpan {
  readonly permType: number;
}

export interface NameRequest {
  readonly name: string;
}

export interface RoleRequest {
  readonly role: string;
}

export interface AuthStatusResponse extends Response {
  readonly enabled: boolean;
  readonly authRevision: number;
}

export interface AuthenticateRequest {
  readonly name: string;
  readonly password: string;
}

export interface AuthenticateResponse extends Response {
  readonly token: string;
}

export interface UserAddRequest extends UserChangePasswordRequest {
  readonly options?: { readonly noPassword: boolean };
}

export interface UserChangePasswordRequest {
  readonly name: string;
  readonly password: string;
  readonly hashedPassword: string;
}

export interface UserGrantRoleRequest {
  readonly user: string;
  readonly role: string;
}

export interface UserRevokeRoleRequest {
  readonly name: string;
  readonly role: string;
}

export interface UserListResponse extends Response {
  readonly users: readonly string[];
}

export interface RoleListResponse extends Response {
  readonly roles: readonly string[];
}

export interface RoleGetResponse extends Response {
  readonly perm: readonly Permission[];
}

export interface RoleGrantPermissionRequest {
  readonly name: string;
  readonly perm?: Permission;
}

export interface RoleRevokePermissionRequest extends KeySpan {
  readonly role: string;
}

export interface LockRequest {
  readonly name: Uint8Array;
  readonly lease: bigint;
}

export interface LockResponse extends Response {
  readonly key: Uint8Array;
}

export interface UnlockRequest {
  readonly key: Uint8Array;
}

export interface LeaderKey {
  readonly name: Uint8Array;
  readonly key: Uint8Array;
  readonly rev: number;
  readonly lease: bigint;
}

export interface CampaignRequest extends LockRequest {
  readonly value: Uint8Array;
}

export interface CampaignResponse extends Response {
  readonly leader: LeaderKey;
}

export interface ProclaimRequest {
  readonly leader?: LeaderKey;
  readonly value: Uint8Array;
}

export interface ResignRequest {
  readonly leader?: LeaderKey;
}

export interface LeaderRequest {
  readonly name: Uint8Array;
}

export interface LeaderResponse extends Response {
  readonly kv: KeyValue;
}

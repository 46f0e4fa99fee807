// Two types for each message: `PutRequest` is what a sender may pass, every field optional; `PutRequestReceived` is what
// arrives, every field there except those of a oneof, uint64 as decimal strings and bytes as views on the frame.

export type { AbortRequest, AbortRequest__Output as AbortRequestReceived } from "./gen/quorate/v1/AbortRequest.ts";
export type { AbortResponse, AbortResponse__Output as AbortResponseReceived } from "./gen/quorate/v1/AbortResponse.ts";
export type { Absent, Absent__Output as AbsentReceived } from "./gen/quorate/v1/Absent.ts";
export type { Accepts, Accepts__Output as AcceptsReceived } from "./gen/quorate/v1/Accepts.ts";
export type { Accepted, Accepted__Output as AcceptedReceived } from "./gen/quorate/v1/Accepted.ts";
export type { AlarmsRequest, AlarmsRequest__Output as AlarmsRequestReceived } from "./gen/quorate/v1/AlarmsRequest.ts";
export type {
  AlarmsResponse,
  AlarmsResponse__Output as AlarmsResponseReceived,
} from "./gen/quorate/v1/AlarmsResponse.ts";
export type { Announcement, Announcement__Output as AnnouncementReceived } from "./gen/quorate/v1/Announcement.ts";
export type { Attempted, Attempted__Output as AttemptedReceived } from "./gen/quorate/v1/Attempted.ts";
export type { BackupBegin, BackupBegin__Output as BackupBeginReceived } from "./gen/quorate/v1/BackupBegin.ts";
export type { BackupEntry, BackupEntry__Output as BackupEntryReceived } from "./gen/quorate/v1/BackupEntry.ts";
export type { BackupPart, BackupPart__Output as BackupPartReceived } from "./gen/quorate/v1/BackupPart.ts";
export type { BackupRequest, BackupRequest__Output as BackupRequestReceived } from "./gen/quorate/v1/BackupRequest.ts";
export type { Ballot, Ballot__Output as BallotReceived } from "./gen/quorate/v1/Ballot.ts";
export type { ChangeOptions, ChangeOptions__Output as ChangeOptionsReceived } from "./gen/quorate/v1/ChangeOptions.ts";
export type {
  CertificateFacts,
  CertificateFacts__Output as CertificateFactsReceived,
} from "./gen/quorate/v1/CertificateFacts.ts";
export type {
  ChangeProgress,
  ChangeProgress__Output as ChangeProgressReceived,
} from "./gen/quorate/v1/ChangeProgress.ts";
export type { Chosen, Chosen__Output as ChosenReceived } from "./gen/quorate/v1/Chosen.ts";
export type { Collect, Collect__Output as CollectReceived } from "./gen/quorate/v1/Collect.ts";
export type { Collection, Collection__Output as CollectionReceived } from "./gen/quorate/v1/Collection.ts";
export type {
  CompareAndSetRequest,
  CompareAndSetRequest__Output as CompareAndSetRequestReceived,
} from "./gen/quorate/v1/CompareAndSetRequest.ts";
export type {
  CompareAndSetResponse,
  CompareAndSetResponse__Output as CompareAndSetResponseReceived,
} from "./gen/quorate/v1/CompareAndSetResponse.ts";
export type { Configuration, Configuration__Output as ConfigurationReceived } from "./gen/quorate/v1/Configuration.ts";
export type {
  ConfigurationLink,
  ConfigurationLink__Output as ConfigurationLinkReceived,
} from "./gen/quorate/v1/ConfigurationLink.ts";
export type {
  ConfigurationLinks,
  ConfigurationLinks__Output as ConfigurationLinksReceived,
} from "./gen/quorate/v1/ConfigurationLinks.ts";
export type { DeleteRequest, DeleteRequest__Output as DeleteRequestReceived } from "./gen/quorate/v1/DeleteRequest.ts";
export type {
  DeleteResponse,
  DeleteResponse__Output as DeleteResponseReceived,
} from "./gen/quorate/v1/DeleteResponse.ts";
export type {
  DeleteStateRequest,
  DeleteStateRequest__Output as DeleteStateRequestReceived,
} from "./gen/quorate/v1/DeleteStateRequest.ts";
export type {
  DeleteStateResponse,
  DeleteStateResponse__Output as DeleteStateResponseReceived,
} from "./gen/quorate/v1/DeleteStateResponse.ts";
export type {
  ExamineRequest,
  ExamineRequest__Output as ExamineRequestReceived,
} from "./gen/quorate/v1/ExamineRequest.ts";
export type {
  ExamineResponse,
  ExamineResponse__Output as ExamineResponseReceived,
} from "./gen/quorate/v1/ExamineResponse.ts";
export type {
  ExecuteRequest,
  ExecuteRequest__Output as ExecuteRequestReceived,
} from "./gen/quorate/v1/ExecuteRequest.ts";
export type {
  ExecuteResponse,
  ExecuteResponse__Output as ExecuteResponseReceived,
} from "./gen/quorate/v1/ExecuteResponse.ts";
export type { Forward, Forward__Output as ForwardReceived } from "./gen/quorate/v1/Forward.ts";
export type {
  ForwardedAnswer,
  ForwardedAnswer__Output as ForwardedAnswerReceived,
} from "./gen/quorate/v1/ForwardedAnswer.ts";
export type {
  ForwardedOperation,
  ForwardedOperation__Output as ForwardedOperationReceived,
} from "./gen/quorate/v1/ForwardedOperation.ts";
export type { Frame, Frame__Output as FrameReceived } from "./gen/quorate/v1/Frame.ts";
export type { GetRequest, GetRequest__Output as GetRequestReceived } from "./gen/quorate/v1/GetRequest.ts";
export type { GetResponse, GetResponse__Output as GetResponseReceived } from "./gen/quorate/v1/GetResponse.ts";
export type {
  GetStateRequest,
  GetStateRequest__Output as GetStateRequestReceived,
} from "./gen/quorate/v1/GetStateRequest.ts";
export type {
  GetStateResponse,
  GetStateResponse__Output as GetStateResponseReceived,
} from "./gen/quorate/v1/GetStateResponse.ts";
export type { Hello, Hello__Output as HelloReceived } from "./gen/quorate/v1/Hello.ts";
export type { HostFacts, HostFacts__Output as HostFactsReceived } from "./gen/quorate/v1/HostFacts.ts";
export type {
  InspectRequest,
  InspectRequest__Output as InspectRequestReceived,
} from "./gen/quorate/v1/InspectRequest.ts";
export type {
  InspectResponse,
  InspectResponse__Output as InspectResponseReceived,
} from "./gen/quorate/v1/InspectResponse.ts";
export type { JointSets, JointSets__Output as JointSetsReceived } from "./gen/quorate/v1/JointSets.ts";
export type { KeyPage, KeyPage__Output as KeyPageReceived } from "./gen/quorate/v1/KeyPage.ts";
export type { Level, Level__Output as LevelReceived } from "./gen/quorate/v1/Level.ts";
export type {
  LeaseGrantRequest,
  LeaseGrantRequest__Output as LeaseGrantRequestReceived,
} from "./gen/quorate/v1/LeaseGrantRequest.ts";
export type {
  LeaseGrantResponse,
  LeaseGrantResponse__Output as LeaseGrantResponseReceived,
} from "./gen/quorate/v1/LeaseGrantResponse.ts";
export type {
  LeaseKeepAliveRequest,
  LeaseKeepAliveRequest__Output as LeaseKeepAliveRequestReceived,
} from "./gen/quorate/v1/LeaseKeepAliveRequest.ts";
export type {
  LeaseKeepAliveResponse,
  LeaseKeepAliveResponse__Output as LeaseKeepAliveResponseReceived,
} from "./gen/quorate/v1/LeaseKeepAliveResponse.ts";
export type {
  LeaseListRequest,
  LeaseListRequest__Output as LeaseListRequestReceived,
} from "./gen/quorate/v1/LeaseListRequest.ts";
export type {
  LeaseListResponse,
  LeaseListResponse__Output as LeaseListResponseReceived,
} from "./gen/quorate/v1/LeaseListResponse.ts";
export type {
  LeasePutOnceRequest,
  LeasePutOnceRequest__Output as LeasePutOnceRequestReceived,
} from "./gen/quorate/v1/LeasePutOnceRequest.ts";
export type {
  LeasePutRequest,
  LeasePutRequest__Output as LeasePutRequestReceived,
} from "./gen/quorate/v1/LeasePutRequest.ts";
export type {
  LeaseRevokeRequest,
  LeaseRevokeRequest__Output as LeaseRevokeRequestReceived,
} from "./gen/quorate/v1/LeaseRevokeRequest.ts";
export type {
  LeaseRevokeResponse,
  LeaseRevokeResponse__Output as LeaseRevokeResponseReceived,
} from "./gen/quorate/v1/LeaseRevokeResponse.ts";
export type {
  LeaseTimeToLiveRequest,
  LeaseTimeToLiveRequest__Output as LeaseTimeToLiveRequestReceived,
} from "./gen/quorate/v1/LeaseTimeToLiveRequest.ts";
export type {
  LeaseTimeToLiveResponse,
  LeaseTimeToLiveResponse__Output as LeaseTimeToLiveResponseReceived,
} from "./gen/quorate/v1/LeaseTimeToLiveResponse.ts";
export type { ListKeys, ListKeys__Output as ListKeysReceived } from "./gen/quorate/v1/ListKeys.ts";
export type { ListEntry, ListEntry__Output as ListEntryReceived } from "./gen/quorate/v1/ListEntry.ts";
export type { ListRequest, ListRequest__Output as ListRequestReceived } from "./gen/quorate/v1/ListRequest.ts";
export type { ListResponse, ListResponse__Output as ListResponseReceived } from "./gen/quorate/v1/ListResponse.ts";
export type {
  ListStatesRequest,
  ListStatesRequest__Output as ListStatesRequestReceived,
} from "./gen/quorate/v1/ListStatesRequest.ts";
export type {
  ListStatesResponse,
  ListStatesResponse__Output as ListStatesResponseReceived,
} from "./gen/quorate/v1/ListStatesResponse.ts";
export type { ListedState, ListedState__Output as ListedStateReceived } from "./gen/quorate/v1/ListedState.ts";
export type {
  LockAcquireRequest,
  LockAcquireRequest__Output as LockAcquireRequestReceived,
} from "./gen/quorate/v1/LockAcquireRequest.ts";
export type {
  LockAcquireResponse,
  LockAcquireResponse__Output as LockAcquireResponseReceived,
} from "./gen/quorate/v1/LockAcquireResponse.ts";
export type {
  LockHolderRequest,
  LockHolderRequest__Output as LockHolderRequestReceived,
} from "./gen/quorate/v1/LockHolderRequest.ts";
export type {
  LockHolderResponse,
  LockHolderResponse__Output as LockHolderResponseReceived,
} from "./gen/quorate/v1/LockHolderResponse.ts";
export type {
  LockReleaseRequest,
  LockReleaseRequest__Output as LockReleaseRequestReceived,
} from "./gen/quorate/v1/LockReleaseRequest.ts";
export type {
  LockReleaseResponse,
  LockReleaseResponse__Output as LockReleaseResponseReceived,
} from "./gen/quorate/v1/LockReleaseResponse.ts";
export type { Member, Member__Output as MemberReceived } from "./gen/quorate/v1/Member.ts";
export type {
  MemberAddRequest,
  MemberAddRequest__Output as MemberAddRequestReceived,
} from "./gen/quorate/v1/MemberAddRequest.ts";
export type {
  MemberListRequest,
  MemberListRequest__Output as MemberListRequestReceived,
} from "./gen/quorate/v1/MemberListRequest.ts";
export type {
  MemberListResponse,
  MemberListResponse__Output as MemberListResponseReceived,
} from "./gen/quorate/v1/MemberListResponse.ts";
export type {
  MemberRemoveRequest,
  MemberRemoveRequest__Output as MemberRemoveRequestReceived,
} from "./gen/quorate/v1/MemberRemoveRequest.ts";
export type {
  MemberReplaceRequest,
  MemberReplaceRequest__Output as MemberReplaceRequestReceived,
} from "./gen/quorate/v1/MemberReplaceRequest.ts";
export type { MemberSet, MemberSet__Output as MemberSetReceived } from "./gen/quorate/v1/MemberSet.ts";
export type { Nothing, Nothing__Output as NothingReceived } from "./gen/quorate/v1/Nothing.ts";
export type { Observed, Observed__Output as ObservedReceived } from "./gen/quorate/v1/Observed.ts";
export type { PeerMessage, PeerMessage__Output as PeerMessageReceived } from "./gen/quorate/v1/PeerMessage.ts";
export type { PendingAlarm, PendingAlarm__Output as PendingAlarmReceived } from "./gen/quorate/v1/PendingAlarm.ts";
export type { Prepare, Prepare__Output as PrepareReceived } from "./gen/quorate/v1/Prepare.ts";
export type { Probed, Probed__Output as ProbedReceived } from "./gen/quorate/v1/Probed.ts";
export type { Promised, Promised__Output as PromisedReceived } from "./gen/quorate/v1/Promised.ts";
export type { PutRequest, PutRequest__Output as PutRequestReceived } from "./gen/quorate/v1/PutRequest.ts";
export type { PutResponse, PutResponse__Output as PutResponseReceived } from "./gen/quorate/v1/PutResponse.ts";
export type {
  PutStateRequest,
  PutStateRequest__Output as PutStateRequestReceived,
} from "./gen/quorate/v1/PutStateRequest.ts";
export type {
  PutStateResponse,
  PutStateResponse__Output as PutStateResponseReceived,
} from "./gen/quorate/v1/PutStateResponse.ts";
export type { Reads, Reads__Output as ReadsReceived } from "./gen/quorate/v1/Reads.ts";
export type {
  ReconfigurationStatusRequest,
  ReconfigurationStatusRequest__Output as ReconfigurationStatusRequestReceived,
} from "./gen/quorate/v1/ReconfigurationStatusRequest.ts";
export type {
  ReconfigurationStatusResponse,
  ReconfigurationStatusResponse__Output as ReconfigurationStatusResponseReceived,
} from "./gen/quorate/v1/ReconfigurationStatusResponse.ts";
export type {
  ReconfigureRequest,
  ReconfigureRequest__Output as ReconfigureRequestReceived,
} from "./gen/quorate/v1/ReconfigureRequest.ts";
export type { Refused, Refused__Output as RefusedReceived } from "./gen/quorate/v1/Refused.ts";
export type { Reserve, Reserve__Output as ReserveReceived } from "./gen/quorate/v1/Reserve.ts";
export type {
  ResponseHeader,
  ResponseHeader__Output as ResponseHeaderReceived,
} from "./gen/quorate/v1/ResponseHeader.ts";
export type { SessionError, SessionError__Output as SessionErrorReceived } from "./gen/quorate/v1/SessionError.ts";
export type {
  SessionRequest,
  SessionRequest__Output as SessionRequestReceived,
} from "./gen/quorate/v1/SessionRequest.ts";
export type {
  SessionRequests,
  SessionRequests__Output as SessionRequestsReceived,
} from "./gen/quorate/v1/SessionRequests.ts";
export type {
  SessionResponse,
  SessionResponse__Output as SessionResponseReceived,
} from "./gen/quorate/v1/SessionResponse.ts";
export type {
  SessionResponses,
  SessionResponses__Output as SessionResponsesReceived,
} from "./gen/quorate/v1/SessionResponses.ts";
export type { StatusRequest, StatusRequest__Output as StatusRequestReceived } from "./gen/quorate/v1/StatusRequest.ts";
export type {
  StatusResponse,
  StatusResponse__Output as StatusResponseReceived,
} from "./gen/quorate/v1/StatusResponse.ts";
export type {
  StoredRegister,
  StoredRegister__Output as StoredRegisterReceived,
} from "./gen/quorate/v1/StoredRegister.ts";
export type { TxnCompare, TxnCompare__Output as TxnCompareReceived } from "./gen/quorate/v1/TxnCompare.ts";
export type {
  TxnOnceRequest,
  TxnOnceRequest__Output as TxnOnceRequestReceived,
} from "./gen/quorate/v1/TxnOnceRequest.ts";
export type { TxnOperation, TxnOperation__Output as TxnOperationReceived } from "./gen/quorate/v1/TxnOperation.ts";
export type { TxnRequest, TxnRequest__Output as TxnRequestReceived } from "./gen/quorate/v1/TxnRequest.ts";
export type { TxnResponse, TxnResponse__Output as TxnResponseReceived } from "./gen/quorate/v1/TxnResponse.ts";
export type { TxnResult, TxnResult__Output as TxnResultReceived } from "./gen/quorate/v1/TxnResult.ts";
export type {
  UpgradeRequest,
  UpgradeRequest__Output as UpgradeRequestReceived,
} from "./gen/quorate/v1/UpgradeRequest.ts";
export type { WatchCreate, WatchCreate__Output as WatchCreateReceived } from "./gen/quorate/v1/WatchCreate.ts";
export type { WatchEvent, WatchEvent__Output as WatchEventReceived } from "./gen/quorate/v1/WatchEvent.ts";
export type { WatchRequest, WatchRequest__Output as WatchRequestReceived } from "./gen/quorate/v1/WatchRequest.ts";
export type { WatchResponse, WatchResponse__Output as WatchResponseReceived } from "./gen/quorate/v1/WatchResponse.ts";
export type { WatchTold, WatchTold__Output as WatchToldReceived } from "./gen/quorate/v1/WatchTold.ts";
export type {
  WatchedMachine,
  WatchedMachine__Output as WatchedMachineReceived,
} from "./gen/quorate/v1/WatchedMachine.ts";
export type { ClusterClient, ClusterDefinition, ClusterHandlers } from "./gen/quorate/v1/Cluster.ts";
export type { KVClient, KVDefinition, KVHandlers } from "./gen/quorate/v1/KV.ts";
export type { LeaseClient, LeaseDefinition, LeaseHandlers } from "./gen/quorate/v1/Lease.ts";
export type {
  AuthChangeRequest,
  AuthChangeRequest__Output as AuthChangeRequestReceived,
} from "./gen/quorate/v1/AuthChangeRequest.ts";
export type {
  AuthChangeResponse,
  AuthChangeResponse__Output as AuthChangeResponseReceived,
} from "./gen/quorate/v1/AuthChangeResponse.ts";
export type {
  AuthListRequest,
  AuthListRequest__Output as AuthListRequestReceived,
} from "./gen/quorate/v1/AuthListRequest.ts";
export type {
  AuthListResponse,
  AuthListResponse__Output as AuthListResponseReceived,
} from "./gen/quorate/v1/AuthListResponse.ts";
export type {
  AuthStatusRequest,
  AuthStatusRequest__Output as AuthStatusRequestReceived,
} from "./gen/quorate/v1/AuthStatusRequest.ts";
export type {
  AuthStatusResponse,
  AuthStatusResponse__Output as AuthStatusResponseReceived,
} from "./gen/quorate/v1/AuthStatusResponse.ts";
export type { WhoAmIRequest, WhoAmIRequest__Output as WhoAmIRequestReceived } from "./gen/quorate/v1/WhoAmIRequest.ts";
export type {
  WhoAmIResponse,
  WhoAmIResponse__Output as WhoAmIResponseReceived,
} from "./gen/quorate/v1/WhoAmIResponse.ts";
export type { Permission, Permission__Output as PermissionReceived } from "./gen/quorate/v1/Permission.ts";
export type {
  PermissionOfRole,
  PermissionOfRole__Output as PermissionOfRoleReceived,
} from "./gen/quorate/v1/PermissionOfRole.ts";
export type { RoleOfUser, RoleOfUser__Output as RoleOfUserReceived } from "./gen/quorate/v1/RoleOfUser.ts";
export type { RoleShown, RoleShown__Output as RoleShownReceived } from "./gen/quorate/v1/RoleShown.ts";
export type { TokenShown, TokenShown__Output as TokenShownReceived } from "./gen/quorate/v1/TokenShown.ts";
export type { UserShown, UserShown__Output as UserShownReceived } from "./gen/quorate/v1/UserShown.ts";
export type { AuthClient, AuthDefinition, AuthHandlers } from "./gen/quorate/v1/Auth.ts";
export type { LockClient, LockDefinition, LockHandlers } from "./gen/quorate/v1/Lock.ts";
export type { MachineClient, MachineDefinition, MachineHandlers } from "./gen/quorate/v1/Machine.ts";
export type { MaintenanceClient, MaintenanceDefinition, MaintenanceHandlers } from "./gen/quorate/v1/Maintenance.ts";
export type { PeerClient, PeerDefinition, PeerHandlers } from "./gen/quorate/v1/Peer.ts";
export type { SessionClient, SessionDefinition, SessionHandlers } from "./gen/quorate/v1/Session.ts";
export type { WatchClient, WatchDefinition, WatchHandlers } from "./gen/quorate/v1/Watch.ts";

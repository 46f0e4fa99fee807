import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { AbortRequest as _quorate_v1_AbortRequest, AbortRequest__Output as _quorate_v1_AbortRequest__Output } from './quorate/v1/AbortRequest.ts';
import type { AbortResponse as _quorate_v1_AbortResponse, AbortResponse__Output as _quorate_v1_AbortResponse__Output } from './quorate/v1/AbortResponse.ts';
import type { Absent as _quorate_v1_Absent, Absent__Output as _quorate_v1_Absent__Output } from './quorate/v1/Absent.ts';
import type { AlarmsRequest as _quorate_v1_AlarmsRequest, AlarmsRequest__Output as _quorate_v1_AlarmsRequest__Output } from './quorate/v1/AlarmsRequest.ts';
import type { AlarmsResponse as _quorate_v1_AlarmsResponse, AlarmsResponse__Output as _quorate_v1_AlarmsResponse__Output } from './quorate/v1/AlarmsResponse.ts';
import type { BackupBegin as _quorate_v1_BackupBegin, BackupBegin__Output as _quorate_v1_BackupBegin__Output } from './quorate/v1/BackupBegin.ts';
import type { BackupEnd as _quorate_v1_BackupEnd, BackupEnd__Output as _quorate_v1_BackupEnd__Output } from './quorate/v1/BackupEnd.ts';
import type { BackupEntry as _quorate_v1_BackupEntry, BackupEntry__Output as _quorate_v1_BackupEntry__Output } from './quorate/v1/BackupEntry.ts';
import type { BackupPart as _quorate_v1_BackupPart, BackupPart__Output as _quorate_v1_BackupPart__Output } from './quorate/v1/BackupPart.ts';
import type { BackupRequest as _quorate_v1_BackupRequest, BackupRequest__Output as _quorate_v1_BackupRequest__Output } from './quorate/v1/BackupRequest.ts';
import type { CertificateFacts as _quorate_v1_CertificateFacts, CertificateFacts__Output as _quorate_v1_CertificateFacts__Output } from './quorate/v1/CertificateFacts.ts';
import type { Change as _quorate_v1_Change, Change__Output as _quorate_v1_Change__Output } from './quorate/v1/Change.ts';
import type { ChangeOptions as _quorate_v1_ChangeOptions, ChangeOptions__Output as _quorate_v1_ChangeOptions__Output } from './quorate/v1/ChangeOptions.ts';
import type { ChangePreview as _quorate_v1_ChangePreview, ChangePreview__Output as _quorate_v1_ChangePreview__Output } from './quorate/v1/ChangePreview.ts';
import type { ChangeProgress as _quorate_v1_ChangeProgress, ChangeProgress__Output as _quorate_v1_ChangeProgress__Output } from './quorate/v1/ChangeProgress.ts';
import type { ClusterClient as _quorate_v1_ClusterClient, ClusterDefinition as _quorate_v1_ClusterDefinition } from './quorate/v1/Cluster.ts';
import type { Collection as _quorate_v1_Collection, Collection__Output as _quorate_v1_Collection__Output } from './quorate/v1/Collection.ts';
import type { CompareAndSetRequest as _quorate_v1_CompareAndSetRequest, CompareAndSetRequest__Output as _quorate_v1_CompareAndSetRequest__Output } from './quorate/v1/CompareAndSetRequest.ts';
import type { CompareAndSetResponse as _quorate_v1_CompareAndSetResponse, CompareAndSetResponse__Output as _quorate_v1_CompareAndSetResponse__Output } from './quorate/v1/CompareAndSetResponse.ts';
import type { DeletePrefixRequest as _quorate_v1_DeletePrefixRequest, DeletePrefixRequest__Output as _quorate_v1_DeletePrefixRequest__Output } from './quorate/v1/DeletePrefixRequest.ts';
import type { DeletePrefixResponse as _quorate_v1_DeletePrefixResponse, DeletePrefixResponse__Output as _quorate_v1_DeletePrefixResponse__Output } from './quorate/v1/DeletePrefixResponse.ts';
import type { DeleteRequest as _quorate_v1_DeleteRequest, DeleteRequest__Output as _quorate_v1_DeleteRequest__Output } from './quorate/v1/DeleteRequest.ts';
import type { DeleteResponse as _quorate_v1_DeleteResponse, DeleteResponse__Output as _quorate_v1_DeleteResponse__Output } from './quorate/v1/DeleteResponse.ts';
import type { DeleteStateRequest as _quorate_v1_DeleteStateRequest, DeleteStateRequest__Output as _quorate_v1_DeleteStateRequest__Output } from './quorate/v1/DeleteStateRequest.ts';
import type { DeleteStateResponse as _quorate_v1_DeleteStateResponse, DeleteStateResponse__Output as _quorate_v1_DeleteStateResponse__Output } from './quorate/v1/DeleteStateResponse.ts';
import type { ExamineRequest as _quorate_v1_ExamineRequest, ExamineRequest__Output as _quorate_v1_ExamineRequest__Output } from './quorate/v1/ExamineRequest.ts';
import type { ExamineResponse as _quorate_v1_ExamineResponse, ExamineResponse__Output as _quorate_v1_ExamineResponse__Output } from './quorate/v1/ExamineResponse.ts';
import type { ExecuteRequest as _quorate_v1_ExecuteRequest, ExecuteRequest__Output as _quorate_v1_ExecuteRequest__Output } from './quorate/v1/ExecuteRequest.ts';
import type { ExecuteResponse as _quorate_v1_ExecuteResponse, ExecuteResponse__Output as _quorate_v1_ExecuteResponse__Output } from './quorate/v1/ExecuteResponse.ts';
import type { ExpiringPutRequest as _quorate_v1_ExpiringPutRequest, ExpiringPutRequest__Output as _quorate_v1_ExpiringPutRequest__Output } from './quorate/v1/ExpiringPutRequest.ts';
import type { GetRequest as _quorate_v1_GetRequest, GetRequest__Output as _quorate_v1_GetRequest__Output } from './quorate/v1/GetRequest.ts';
import type { GetResponse as _quorate_v1_GetResponse, GetResponse__Output as _quorate_v1_GetResponse__Output } from './quorate/v1/GetResponse.ts';
import type { GetStateRequest as _quorate_v1_GetStateRequest, GetStateRequest__Output as _quorate_v1_GetStateRequest__Output } from './quorate/v1/GetStateRequest.ts';
import type { GetStateResponse as _quorate_v1_GetStateResponse, GetStateResponse__Output as _quorate_v1_GetStateResponse__Output } from './quorate/v1/GetStateResponse.ts';
import type { HealthProblem as _quorate_v1_HealthProblem, HealthProblem__Output as _quorate_v1_HealthProblem__Output } from './quorate/v1/HealthProblem.ts';
import type { HealthReport as _quorate_v1_HealthReport, HealthReport__Output as _quorate_v1_HealthReport__Output } from './quorate/v1/HealthReport.ts';
import type { HostFacts as _quorate_v1_HostFacts, HostFacts__Output as _quorate_v1_HostFacts__Output } from './quorate/v1/HostFacts.ts';
import type { ImportEntry as _quorate_v1_ImportEntry, ImportEntry__Output as _quorate_v1_ImportEntry__Output } from './quorate/v1/ImportEntry.ts';
import type { ImportRequest as _quorate_v1_ImportRequest, ImportRequest__Output as _quorate_v1_ImportRequest__Output } from './quorate/v1/ImportRequest.ts';
import type { ImportResponse as _quorate_v1_ImportResponse, ImportResponse__Output as _quorate_v1_ImportResponse__Output } from './quorate/v1/ImportResponse.ts';
import type { InspectRequest as _quorate_v1_InspectRequest, InspectRequest__Output as _quorate_v1_InspectRequest__Output } from './quorate/v1/InspectRequest.ts';
import type { InspectResponse as _quorate_v1_InspectResponse, InspectResponse__Output as _quorate_v1_InspectResponse__Output } from './quorate/v1/InspectResponse.ts';
import type { KVClient as _quorate_v1_KVClient, KVDefinition as _quorate_v1_KVDefinition } from './quorate/v1/KV.ts';
import type { LaneFacts as _quorate_v1_LaneFacts, LaneFacts__Output as _quorate_v1_LaneFacts__Output } from './quorate/v1/LaneFacts.ts';
import type { ListEntry as _quorate_v1_ListEntry, ListEntry__Output as _quorate_v1_ListEntry__Output } from './quorate/v1/ListEntry.ts';
import type { ListRequest as _quorate_v1_ListRequest, ListRequest__Output as _quorate_v1_ListRequest__Output } from './quorate/v1/ListRequest.ts';
import type { ListResponse as _quorate_v1_ListResponse, ListResponse__Output as _quorate_v1_ListResponse__Output } from './quorate/v1/ListResponse.ts';
import type { ListStatesRequest as _quorate_v1_ListStatesRequest, ListStatesRequest__Output as _quorate_v1_ListStatesRequest__Output } from './quorate/v1/ListStatesRequest.ts';
import type { ListStatesResponse as _quorate_v1_ListStatesResponse, ListStatesResponse__Output as _quorate_v1_ListStatesResponse__Output } from './quorate/v1/ListStatesResponse.ts';
import type { ListedState as _quorate_v1_ListedState, ListedState__Output as _quorate_v1_ListedState__Output } from './quorate/v1/ListedState.ts';
import type { MachineClient as _quorate_v1_MachineClient, MachineDefinition as _quorate_v1_MachineDefinition } from './quorate/v1/Machine.ts';
import type { MaintenanceClient as _quorate_v1_MaintenanceClient, MaintenanceDefinition as _quorate_v1_MaintenanceDefinition } from './quorate/v1/Maintenance.ts';
import type { Member as _quorate_v1_Member, Member__Output as _quorate_v1_Member__Output } from './quorate/v1/Member.ts';
import type { MemberAddRequest as _quorate_v1_MemberAddRequest, MemberAddRequest__Output as _quorate_v1_MemberAddRequest__Output } from './quorate/v1/MemberAddRequest.ts';
import type { MemberChangeRequest as _quorate_v1_MemberChangeRequest, MemberChangeRequest__Output as _quorate_v1_MemberChangeRequest__Output } from './quorate/v1/MemberChangeRequest.ts';
import type { MemberListRequest as _quorate_v1_MemberListRequest, MemberListRequest__Output as _quorate_v1_MemberListRequest__Output } from './quorate/v1/MemberListRequest.ts';
import type { MemberListResponse as _quorate_v1_MemberListResponse, MemberListResponse__Output as _quorate_v1_MemberListResponse__Output } from './quorate/v1/MemberListResponse.ts';
import type { MemberRemoveRequest as _quorate_v1_MemberRemoveRequest, MemberRemoveRequest__Output as _quorate_v1_MemberRemoveRequest__Output } from './quorate/v1/MemberRemoveRequest.ts';
import type { MemberReplaceRequest as _quorate_v1_MemberReplaceRequest, MemberReplaceRequest__Output as _quorate_v1_MemberReplaceRequest__Output } from './quorate/v1/MemberReplaceRequest.ts';
import type { MemberReplacement as _quorate_v1_MemberReplacement, MemberReplacement__Output as _quorate_v1_MemberReplacement__Output } from './quorate/v1/MemberReplacement.ts';
import type { MemberStanding as _quorate_v1_MemberStanding, MemberStanding__Output as _quorate_v1_MemberStanding__Output } from './quorate/v1/MemberStanding.ts';
import type { MemberWatchRequest as _quorate_v1_MemberWatchRequest, MemberWatchRequest__Output as _quorate_v1_MemberWatchRequest__Output } from './quorate/v1/MemberWatchRequest.ts';
import type { MemberWatchResponse as _quorate_v1_MemberWatchResponse, MemberWatchResponse__Output as _quorate_v1_MemberWatchResponse__Output } from './quorate/v1/MemberWatchResponse.ts';
import type { MemoryPart as _quorate_v1_MemoryPart, MemoryPart__Output as _quorate_v1_MemoryPart__Output } from './quorate/v1/MemoryPart.ts';
import type { MemoryPlan as _quorate_v1_MemoryPlan, MemoryPlan__Output as _quorate_v1_MemoryPlan__Output } from './quorate/v1/MemoryPlan.ts';
import type { PendingAlarm as _quorate_v1_PendingAlarm, PendingAlarm__Output as _quorate_v1_PendingAlarm__Output } from './quorate/v1/PendingAlarm.ts';
import type { PendingEffect as _quorate_v1_PendingEffect, PendingEffect__Output as _quorate_v1_PendingEffect__Output } from './quorate/v1/PendingEffect.ts';
import type { PendingMessage as _quorate_v1_PendingMessage, PendingMessage__Output as _quorate_v1_PendingMessage__Output } from './quorate/v1/PendingMessage.ts';
import type { PendingRequest as _quorate_v1_PendingRequest, PendingRequest__Output as _quorate_v1_PendingRequest__Output } from './quorate/v1/PendingRequest.ts';
import type { PendingResponse as _quorate_v1_PendingResponse, PendingResponse__Output as _quorate_v1_PendingResponse__Output } from './quorate/v1/PendingResponse.ts';
import type { PutRequest as _quorate_v1_PutRequest, PutRequest__Output as _quorate_v1_PutRequest__Output } from './quorate/v1/PutRequest.ts';
import type { PutResponse as _quorate_v1_PutResponse, PutResponse__Output as _quorate_v1_PutResponse__Output } from './quorate/v1/PutResponse.ts';
import type { PutStateRequest as _quorate_v1_PutStateRequest, PutStateRequest__Output as _quorate_v1_PutStateRequest__Output } from './quorate/v1/PutStateRequest.ts';
import type { PutStateResponse as _quorate_v1_PutStateResponse, PutStateResponse__Output as _quorate_v1_PutStateResponse__Output } from './quorate/v1/PutStateResponse.ts';
import type { ReconfigurationStatusRequest as _quorate_v1_ReconfigurationStatusRequest, ReconfigurationStatusRequest__Output as _quorate_v1_ReconfigurationStatusRequest__Output } from './quorate/v1/ReconfigurationStatusRequest.ts';
import type { ReconfigurationStatusResponse as _quorate_v1_ReconfigurationStatusResponse, ReconfigurationStatusResponse__Output as _quorate_v1_ReconfigurationStatusResponse__Output } from './quorate/v1/ReconfigurationStatusResponse.ts';
import type { ReconfigureRequest as _quorate_v1_ReconfigureRequest, ReconfigureRequest__Output as _quorate_v1_ReconfigureRequest__Output } from './quorate/v1/ReconfigureRequest.ts';
import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from './quorate/v1/ResponseHeader.ts';
import type { SaveBackupRequest as _quorate_v1_SaveBackupRequest, SaveBackupRequest__Output as _quorate_v1_SaveBackupRequest__Output } from './quorate/v1/SaveBackupRequest.ts';
import type { SaveBackupResponse as _quorate_v1_SaveBackupResponse, SaveBackupResponse__Output as _quorate_v1_SaveBackupResponse__Output } from './quorate/v1/SaveBackupResponse.ts';
import type { SecurityFinding as _quorate_v1_SecurityFinding, SecurityFinding__Output as _quorate_v1_SecurityFinding__Output } from './quorate/v1/SecurityFinding.ts';
import type { StatusRequest as _quorate_v1_StatusRequest, StatusRequest__Output as _quorate_v1_StatusRequest__Output } from './quorate/v1/StatusRequest.ts';
import type { StatusResponse as _quorate_v1_StatusResponse, StatusResponse__Output as _quorate_v1_StatusResponse__Output } from './quorate/v1/StatusResponse.ts';
import type { StoredRegister as _quorate_v1_StoredRegister, StoredRegister__Output as _quorate_v1_StoredRegister__Output } from './quorate/v1/StoredRegister.ts';
import type { TargetMembers as _quorate_v1_TargetMembers, TargetMembers__Output as _quorate_v1_TargetMembers__Output } from './quorate/v1/TargetMembers.ts';
import type { TxnCompare as _quorate_v1_TxnCompare, TxnCompare__Output as _quorate_v1_TxnCompare__Output } from './quorate/v1/TxnCompare.ts';
import type { TxnOnceRequest as _quorate_v1_TxnOnceRequest, TxnOnceRequest__Output as _quorate_v1_TxnOnceRequest__Output } from './quorate/v1/TxnOnceRequest.ts';
import type { TxnOperation as _quorate_v1_TxnOperation, TxnOperation__Output as _quorate_v1_TxnOperation__Output } from './quorate/v1/TxnOperation.ts';
import type { TxnRequest as _quorate_v1_TxnRequest, TxnRequest__Output as _quorate_v1_TxnRequest__Output } from './quorate/v1/TxnRequest.ts';
import type { TxnResponse as _quorate_v1_TxnResponse, TxnResponse__Output as _quorate_v1_TxnResponse__Output } from './quorate/v1/TxnResponse.ts';
import type { TxnResult as _quorate_v1_TxnResult, TxnResult__Output as _quorate_v1_TxnResult__Output } from './quorate/v1/TxnResult.ts';
import type { TxnRetry as _quorate_v1_TxnRetry, TxnRetry__Output as _quorate_v1_TxnRetry__Output } from './quorate/v1/TxnRetry.ts';
import type { UpgradeRequest as _quorate_v1_UpgradeRequest, UpgradeRequest__Output as _quorate_v1_UpgradeRequest__Output } from './quorate/v1/UpgradeRequest.ts';
import type { WriteRequest as _quorate_v1_WriteRequest, WriteRequest__Output as _quorate_v1_WriteRequest__Output } from './quorate/v1/WriteRequest.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  quorate: {
    v1: {
      AbortRequest: MessageTypeDefinition<_quorate_v1_AbortRequest, _quorate_v1_AbortRequest__Output>
      AbortResponse: MessageTypeDefinition<_quorate_v1_AbortResponse, _quorate_v1_AbortResponse__Output>
      Absent: MessageTypeDefinition<_quorate_v1_Absent, _quorate_v1_Absent__Output>
      AlarmsRequest: MessageTypeDefinition<_quorate_v1_AlarmsRequest, _quorate_v1_AlarmsRequest__Output>
      AlarmsResponse: MessageTypeDefinition<_quorate_v1_AlarmsResponse, _quorate_v1_AlarmsResponse__Output>
      BackupBegin: MessageTypeDefinition<_quorate_v1_BackupBegin, _quorate_v1_BackupBegin__Output>
      BackupEnd: MessageTypeDefinition<_quorate_v1_BackupEnd, _quorate_v1_BackupEnd__Output>
      BackupEntry: MessageTypeDefinition<_quorate_v1_BackupEntry, _quorate_v1_BackupEntry__Output>
      BackupPart: MessageTypeDefinition<_quorate_v1_BackupPart, _quorate_v1_BackupPart__Output>
      BackupRequest: MessageTypeDefinition<_quorate_v1_BackupRequest, _quorate_v1_BackupRequest__Output>
      CertificateFacts: MessageTypeDefinition<_quorate_v1_CertificateFacts, _quorate_v1_CertificateFacts__Output>
      Change: MessageTypeDefinition<_quorate_v1_Change, _quorate_v1_Change__Output>
      ChangeOptions: MessageTypeDefinition<_quorate_v1_ChangeOptions, _quorate_v1_ChangeOptions__Output>
      ChangePreview: MessageTypeDefinition<_quorate_v1_ChangePreview, _quorate_v1_ChangePreview__Output>
      ChangeProgress: MessageTypeDefinition<_quorate_v1_ChangeProgress, _quorate_v1_ChangeProgress__Output>
      Cluster: SubtypeConstructor<typeof grpc.Client, _quorate_v1_ClusterClient> & { service: _quorate_v1_ClusterDefinition }
      Collection: MessageTypeDefinition<_quorate_v1_Collection, _quorate_v1_Collection__Output>
      CompareAndSetRequest: MessageTypeDefinition<_quorate_v1_CompareAndSetRequest, _quorate_v1_CompareAndSetRequest__Output>
      CompareAndSetResponse: MessageTypeDefinition<_quorate_v1_CompareAndSetResponse, _quorate_v1_CompareAndSetResponse__Output>
      DeletePrefixRequest: MessageTypeDefinition<_quorate_v1_DeletePrefixRequest, _quorate_v1_DeletePrefixRequest__Output>
      DeletePrefixResponse: MessageTypeDefinition<_quorate_v1_DeletePrefixResponse, _quorate_v1_DeletePrefixResponse__Output>
      DeleteRequest: MessageTypeDefinition<_quorate_v1_DeleteRequest, _quorate_v1_DeleteRequest__Output>
      DeleteResponse: MessageTypeDefinition<_quorate_v1_DeleteResponse, _quorate_v1_DeleteResponse__Output>
      DeleteStateRequest: MessageTypeDefinition<_quorate_v1_DeleteStateRequest, _quorate_v1_DeleteStateRequest__Output>
      DeleteStateResponse: MessageTypeDefinition<_quorate_v1_DeleteStateResponse, _quorate_v1_DeleteStateResponse__Output>
      ExamineRequest: MessageTypeDefinition<_quorate_v1_ExamineRequest, _quorate_v1_ExamineRequest__Output>
      ExamineResponse: MessageTypeDefinition<_quorate_v1_ExamineResponse, _quorate_v1_ExamineResponse__Output>
      ExecuteRequest: MessageTypeDefinition<_quorate_v1_ExecuteRequest, _quorate_v1_ExecuteRequest__Output>
      ExecuteResponse: MessageTypeDefinition<_quorate_v1_ExecuteResponse, _quorate_v1_ExecuteResponse__Output>
      ExpiringPutRequest: MessageTypeDefinition<_quorate_v1_ExpiringPutRequest, _quorate_v1_ExpiringPutRequest__Output>
      GetRequest: MessageTypeDefinition<_quorate_v1_GetRequest, _quorate_v1_GetRequest__Output>
      GetResponse: MessageTypeDefinition<_quorate_v1_GetResponse, _quorate_v1_GetResponse__Output>
      GetStateRequest: MessageTypeDefinition<_quorate_v1_GetStateRequest, _quorate_v1_GetStateRequest__Output>
      GetStateResponse: MessageTypeDefinition<_quorate_v1_GetStateResponse, _quorate_v1_GetStateResponse__Output>
      HealthProblem: MessageTypeDefinition<_quorate_v1_HealthProblem, _quorate_v1_HealthProblem__Output>
      HealthReport: MessageTypeDefinition<_quorate_v1_HealthReport, _quorate_v1_HealthReport__Output>
      HostFacts: MessageTypeDefinition<_quorate_v1_HostFacts, _quorate_v1_HostFacts__Output>
      ImportEntry: MessageTypeDefinition<_quorate_v1_ImportEntry, _quorate_v1_ImportEntry__Output>
      ImportRequest: MessageTypeDefinition<_quorate_v1_ImportRequest, _quorate_v1_ImportRequest__Output>
      ImportResponse: MessageTypeDefinition<_quorate_v1_ImportResponse, _quorate_v1_ImportResponse__Output>
      InspectRequest: MessageTypeDefinition<_quorate_v1_InspectRequest, _quorate_v1_InspectRequest__Output>
      InspectResponse: MessageTypeDefinition<_quorate_v1_InspectResponse, _quorate_v1_InspectResponse__Output>
      KV: SubtypeConstructor<typeof grpc.Client, _quorate_v1_KVClient> & { service: _quorate_v1_KVDefinition }
      LaneFacts: MessageTypeDefinition<_quorate_v1_LaneFacts, _quorate_v1_LaneFacts__Output>
      ListEntry: MessageTypeDefinition<_quorate_v1_ListEntry, _quorate_v1_ListEntry__Output>
      ListRequest: MessageTypeDefinition<_quorate_v1_ListRequest, _quorate_v1_ListRequest__Output>
      ListResponse: MessageTypeDefinition<_quorate_v1_ListResponse, _quorate_v1_ListResponse__Output>
      ListStatesRequest: MessageTypeDefinition<_quorate_v1_ListStatesRequest, _quorate_v1_ListStatesRequest__Output>
      ListStatesResponse: MessageTypeDefinition<_quorate_v1_ListStatesResponse, _quorate_v1_ListStatesResponse__Output>
      ListedState: MessageTypeDefinition<_quorate_v1_ListedState, _quorate_v1_ListedState__Output>
      Machine: SubtypeConstructor<typeof grpc.Client, _quorate_v1_MachineClient> & { service: _quorate_v1_MachineDefinition }
      Maintenance: SubtypeConstructor<typeof grpc.Client, _quorate_v1_MaintenanceClient> & { service: _quorate_v1_MaintenanceDefinition }
      Member: MessageTypeDefinition<_quorate_v1_Member, _quorate_v1_Member__Output>
      MemberAddRequest: MessageTypeDefinition<_quorate_v1_MemberAddRequest, _quorate_v1_MemberAddRequest__Output>
      MemberChangeRequest: MessageTypeDefinition<_quorate_v1_MemberChangeRequest, _quorate_v1_MemberChangeRequest__Output>
      MemberListRequest: MessageTypeDefinition<_quorate_v1_MemberListRequest, _quorate_v1_MemberListRequest__Output>
      MemberListResponse: MessageTypeDefinition<_quorate_v1_MemberListResponse, _quorate_v1_MemberListResponse__Output>
      MemberRemoveRequest: MessageTypeDefinition<_quorate_v1_MemberRemoveRequest, _quorate_v1_MemberRemoveRequest__Output>
      MemberReplaceRequest: MessageTypeDefinition<_quorate_v1_MemberReplaceRequest, _quorate_v1_MemberReplaceRequest__Output>
      MemberReplacement: MessageTypeDefinition<_quorate_v1_MemberReplacement, _quorate_v1_MemberReplacement__Output>
      MemberStanding: MessageTypeDefinition<_quorate_v1_MemberStanding, _quorate_v1_MemberStanding__Output>
      MemberWatchRequest: MessageTypeDefinition<_quorate_v1_MemberWatchRequest, _quorate_v1_MemberWatchRequest__Output>
      MemberWatchResponse: MessageTypeDefinition<_quorate_v1_MemberWatchResponse, _quorate_v1_MemberWatchResponse__Output>
      MemoryPart: MessageTypeDefinition<_quorate_v1_MemoryPart, _quorate_v1_MemoryPart__Output>
      MemoryPlan: MessageTypeDefinition<_quorate_v1_MemoryPlan, _quorate_v1_MemoryPlan__Output>
      PendingAlarm: MessageTypeDefinition<_quorate_v1_PendingAlarm, _quorate_v1_PendingAlarm__Output>
      PendingEffect: MessageTypeDefinition<_quorate_v1_PendingEffect, _quorate_v1_PendingEffect__Output>
      PendingMessage: MessageTypeDefinition<_quorate_v1_PendingMessage, _quorate_v1_PendingMessage__Output>
      PendingRequest: MessageTypeDefinition<_quorate_v1_PendingRequest, _quorate_v1_PendingRequest__Output>
      PendingResponse: MessageTypeDefinition<_quorate_v1_PendingResponse, _quorate_v1_PendingResponse__Output>
      PutRequest: MessageTypeDefinition<_quorate_v1_PutRequest, _quorate_v1_PutRequest__Output>
      PutResponse: MessageTypeDefinition<_quorate_v1_PutResponse, _quorate_v1_PutResponse__Output>
      PutStateRequest: MessageTypeDefinition<_quorate_v1_PutStateRequest, _quorate_v1_PutStateRequest__Output>
      PutStateResponse: MessageTypeDefinition<_quorate_v1_PutStateResponse, _quorate_v1_PutStateResponse__Output>
      ReconfigurationStatusRequest: MessageTypeDefinition<_quorate_v1_ReconfigurationStatusRequest, _quorate_v1_ReconfigurationStatusRequest__Output>
      ReconfigurationStatusResponse: MessageTypeDefinition<_quorate_v1_ReconfigurationStatusResponse, _quorate_v1_ReconfigurationStatusResponse__Output>
      ReconfigureRequest: MessageTypeDefinition<_quorate_v1_ReconfigureRequest, _quorate_v1_ReconfigureRequest__Output>
      ResponseHeader: MessageTypeDefinition<_quorate_v1_ResponseHeader, _quorate_v1_ResponseHeader__Output>
      SaveBackupRequest: MessageTypeDefinition<_quorate_v1_SaveBackupRequest, _quorate_v1_SaveBackupRequest__Output>
      SaveBackupResponse: MessageTypeDefinition<_quorate_v1_SaveBackupResponse, _quorate_v1_SaveBackupResponse__Output>
      SecurityFinding: MessageTypeDefinition<_quorate_v1_SecurityFinding, _quorate_v1_SecurityFinding__Output>
      StatusRequest: MessageTypeDefinition<_quorate_v1_StatusRequest, _quorate_v1_StatusRequest__Output>
      StatusResponse: MessageTypeDefinition<_quorate_v1_StatusResponse, _quorate_v1_StatusResponse__Output>
      StoredRegister: MessageTypeDefinition<_quorate_v1_StoredRegister, _quorate_v1_StoredRegister__Output>
      TargetMembers: MessageTypeDefinition<_quorate_v1_TargetMembers, _quorate_v1_TargetMembers__Output>
      TxnCompare: MessageTypeDefinition<_quorate_v1_TxnCompare, _quorate_v1_TxnCompare__Output>
      TxnOnceRequest: MessageTypeDefinition<_quorate_v1_TxnOnceRequest, _quorate_v1_TxnOnceRequest__Output>
      TxnOperation: MessageTypeDefinition<_quorate_v1_TxnOperation, _quorate_v1_TxnOperation__Output>
      TxnRequest: MessageTypeDefinition<_quorate_v1_TxnRequest, _quorate_v1_TxnRequest__Output>
      TxnResponse: MessageTypeDefinition<_quorate_v1_TxnResponse, _quorate_v1_TxnResponse__Output>
      TxnResult: MessageTypeDefinition<_quorate_v1_TxnResult, _quorate_v1_TxnResult__Output>
      TxnRetry: MessageTypeDefinition<_quorate_v1_TxnRetry, _quorate_v1_TxnRetry__Output>
      UpgradeRequest: MessageTypeDefinition<_quorate_v1_UpgradeRequest, _quorate_v1_UpgradeRequest__Output>
      WriteRequest: MessageTypeDefinition<_quorate_v1_WriteRequest, _quorate_v1_WriteRequest__Output>
    }
  }
}


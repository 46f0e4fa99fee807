import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { Absent as _quorate_v1_Absent, Absent__Output as _quorate_v1_Absent__Output } from './quorate/v1/Absent.ts';
import type { AlarmsRequest as _quorate_v1_AlarmsRequest, AlarmsRequest__Output as _quorate_v1_AlarmsRequest__Output } from './quorate/v1/AlarmsRequest.ts';
import type { AlarmsResponse as _quorate_v1_AlarmsResponse, AlarmsResponse__Output as _quorate_v1_AlarmsResponse__Output } from './quorate/v1/AlarmsResponse.ts';
import type { ClaimedEffect as _quorate_v1_ClaimedEffect, ClaimedEffect__Output as _quorate_v1_ClaimedEffect__Output } from './quorate/v1/ClaimedEffect.ts';
import type { CompareAndSetRequest as _quorate_v1_CompareAndSetRequest, CompareAndSetRequest__Output as _quorate_v1_CompareAndSetRequest__Output } from './quorate/v1/CompareAndSetRequest.ts';
import type { CompareAndSetResponse as _quorate_v1_CompareAndSetResponse, CompareAndSetResponse__Output as _quorate_v1_CompareAndSetResponse__Output } from './quorate/v1/CompareAndSetResponse.ts';
import type { DeletePrefixRequest as _quorate_v1_DeletePrefixRequest, DeletePrefixRequest__Output as _quorate_v1_DeletePrefixRequest__Output } from './quorate/v1/DeletePrefixRequest.ts';
import type { DeletePrefixResponse as _quorate_v1_DeletePrefixResponse, DeletePrefixResponse__Output as _quorate_v1_DeletePrefixResponse__Output } from './quorate/v1/DeletePrefixResponse.ts';
import type { DeleteRequest as _quorate_v1_DeleteRequest, DeleteRequest__Output as _quorate_v1_DeleteRequest__Output } from './quorate/v1/DeleteRequest.ts';
import type { DeleteResponse as _quorate_v1_DeleteResponse, DeleteResponse__Output as _quorate_v1_DeleteResponse__Output } from './quorate/v1/DeleteResponse.ts';
import type { DeleteStateRequest as _quorate_v1_DeleteStateRequest, DeleteStateRequest__Output as _quorate_v1_DeleteStateRequest__Output } from './quorate/v1/DeleteStateRequest.ts';
import type { DeleteStateResponse as _quorate_v1_DeleteStateResponse, DeleteStateResponse__Output as _quorate_v1_DeleteStateResponse__Output } from './quorate/v1/DeleteStateResponse.ts';
import type { EffectClient as _quorate_v1_EffectClient, EffectDefinition as _quorate_v1_EffectDefinition } from './quorate/v1/Effect.ts';
import type { EffectClaim as _quorate_v1_EffectClaim, EffectClaim__Output as _quorate_v1_EffectClaim__Output } from './quorate/v1/EffectClaim.ts';
import type { EffectCompleteRequest as _quorate_v1_EffectCompleteRequest, EffectCompleteRequest__Output as _quorate_v1_EffectCompleteRequest__Output } from './quorate/v1/EffectCompleteRequest.ts';
import type { EffectFailRequest as _quorate_v1_EffectFailRequest, EffectFailRequest__Output as _quorate_v1_EffectFailRequest__Output } from './quorate/v1/EffectFailRequest.ts';
import type { EffectPollRequest as _quorate_v1_EffectPollRequest, EffectPollRequest__Output as _quorate_v1_EffectPollRequest__Output } from './quorate/v1/EffectPollRequest.ts';
import type { EffectPollResponse as _quorate_v1_EffectPollResponse, EffectPollResponse__Output as _quorate_v1_EffectPollResponse__Output } from './quorate/v1/EffectPollResponse.ts';
import type { EffectResultResponse as _quorate_v1_EffectResultResponse, EffectResultResponse__Output as _quorate_v1_EffectResultResponse__Output } from './quorate/v1/EffectResultResponse.ts';
import type { ExecuteRequest as _quorate_v1_ExecuteRequest, ExecuteRequest__Output as _quorate_v1_ExecuteRequest__Output } from './quorate/v1/ExecuteRequest.ts';
import type { ExecuteResponse as _quorate_v1_ExecuteResponse, ExecuteResponse__Output as _quorate_v1_ExecuteResponse__Output } from './quorate/v1/ExecuteResponse.ts';
import type { ExpiringPutRequest as _quorate_v1_ExpiringPutRequest, ExpiringPutRequest__Output as _quorate_v1_ExpiringPutRequest__Output } from './quorate/v1/ExpiringPutRequest.ts';
import type { GetRequest as _quorate_v1_GetRequest, GetRequest__Output as _quorate_v1_GetRequest__Output } from './quorate/v1/GetRequest.ts';
import type { GetResponse as _quorate_v1_GetResponse, GetResponse__Output as _quorate_v1_GetResponse__Output } from './quorate/v1/GetResponse.ts';
import type { GetStateRequest as _quorate_v1_GetStateRequest, GetStateRequest__Output as _quorate_v1_GetStateRequest__Output } from './quorate/v1/GetStateRequest.ts';
import type { GetStateResponse as _quorate_v1_GetStateResponse, GetStateResponse__Output as _quorate_v1_GetStateResponse__Output } from './quorate/v1/GetStateResponse.ts';
import type { ImportEntry as _quorate_v1_ImportEntry, ImportEntry__Output as _quorate_v1_ImportEntry__Output } from './quorate/v1/ImportEntry.ts';
import type { ImportRequest as _quorate_v1_ImportRequest, ImportRequest__Output as _quorate_v1_ImportRequest__Output } from './quorate/v1/ImportRequest.ts';
import type { ImportResponse as _quorate_v1_ImportResponse, ImportResponse__Output as _quorate_v1_ImportResponse__Output } from './quorate/v1/ImportResponse.ts';
import type { KVClient as _quorate_v1_KVClient, KVDefinition as _quorate_v1_KVDefinition } from './quorate/v1/KV.ts';
import type { ListEntry as _quorate_v1_ListEntry, ListEntry__Output as _quorate_v1_ListEntry__Output } from './quorate/v1/ListEntry.ts';
import type { ListRequest as _quorate_v1_ListRequest, ListRequest__Output as _quorate_v1_ListRequest__Output } from './quorate/v1/ListRequest.ts';
import type { ListResponse as _quorate_v1_ListResponse, ListResponse__Output as _quorate_v1_ListResponse__Output } from './quorate/v1/ListResponse.ts';
import type { ListStatesRequest as _quorate_v1_ListStatesRequest, ListStatesRequest__Output as _quorate_v1_ListStatesRequest__Output } from './quorate/v1/ListStatesRequest.ts';
import type { ListStatesResponse as _quorate_v1_ListStatesResponse, ListStatesResponse__Output as _quorate_v1_ListStatesResponse__Output } from './quorate/v1/ListStatesResponse.ts';
import type { ListedState as _quorate_v1_ListedState, ListedState__Output as _quorate_v1_ListedState__Output } from './quorate/v1/ListedState.ts';
import type { MachineClient as _quorate_v1_MachineClient, MachineDefinition as _quorate_v1_MachineDefinition } from './quorate/v1/Machine.ts';
import type { PendingAlarm as _quorate_v1_PendingAlarm, PendingAlarm__Output as _quorate_v1_PendingAlarm__Output } from './quorate/v1/PendingAlarm.ts';
import type { PendingEffect as _quorate_v1_PendingEffect, PendingEffect__Output as _quorate_v1_PendingEffect__Output } from './quorate/v1/PendingEffect.ts';
import type { PendingMessage as _quorate_v1_PendingMessage, PendingMessage__Output as _quorate_v1_PendingMessage__Output } from './quorate/v1/PendingMessage.ts';
import type { PendingRequest as _quorate_v1_PendingRequest, PendingRequest__Output as _quorate_v1_PendingRequest__Output } from './quorate/v1/PendingRequest.ts';
import type { PendingResponse as _quorate_v1_PendingResponse, PendingResponse__Output as _quorate_v1_PendingResponse__Output } from './quorate/v1/PendingResponse.ts';
import type { PutRequest as _quorate_v1_PutRequest, PutRequest__Output as _quorate_v1_PutRequest__Output } from './quorate/v1/PutRequest.ts';
import type { PutResponse as _quorate_v1_PutResponse, PutResponse__Output as _quorate_v1_PutResponse__Output } from './quorate/v1/PutResponse.ts';
import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from './quorate/v1/ResponseHeader.ts';
import type { SessionClient as _quorate_v1_SessionClient, SessionDefinition as _quorate_v1_SessionDefinition } from './quorate/v1/Session.ts';
import type { SessionError as _quorate_v1_SessionError, SessionError__Output as _quorate_v1_SessionError__Output } from './quorate/v1/SessionError.ts';
import type { SessionRequest as _quorate_v1_SessionRequest, SessionRequest__Output as _quorate_v1_SessionRequest__Output } from './quorate/v1/SessionRequest.ts';
import type { SessionRequests as _quorate_v1_SessionRequests, SessionRequests__Output as _quorate_v1_SessionRequests__Output } from './quorate/v1/SessionRequests.ts';
import type { SessionResponse as _quorate_v1_SessionResponse, SessionResponse__Output as _quorate_v1_SessionResponse__Output } from './quorate/v1/SessionResponse.ts';
import type { SessionResponses as _quorate_v1_SessionResponses, SessionResponses__Output as _quorate_v1_SessionResponses__Output } from './quorate/v1/SessionResponses.ts';
import type { TxnCompare as _quorate_v1_TxnCompare, TxnCompare__Output as _quorate_v1_TxnCompare__Output } from './quorate/v1/TxnCompare.ts';
import type { TxnOnceRequest as _quorate_v1_TxnOnceRequest, TxnOnceRequest__Output as _quorate_v1_TxnOnceRequest__Output } from './quorate/v1/TxnOnceRequest.ts';
import type { TxnOperation as _quorate_v1_TxnOperation, TxnOperation__Output as _quorate_v1_TxnOperation__Output } from './quorate/v1/TxnOperation.ts';
import type { TxnRequest as _quorate_v1_TxnRequest, TxnRequest__Output as _quorate_v1_TxnRequest__Output } from './quorate/v1/TxnRequest.ts';
import type { TxnResponse as _quorate_v1_TxnResponse, TxnResponse__Output as _quorate_v1_TxnResponse__Output } from './quorate/v1/TxnResponse.ts';
import type { TxnResult as _quorate_v1_TxnResult, TxnResult__Output as _quorate_v1_TxnResult__Output } from './quorate/v1/TxnResult.ts';
import type { TxnRetry as _quorate_v1_TxnRetry, TxnRetry__Output as _quorate_v1_TxnRetry__Output } from './quorate/v1/TxnRetry.ts';
import type { WriteRequest as _quorate_v1_WriteRequest, WriteRequest__Output as _quorate_v1_WriteRequest__Output } from './quorate/v1/WriteRequest.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  quorate: {
    v1: {
      Absent: MessageTypeDefinition<_quorate_v1_Absent, _quorate_v1_Absent__Output>
      AlarmsRequest: MessageTypeDefinition<_quorate_v1_AlarmsRequest, _quorate_v1_AlarmsRequest__Output>
      AlarmsResponse: MessageTypeDefinition<_quorate_v1_AlarmsResponse, _quorate_v1_AlarmsResponse__Output>
      ClaimedEffect: MessageTypeDefinition<_quorate_v1_ClaimedEffect, _quorate_v1_ClaimedEffect__Output>
      CompareAndSetRequest: MessageTypeDefinition<_quorate_v1_CompareAndSetRequest, _quorate_v1_CompareAndSetRequest__Output>
      CompareAndSetResponse: MessageTypeDefinition<_quorate_v1_CompareAndSetResponse, _quorate_v1_CompareAndSetResponse__Output>
      DeletePrefixRequest: MessageTypeDefinition<_quorate_v1_DeletePrefixRequest, _quorate_v1_DeletePrefixRequest__Output>
      DeletePrefixResponse: MessageTypeDefinition<_quorate_v1_DeletePrefixResponse, _quorate_v1_DeletePrefixResponse__Output>
      DeleteRequest: MessageTypeDefinition<_quorate_v1_DeleteRequest, _quorate_v1_DeleteRequest__Output>
      DeleteResponse: MessageTypeDefinition<_quorate_v1_DeleteResponse, _quorate_v1_DeleteResponse__Output>
      DeleteStateRequest: MessageTypeDefinition<_quorate_v1_DeleteStateRequest, _quorate_v1_DeleteStateRequest__Output>
      DeleteStateResponse: MessageTypeDefinition<_quorate_v1_DeleteStateResponse, _quorate_v1_DeleteStateResponse__Output>
      Effect: SubtypeConstructor<typeof grpc.Client, _quorate_v1_EffectClient> & { service: _quorate_v1_EffectDefinition }
      EffectClaim: MessageTypeDefinition<_quorate_v1_EffectClaim, _quorate_v1_EffectClaim__Output>
      EffectCompleteRequest: MessageTypeDefinition<_quorate_v1_EffectCompleteRequest, _quorate_v1_EffectCompleteRequest__Output>
      EffectFailRequest: MessageTypeDefinition<_quorate_v1_EffectFailRequest, _quorate_v1_EffectFailRequest__Output>
      EffectPollRequest: MessageTypeDefinition<_quorate_v1_EffectPollRequest, _quorate_v1_EffectPollRequest__Output>
      EffectPollResponse: MessageTypeDefinition<_quorate_v1_EffectPollResponse, _quorate_v1_EffectPollResponse__Output>
      EffectResultResponse: MessageTypeDefinition<_quorate_v1_EffectResultResponse, _quorate_v1_EffectResultResponse__Output>
      ExecuteRequest: MessageTypeDefinition<_quorate_v1_ExecuteRequest, _quorate_v1_ExecuteRequest__Output>
      ExecuteResponse: MessageTypeDefinition<_quorate_v1_ExecuteResponse, _quorate_v1_ExecuteResponse__Output>
      ExpiringPutRequest: MessageTypeDefinition<_quorate_v1_ExpiringPutRequest, _quorate_v1_ExpiringPutRequest__Output>
      GetRequest: MessageTypeDefinition<_quorate_v1_GetRequest, _quorate_v1_GetRequest__Output>
      GetResponse: MessageTypeDefinition<_quorate_v1_GetResponse, _quorate_v1_GetResponse__Output>
      GetStateRequest: MessageTypeDefinition<_quorate_v1_GetStateRequest, _quorate_v1_GetStateRequest__Output>
      GetStateResponse: MessageTypeDefinition<_quorate_v1_GetStateResponse, _quorate_v1_GetStateResponse__Output>
      ImportEntry: MessageTypeDefinition<_quorate_v1_ImportEntry, _quorate_v1_ImportEntry__Output>
      ImportRequest: MessageTypeDefinition<_quorate_v1_ImportRequest, _quorate_v1_ImportRequest__Output>
      ImportResponse: MessageTypeDefinition<_quorate_v1_ImportResponse, _quorate_v1_ImportResponse__Output>
      KV: SubtypeConstructor<typeof grpc.Client, _quorate_v1_KVClient> & { service: _quorate_v1_KVDefinition }
      ListEntry: MessageTypeDefinition<_quorate_v1_ListEntry, _quorate_v1_ListEntry__Output>
      ListRequest: MessageTypeDefinition<_quorate_v1_ListRequest, _quorate_v1_ListRequest__Output>
      ListResponse: MessageTypeDefinition<_quorate_v1_ListResponse, _quorate_v1_ListResponse__Output>
      ListStatesRequest: MessageTypeDefinition<_quorate_v1_ListStatesRequest, _quorate_v1_ListStatesRequest__Output>
      ListStatesResponse: MessageTypeDefinition<_quorate_v1_ListStatesResponse, _quorate_v1_ListStatesResponse__Output>
      ListedState: MessageTypeDefinition<_quorate_v1_ListedState, _quorate_v1_ListedState__Output>
      Machine: SubtypeConstructor<typeof grpc.Client, _quorate_v1_MachineClient> & { service: _quorate_v1_MachineDefinition }
      PendingAlarm: MessageTypeDefinition<_quorate_v1_PendingAlarm, _quorate_v1_PendingAlarm__Output>
      PendingEffect: MessageTypeDefinition<_quorate_v1_PendingEffect, _quorate_v1_PendingEffect__Output>
      PendingMessage: MessageTypeDefinition<_quorate_v1_PendingMessage, _quorate_v1_PendingMessage__Output>
      PendingRequest: MessageTypeDefinition<_quorate_v1_PendingRequest, _quorate_v1_PendingRequest__Output>
      PendingResponse: MessageTypeDefinition<_quorate_v1_PendingResponse, _quorate_v1_PendingResponse__Output>
      PutRequest: MessageTypeDefinition<_quorate_v1_PutRequest, _quorate_v1_PutRequest__Output>
      PutResponse: MessageTypeDefinition<_quorate_v1_PutResponse, _quorate_v1_PutResponse__Output>
      ResponseHeader: MessageTypeDefinition<_quorate_v1_ResponseHeader, _quorate_v1_ResponseHeader__Output>
      Session: SubtypeConstructor<typeof grpc.Client, _quorate_v1_SessionClient> & { service: _quorate_v1_SessionDefinition }
      SessionError: MessageTypeDefinition<_quorate_v1_SessionError, _quorate_v1_SessionError__Output>
      SessionRequest: MessageTypeDefinition<_quorate_v1_SessionRequest, _quorate_v1_SessionRequest__Output>
      SessionRequests: MessageTypeDefinition<_quorate_v1_SessionRequests, _quorate_v1_SessionRequests__Output>
      SessionResponse: MessageTypeDefinition<_quorate_v1_SessionResponse, _quorate_v1_SessionResponse__Output>
      SessionResponses: MessageTypeDefinition<_quorate_v1_SessionResponses, _quorate_v1_SessionResponses__Output>
      TxnCompare: MessageTypeDefinition<_quorate_v1_TxnCompare, _quorate_v1_TxnCompare__Output>
      TxnOnceRequest: MessageTypeDefinition<_quorate_v1_TxnOnceRequest, _quorate_v1_TxnOnceRequest__Output>
      TxnOperation: MessageTypeDefinition<_quorate_v1_TxnOperation, _quorate_v1_TxnOperation__Output>
      TxnRequest: MessageTypeDefinition<_quorate_v1_TxnRequest, _quorate_v1_TxnRequest__Output>
      TxnResponse: MessageTypeDefinition<_quorate_v1_TxnResponse, _quorate_v1_TxnResponse__Output>
      TxnResult: MessageTypeDefinition<_quorate_v1_TxnResult, _quorate_v1_TxnResult__Output>
      TxnRetry: MessageTypeDefinition<_quorate_v1_TxnRetry, _quorate_v1_TxnRetry__Output>
      WriteRequest: MessageTypeDefinition<_quorate_v1_WriteRequest, _quorate_v1_WriteRequest__Output>
    }
  }
}


// Original file: quorate/v1/session.proto

import type { GetRequest as _quorate_v1_GetRequest, GetRequest__Output as _quorate_v1_GetRequest__Output } from '../../quorate/v1/GetRequest.ts';
import type { PutRequest as _quorate_v1_PutRequest, PutRequest__Output as _quorate_v1_PutRequest__Output } from '../../quorate/v1/PutRequest.ts';
import type { DeleteRequest as _quorate_v1_DeleteRequest, DeleteRequest__Output as _quorate_v1_DeleteRequest__Output } from '../../quorate/v1/DeleteRequest.ts';
import type { CompareAndSetRequest as _quorate_v1_CompareAndSetRequest, CompareAndSetRequest__Output as _quorate_v1_CompareAndSetRequest__Output } from '../../quorate/v1/CompareAndSetRequest.ts';
import type { ExecuteRequest as _quorate_v1_ExecuteRequest, ExecuteRequest__Output as _quorate_v1_ExecuteRequest__Output } from '../../quorate/v1/ExecuteRequest.ts';
import type { GetStateRequest as _quorate_v1_GetStateRequest, GetStateRequest__Output as _quorate_v1_GetStateRequest__Output } from '../../quorate/v1/GetStateRequest.ts';
import type { DeleteStateRequest as _quorate_v1_DeleteStateRequest, DeleteStateRequest__Output as _quorate_v1_DeleteStateRequest__Output } from '../../quorate/v1/DeleteStateRequest.ts';
import type { ListRequest as _quorate_v1_ListRequest, ListRequest__Output as _quorate_v1_ListRequest__Output } from '../../quorate/v1/ListRequest.ts';
import type { ListStatesRequest as _quorate_v1_ListStatesRequest, ListStatesRequest__Output as _quorate_v1_ListStatesRequest__Output } from '../../quorate/v1/ListStatesRequest.ts';
import type { TxnRequest as _quorate_v1_TxnRequest, TxnRequest__Output as _quorate_v1_TxnRequest__Output } from '../../quorate/v1/TxnRequest.ts';
import type { TxnOnceRequest as _quorate_v1_TxnOnceRequest, TxnOnceRequest__Output as _quorate_v1_TxnOnceRequest__Output } from '../../quorate/v1/TxnOnceRequest.ts';
import type { WriteRequest as _quorate_v1_WriteRequest, WriteRequest__Output as _quorate_v1_WriteRequest__Output } from '../../quorate/v1/WriteRequest.ts';
import type { EffectCompleteRequest as _quorate_v1_EffectCompleteRequest, EffectCompleteRequest__Output as _quorate_v1_EffectCompleteRequest__Output } from '../../quorate/v1/EffectCompleteRequest.ts';
import type { EffectPollRequest as _quorate_v1_EffectPollRequest, EffectPollRequest__Output as _quorate_v1_EffectPollRequest__Output } from '../../quorate/v1/EffectPollRequest.ts';
import type { Long } from '@grpc/proto-loader';

export interface SessionRequest {
  'id'?: (number | string | Long);
  'timeoutMs'?: (number);
  'get'?: (_quorate_v1_GetRequest | null);
  'put'?: (_quorate_v1_PutRequest | null);
  'delete'?: (_quorate_v1_DeleteRequest | null);
  'compareAndSet'?: (_quorate_v1_CompareAndSetRequest | null);
  'execute'?: (_quorate_v1_ExecuteRequest | null);
  'readState'?: (_quorate_v1_GetStateRequest | null);
  'deleteState'?: (_quorate_v1_DeleteStateRequest | null);
  'list'?: (_quorate_v1_ListRequest | null);
  'listStates'?: (_quorate_v1_ListStatesRequest | null);
  'txn'?: (_quorate_v1_TxnRequest | null);
  'traceparent'?: (string);
  'tracestate'?: (string);
  'txnOnce'?: (_quorate_v1_TxnOnceRequest | null);
  'write'?: (_quorate_v1_WriteRequest | null);
  'completeEffect'?: (_quorate_v1_EffectCompleteRequest | null);
  'pollEffects'?: (_quorate_v1_EffectPollRequest | null);
  'operation'?: "get"|"put"|"delete"|"compareAndSet"|"execute"|"readState"|"deleteState"|"list"|"listStates"|"txn"|"txnOnce"|"write"|"completeEffect"|"pollEffects";
}

export interface SessionRequest__Output {
  'id': (string);
  'timeoutMs': (number);
  'get'?: (_quorate_v1_GetRequest__Output | null);
  'put'?: (_quorate_v1_PutRequest__Output | null);
  'delete'?: (_quorate_v1_DeleteRequest__Output | null);
  'compareAndSet'?: (_quorate_v1_CompareAndSetRequest__Output | null);
  'execute'?: (_quorate_v1_ExecuteRequest__Output | null);
  'readState'?: (_quorate_v1_GetStateRequest__Output | null);
  'deleteState'?: (_quorate_v1_DeleteStateRequest__Output | null);
  'list'?: (_quorate_v1_ListRequest__Output | null);
  'listStates'?: (_quorate_v1_ListStatesRequest__Output | null);
  'txn'?: (_quorate_v1_TxnRequest__Output | null);
  'traceparent': (string);
  'tracestate': (string);
  'txnOnce'?: (_quorate_v1_TxnOnceRequest__Output | null);
  'write'?: (_quorate_v1_WriteRequest__Output | null);
  'completeEffect'?: (_quorate_v1_EffectCompleteRequest__Output | null);
  'pollEffects'?: (_quorate_v1_EffectPollRequest__Output | null);
  'operation'?: "get"|"put"|"delete"|"compareAndSet"|"execute"|"readState"|"deleteState"|"list"|"listStates"|"txn"|"txnOnce"|"write"|"completeEffect"|"pollEffects";
}

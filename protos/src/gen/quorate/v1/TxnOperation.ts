// Original file: quorate/v1/kv.proto

import type { GetRequest as _quorate_v1_GetRequest, GetRequest__Output as _quorate_v1_GetRequest__Output } from '../../quorate/v1/GetRequest.ts';
import type { PutRequest as _quorate_v1_PutRequest, PutRequest__Output as _quorate_v1_PutRequest__Output } from '../../quorate/v1/PutRequest.ts';
import type { DeleteRequest as _quorate_v1_DeleteRequest, DeleteRequest__Output as _quorate_v1_DeleteRequest__Output } from '../../quorate/v1/DeleteRequest.ts';
import type { ExecuteRequest as _quorate_v1_ExecuteRequest, ExecuteRequest__Output as _quorate_v1_ExecuteRequest__Output } from '../../quorate/v1/ExecuteRequest.ts';
import type { GetStateRequest as _quorate_v1_GetStateRequest, GetStateRequest__Output as _quorate_v1_GetStateRequest__Output } from '../../quorate/v1/GetStateRequest.ts';
import type { DeleteStateRequest as _quorate_v1_DeleteStateRequest, DeleteStateRequest__Output as _quorate_v1_DeleteStateRequest__Output } from '../../quorate/v1/DeleteStateRequest.ts';
import type { ExpiringPutRequest as _quorate_v1_ExpiringPutRequest, ExpiringPutRequest__Output as _quorate_v1_ExpiringPutRequest__Output } from '../../quorate/v1/ExpiringPutRequest.ts';

export interface TxnOperation {
  'get'?: (_quorate_v1_GetRequest | null);
  'put'?: (_quorate_v1_PutRequest | null);
  'delete'?: (_quorate_v1_DeleteRequest | null);
  'execute'?: (_quorate_v1_ExecuteRequest | null);
  'readState'?: (_quorate_v1_GetStateRequest | null);
  'deleteState'?: (_quorate_v1_DeleteStateRequest | null);
  'expiringPut'?: (_quorate_v1_ExpiringPutRequest | null);
  'operation'?: "get"|"put"|"delete"|"execute"|"readState"|"deleteState"|"expiringPut";
}

export interface TxnOperation__Output {
  'get'?: (_quorate_v1_GetRequest__Output | null);
  'put'?: (_quorate_v1_PutRequest__Output | null);
  'delete'?: (_quorate_v1_DeleteRequest__Output | null);
  'execute'?: (_quorate_v1_ExecuteRequest__Output | null);
  'readState'?: (_quorate_v1_GetStateRequest__Output | null);
  'deleteState'?: (_quorate_v1_DeleteStateRequest__Output | null);
  'expiringPut'?: (_quorate_v1_ExpiringPutRequest__Output | null);
  'operation'?: "get"|"put"|"delete"|"execute"|"readState"|"deleteState"|"expiringPut";
}

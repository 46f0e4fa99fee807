// Original file: quorate/v1/kv.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { CompareAndSetRequest as _quorate_v1_CompareAndSetRequest, CompareAndSetRequest__Output as _quorate_v1_CompareAndSetRequest__Output } from '../../quorate/v1/CompareAndSetRequest.ts';
import type { CompareAndSetResponse as _quorate_v1_CompareAndSetResponse, CompareAndSetResponse__Output as _quorate_v1_CompareAndSetResponse__Output } from '../../quorate/v1/CompareAndSetResponse.ts';
import type { DeletePrefixRequest as _quorate_v1_DeletePrefixRequest, DeletePrefixRequest__Output as _quorate_v1_DeletePrefixRequest__Output } from '../../quorate/v1/DeletePrefixRequest.ts';
import type { DeletePrefixResponse as _quorate_v1_DeletePrefixResponse, DeletePrefixResponse__Output as _quorate_v1_DeletePrefixResponse__Output } from '../../quorate/v1/DeletePrefixResponse.ts';
import type { DeleteRequest as _quorate_v1_DeleteRequest, DeleteRequest__Output as _quorate_v1_DeleteRequest__Output } from '../../quorate/v1/DeleteRequest.ts';
import type { DeleteResponse as _quorate_v1_DeleteResponse, DeleteResponse__Output as _quorate_v1_DeleteResponse__Output } from '../../quorate/v1/DeleteResponse.ts';
import type { GetRequest as _quorate_v1_GetRequest, GetRequest__Output as _quorate_v1_GetRequest__Output } from '../../quorate/v1/GetRequest.ts';
import type { GetResponse as _quorate_v1_GetResponse, GetResponse__Output as _quorate_v1_GetResponse__Output } from '../../quorate/v1/GetResponse.ts';
import type { ImportRequest as _quorate_v1_ImportRequest, ImportRequest__Output as _quorate_v1_ImportRequest__Output } from '../../quorate/v1/ImportRequest.ts';
import type { ImportResponse as _quorate_v1_ImportResponse, ImportResponse__Output as _quorate_v1_ImportResponse__Output } from '../../quorate/v1/ImportResponse.ts';
import type { ListRequest as _quorate_v1_ListRequest, ListRequest__Output as _quorate_v1_ListRequest__Output } from '../../quorate/v1/ListRequest.ts';
import type { ListResponse as _quorate_v1_ListResponse, ListResponse__Output as _quorate_v1_ListResponse__Output } from '../../quorate/v1/ListResponse.ts';
import type { PutRequest as _quorate_v1_PutRequest, PutRequest__Output as _quorate_v1_PutRequest__Output } from '../../quorate/v1/PutRequest.ts';
import type { PutResponse as _quorate_v1_PutResponse, PutResponse__Output as _quorate_v1_PutResponse__Output } from '../../quorate/v1/PutResponse.ts';
import type { TxnOnceRequest as _quorate_v1_TxnOnceRequest, TxnOnceRequest__Output as _quorate_v1_TxnOnceRequest__Output } from '../../quorate/v1/TxnOnceRequest.ts';
import type { TxnRequest as _quorate_v1_TxnRequest, TxnRequest__Output as _quorate_v1_TxnRequest__Output } from '../../quorate/v1/TxnRequest.ts';
import type { TxnResponse as _quorate_v1_TxnResponse, TxnResponse__Output as _quorate_v1_TxnResponse__Output } from '../../quorate/v1/TxnResponse.ts';
import type { WriteRequest as _quorate_v1_WriteRequest, WriteRequest__Output as _quorate_v1_WriteRequest__Output } from '../../quorate/v1/WriteRequest.ts';

export interface KVClient extends grpc.Client {
  CompareAndSet(argument: _quorate_v1_CompareAndSetRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_CompareAndSetResponse__Output>): grpc.ClientUnaryCall;
  CompareAndSet(argument: _quorate_v1_CompareAndSetRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_CompareAndSetResponse__Output>): grpc.ClientUnaryCall;
  CompareAndSet(argument: _quorate_v1_CompareAndSetRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_CompareAndSetResponse__Output>): grpc.ClientUnaryCall;
  CompareAndSet(argument: _quorate_v1_CompareAndSetRequest, callback: grpc.requestCallback<_quorate_v1_CompareAndSetResponse__Output>): grpc.ClientUnaryCall;
  compareAndSet(argument: _quorate_v1_CompareAndSetRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_CompareAndSetResponse__Output>): grpc.ClientUnaryCall;
  compareAndSet(argument: _quorate_v1_CompareAndSetRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_CompareAndSetResponse__Output>): grpc.ClientUnaryCall;
  compareAndSet(argument: _quorate_v1_CompareAndSetRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_CompareAndSetResponse__Output>): grpc.ClientUnaryCall;
  compareAndSet(argument: _quorate_v1_CompareAndSetRequest, callback: grpc.requestCallback<_quorate_v1_CompareAndSetResponse__Output>): grpc.ClientUnaryCall;
  
  Delete(argument: _quorate_v1_DeleteRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeleteResponse__Output>): grpc.ClientUnaryCall;
  Delete(argument: _quorate_v1_DeleteRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_DeleteResponse__Output>): grpc.ClientUnaryCall;
  Delete(argument: _quorate_v1_DeleteRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeleteResponse__Output>): grpc.ClientUnaryCall;
  Delete(argument: _quorate_v1_DeleteRequest, callback: grpc.requestCallback<_quorate_v1_DeleteResponse__Output>): grpc.ClientUnaryCall;
  delete(argument: _quorate_v1_DeleteRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeleteResponse__Output>): grpc.ClientUnaryCall;
  delete(argument: _quorate_v1_DeleteRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_DeleteResponse__Output>): grpc.ClientUnaryCall;
  delete(argument: _quorate_v1_DeleteRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeleteResponse__Output>): grpc.ClientUnaryCall;
  delete(argument: _quorate_v1_DeleteRequest, callback: grpc.requestCallback<_quorate_v1_DeleteResponse__Output>): grpc.ClientUnaryCall;
  
  DeletePrefix(argument: _quorate_v1_DeletePrefixRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeletePrefixResponse__Output>): grpc.ClientUnaryCall;
  DeletePrefix(argument: _quorate_v1_DeletePrefixRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_DeletePrefixResponse__Output>): grpc.ClientUnaryCall;
  DeletePrefix(argument: _quorate_v1_DeletePrefixRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeletePrefixResponse__Output>): grpc.ClientUnaryCall;
  DeletePrefix(argument: _quorate_v1_DeletePrefixRequest, callback: grpc.requestCallback<_quorate_v1_DeletePrefixResponse__Output>): grpc.ClientUnaryCall;
  deletePrefix(argument: _quorate_v1_DeletePrefixRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeletePrefixResponse__Output>): grpc.ClientUnaryCall;
  deletePrefix(argument: _quorate_v1_DeletePrefixRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_DeletePrefixResponse__Output>): grpc.ClientUnaryCall;
  deletePrefix(argument: _quorate_v1_DeletePrefixRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeletePrefixResponse__Output>): grpc.ClientUnaryCall;
  deletePrefix(argument: _quorate_v1_DeletePrefixRequest, callback: grpc.requestCallback<_quorate_v1_DeletePrefixResponse__Output>): grpc.ClientUnaryCall;
  
  Get(argument: _quorate_v1_GetRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_GetResponse__Output>): grpc.ClientUnaryCall;
  Get(argument: _quorate_v1_GetRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_GetResponse__Output>): grpc.ClientUnaryCall;
  Get(argument: _quorate_v1_GetRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_GetResponse__Output>): grpc.ClientUnaryCall;
  Get(argument: _quorate_v1_GetRequest, callback: grpc.requestCallback<_quorate_v1_GetResponse__Output>): grpc.ClientUnaryCall;
  get(argument: _quorate_v1_GetRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_GetResponse__Output>): grpc.ClientUnaryCall;
  get(argument: _quorate_v1_GetRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_GetResponse__Output>): grpc.ClientUnaryCall;
  get(argument: _quorate_v1_GetRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_GetResponse__Output>): grpc.ClientUnaryCall;
  get(argument: _quorate_v1_GetRequest, callback: grpc.requestCallback<_quorate_v1_GetResponse__Output>): grpc.ClientUnaryCall;
  
  Import(argument: _quorate_v1_ImportRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ImportResponse__Output>): grpc.ClientUnaryCall;
  Import(argument: _quorate_v1_ImportRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_ImportResponse__Output>): grpc.ClientUnaryCall;
  Import(argument: _quorate_v1_ImportRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ImportResponse__Output>): grpc.ClientUnaryCall;
  Import(argument: _quorate_v1_ImportRequest, callback: grpc.requestCallback<_quorate_v1_ImportResponse__Output>): grpc.ClientUnaryCall;
  import(argument: _quorate_v1_ImportRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ImportResponse__Output>): grpc.ClientUnaryCall;
  import(argument: _quorate_v1_ImportRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_ImportResponse__Output>): grpc.ClientUnaryCall;
  import(argument: _quorate_v1_ImportRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ImportResponse__Output>): grpc.ClientUnaryCall;
  import(argument: _quorate_v1_ImportRequest, callback: grpc.requestCallback<_quorate_v1_ImportResponse__Output>): grpc.ClientUnaryCall;
  
  List(argument: _quorate_v1_ListRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ListResponse__Output>): grpc.ClientUnaryCall;
  List(argument: _quorate_v1_ListRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_ListResponse__Output>): grpc.ClientUnaryCall;
  List(argument: _quorate_v1_ListRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ListResponse__Output>): grpc.ClientUnaryCall;
  List(argument: _quorate_v1_ListRequest, callback: grpc.requestCallback<_quorate_v1_ListResponse__Output>): grpc.ClientUnaryCall;
  list(argument: _quorate_v1_ListRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ListResponse__Output>): grpc.ClientUnaryCall;
  list(argument: _quorate_v1_ListRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_ListResponse__Output>): grpc.ClientUnaryCall;
  list(argument: _quorate_v1_ListRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ListResponse__Output>): grpc.ClientUnaryCall;
  list(argument: _quorate_v1_ListRequest, callback: grpc.requestCallback<_quorate_v1_ListResponse__Output>): grpc.ClientUnaryCall;
  
  Put(argument: _quorate_v1_PutRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  Put(argument: _quorate_v1_PutRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  Put(argument: _quorate_v1_PutRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  Put(argument: _quorate_v1_PutRequest, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  put(argument: _quorate_v1_PutRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  put(argument: _quorate_v1_PutRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  put(argument: _quorate_v1_PutRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  put(argument: _quorate_v1_PutRequest, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  
  Txn(argument: _quorate_v1_TxnRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_TxnResponse__Output>): grpc.ClientUnaryCall;
  Txn(argument: _quorate_v1_TxnRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_TxnResponse__Output>): grpc.ClientUnaryCall;
  Txn(argument: _quorate_v1_TxnRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_TxnResponse__Output>): grpc.ClientUnaryCall;
  Txn(argument: _quorate_v1_TxnRequest, callback: grpc.requestCallback<_quorate_v1_TxnResponse__Output>): grpc.ClientUnaryCall;
  txn(argument: _quorate_v1_TxnRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_TxnResponse__Output>): grpc.ClientUnaryCall;
  txn(argument: _quorate_v1_TxnRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_TxnResponse__Output>): grpc.ClientUnaryCall;
  txn(argument: _quorate_v1_TxnRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_TxnResponse__Output>): grpc.ClientUnaryCall;
  txn(argument: _quorate_v1_TxnRequest, callback: grpc.requestCallback<_quorate_v1_TxnResponse__Output>): grpc.ClientUnaryCall;
  
  TxnOnce(argument: _quorate_v1_TxnOnceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_TxnResponse__Output>): grpc.ClientUnaryCall;
  TxnOnce(argument: _quorate_v1_TxnOnceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_TxnResponse__Output>): grpc.ClientUnaryCall;
  TxnOnce(argument: _quorate_v1_TxnOnceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_TxnResponse__Output>): grpc.ClientUnaryCall;
  TxnOnce(argument: _quorate_v1_TxnOnceRequest, callback: grpc.requestCallback<_quorate_v1_TxnResponse__Output>): grpc.ClientUnaryCall;
  txnOnce(argument: _quorate_v1_TxnOnceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_TxnResponse__Output>): grpc.ClientUnaryCall;
  txnOnce(argument: _quorate_v1_TxnOnceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_TxnResponse__Output>): grpc.ClientUnaryCall;
  txnOnce(argument: _quorate_v1_TxnOnceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_TxnResponse__Output>): grpc.ClientUnaryCall;
  txnOnce(argument: _quorate_v1_TxnOnceRequest, callback: grpc.requestCallback<_quorate_v1_TxnResponse__Output>): grpc.ClientUnaryCall;
  
  Write(argument: _quorate_v1_WriteRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  Write(argument: _quorate_v1_WriteRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  Write(argument: _quorate_v1_WriteRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  Write(argument: _quorate_v1_WriteRequest, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  write(argument: _quorate_v1_WriteRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  write(argument: _quorate_v1_WriteRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  write(argument: _quorate_v1_WriteRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  write(argument: _quorate_v1_WriteRequest, callback: grpc.requestCallback<_quorate_v1_PutResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface KVHandlers extends grpc.UntypedServiceImplementation {
  CompareAndSet: grpc.handleUnaryCall<_quorate_v1_CompareAndSetRequest__Output, _quorate_v1_CompareAndSetResponse>;
  
  Delete: grpc.handleUnaryCall<_quorate_v1_DeleteRequest__Output, _quorate_v1_DeleteResponse>;
  
  DeletePrefix: grpc.handleUnaryCall<_quorate_v1_DeletePrefixRequest__Output, _quorate_v1_DeletePrefixResponse>;
  
  Get: grpc.handleUnaryCall<_quorate_v1_GetRequest__Output, _quorate_v1_GetResponse>;
  
  Import: grpc.handleUnaryCall<_quorate_v1_ImportRequest__Output, _quorate_v1_ImportResponse>;
  
  List: grpc.handleUnaryCall<_quorate_v1_ListRequest__Output, _quorate_v1_ListResponse>;
  
  Put: grpc.handleUnaryCall<_quorate_v1_PutRequest__Output, _quorate_v1_PutResponse>;
  
  Txn: grpc.handleUnaryCall<_quorate_v1_TxnRequest__Output, _quorate_v1_TxnResponse>;
  
  TxnOnce: grpc.handleUnaryCall<_quorate_v1_TxnOnceRequest__Output, _quorate_v1_TxnResponse>;
  
  Write: grpc.handleUnaryCall<_quorate_v1_WriteRequest__Output, _quorate_v1_PutResponse>;
  
}

export interface KVDefinition extends grpc.ServiceDefinition {
  CompareAndSet: MethodDefinition<_quorate_v1_CompareAndSetRequest, _quorate_v1_CompareAndSetResponse, _quorate_v1_CompareAndSetRequest__Output, _quorate_v1_CompareAndSetResponse__Output>
  Delete: MethodDefinition<_quorate_v1_DeleteRequest, _quorate_v1_DeleteResponse, _quorate_v1_DeleteRequest__Output, _quorate_v1_DeleteResponse__Output>
  DeletePrefix: MethodDefinition<_quorate_v1_DeletePrefixRequest, _quorate_v1_DeletePrefixResponse, _quorate_v1_DeletePrefixRequest__Output, _quorate_v1_DeletePrefixResponse__Output>
  Get: MethodDefinition<_quorate_v1_GetRequest, _quorate_v1_GetResponse, _quorate_v1_GetRequest__Output, _quorate_v1_GetResponse__Output>
  Import: MethodDefinition<_quorate_v1_ImportRequest, _quorate_v1_ImportResponse, _quorate_v1_ImportRequest__Output, _quorate_v1_ImportResponse__Output>
  List: MethodDefinition<_quorate_v1_ListRequest, _quorate_v1_ListResponse, _quorate_v1_ListRequest__Output, _quorate_v1_ListResponse__Output>
  Put: MethodDefinition<_quorate_v1_PutRequest, _quorate_v1_PutResponse, _quorate_v1_PutRequest__Output, _quorate_v1_PutResponse__Output>
  Txn: MethodDefinition<_quorate_v1_TxnRequest, _quorate_v1_TxnResponse, _quorate_v1_TxnRequest__Output, _quorate_v1_TxnResponse__Output>
  TxnOnce: MethodDefinition<_quorate_v1_TxnOnceRequest, _quorate_v1_TxnResponse, _quorate_v1_TxnOnceRequest__Output, _quorate_v1_TxnResponse__Output>
  Write: MethodDefinition<_quorate_v1_WriteRequest, _quorate_v1_PutResponse, _quorate_v1_WriteRequest__Output, _quorate_v1_PutResponse__Output>
}

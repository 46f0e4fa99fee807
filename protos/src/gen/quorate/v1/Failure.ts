// Original file: quorate/v1/failure.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { FailureRequest as _quorate_v1_FailureRequest, FailureRequest__Output as _quorate_v1_FailureRequest__Output } from '../../quorate/v1/FailureRequest.ts';
import type { FailureResponse as _quorate_v1_FailureResponse, FailureResponse__Output as _quorate_v1_FailureResponse__Output } from '../../quorate/v1/FailureResponse.ts';
import type { ListFailuresRequest as _quorate_v1_ListFailuresRequest, ListFailuresRequest__Output as _quorate_v1_ListFailuresRequest__Output } from '../../quorate/v1/ListFailuresRequest.ts';
import type { ListFailuresResponse as _quorate_v1_ListFailuresResponse, ListFailuresResponse__Output as _quorate_v1_ListFailuresResponse__Output } from '../../quorate/v1/ListFailuresResponse.ts';

export interface FailureClient extends grpc.Client {
  Discard(argument: _quorate_v1_FailureRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_FailureResponse__Output>): grpc.ClientUnaryCall;
  Discard(argument: _quorate_v1_FailureRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_FailureResponse__Output>): grpc.ClientUnaryCall;
  Discard(argument: _quorate_v1_FailureRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_FailureResponse__Output>): grpc.ClientUnaryCall;
  Discard(argument: _quorate_v1_FailureRequest, callback: grpc.requestCallback<_quorate_v1_FailureResponse__Output>): grpc.ClientUnaryCall;
  discard(argument: _quorate_v1_FailureRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_FailureResponse__Output>): grpc.ClientUnaryCall;
  discard(argument: _quorate_v1_FailureRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_FailureResponse__Output>): grpc.ClientUnaryCall;
  discard(argument: _quorate_v1_FailureRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_FailureResponse__Output>): grpc.ClientUnaryCall;
  discard(argument: _quorate_v1_FailureRequest, callback: grpc.requestCallback<_quorate_v1_FailureResponse__Output>): grpc.ClientUnaryCall;
  
  List(argument: _quorate_v1_ListFailuresRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ListFailuresResponse__Output>): grpc.ClientUnaryCall;
  List(argument: _quorate_v1_ListFailuresRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_ListFailuresResponse__Output>): grpc.ClientUnaryCall;
  List(argument: _quorate_v1_ListFailuresRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ListFailuresResponse__Output>): grpc.ClientUnaryCall;
  List(argument: _quorate_v1_ListFailuresRequest, callback: grpc.requestCallback<_quorate_v1_ListFailuresResponse__Output>): grpc.ClientUnaryCall;
  list(argument: _quorate_v1_ListFailuresRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ListFailuresResponse__Output>): grpc.ClientUnaryCall;
  list(argument: _quorate_v1_ListFailuresRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_ListFailuresResponse__Output>): grpc.ClientUnaryCall;
  list(argument: _quorate_v1_ListFailuresRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ListFailuresResponse__Output>): grpc.ClientUnaryCall;
  list(argument: _quorate_v1_ListFailuresRequest, callback: grpc.requestCallback<_quorate_v1_ListFailuresResponse__Output>): grpc.ClientUnaryCall;
  
  Retry(argument: _quorate_v1_FailureRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_FailureResponse__Output>): grpc.ClientUnaryCall;
  Retry(argument: _quorate_v1_FailureRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_FailureResponse__Output>): grpc.ClientUnaryCall;
  Retry(argument: _quorate_v1_FailureRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_FailureResponse__Output>): grpc.ClientUnaryCall;
  Retry(argument: _quorate_v1_FailureRequest, callback: grpc.requestCallback<_quorate_v1_FailureResponse__Output>): grpc.ClientUnaryCall;
  retry(argument: _quorate_v1_FailureRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_FailureResponse__Output>): grpc.ClientUnaryCall;
  retry(argument: _quorate_v1_FailureRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_FailureResponse__Output>): grpc.ClientUnaryCall;
  retry(argument: _quorate_v1_FailureRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_FailureResponse__Output>): grpc.ClientUnaryCall;
  retry(argument: _quorate_v1_FailureRequest, callback: grpc.requestCallback<_quorate_v1_FailureResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface FailureHandlers extends grpc.UntypedServiceImplementation {
  Discard: grpc.handleUnaryCall<_quorate_v1_FailureRequest__Output, _quorate_v1_FailureResponse>;
  
  List: grpc.handleUnaryCall<_quorate_v1_ListFailuresRequest__Output, _quorate_v1_ListFailuresResponse>;
  
  Retry: grpc.handleUnaryCall<_quorate_v1_FailureRequest__Output, _quorate_v1_FailureResponse>;
  
}

export interface FailureDefinition extends grpc.ServiceDefinition {
  Discard: MethodDefinition<_quorate_v1_FailureRequest, _quorate_v1_FailureResponse, _quorate_v1_FailureRequest__Output, _quorate_v1_FailureResponse__Output>
  List: MethodDefinition<_quorate_v1_ListFailuresRequest, _quorate_v1_ListFailuresResponse, _quorate_v1_ListFailuresRequest__Output, _quorate_v1_ListFailuresResponse__Output>
  Retry: MethodDefinition<_quorate_v1_FailureRequest, _quorate_v1_FailureResponse, _quorate_v1_FailureRequest__Output, _quorate_v1_FailureResponse__Output>
}

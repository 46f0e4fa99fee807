// Original file: quorate/v1/effect.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { EffectCompleteRequest as _quorate_v1_EffectCompleteRequest, EffectCompleteRequest__Output as _quorate_v1_EffectCompleteRequest__Output } from '../../quorate/v1/EffectCompleteRequest.ts';
import type { EffectFailRequest as _quorate_v1_EffectFailRequest, EffectFailRequest__Output as _quorate_v1_EffectFailRequest__Output } from '../../quorate/v1/EffectFailRequest.ts';
import type { EffectPollRequest as _quorate_v1_EffectPollRequest, EffectPollRequest__Output as _quorate_v1_EffectPollRequest__Output } from '../../quorate/v1/EffectPollRequest.ts';
import type { EffectPollResponse as _quorate_v1_EffectPollResponse, EffectPollResponse__Output as _quorate_v1_EffectPollResponse__Output } from '../../quorate/v1/EffectPollResponse.ts';
import type { EffectResultResponse as _quorate_v1_EffectResultResponse, EffectResultResponse__Output as _quorate_v1_EffectResultResponse__Output } from '../../quorate/v1/EffectResultResponse.ts';

export interface EffectClient extends grpc.Client {
  Complete(argument: _quorate_v1_EffectCompleteRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_EffectResultResponse__Output>): grpc.ClientUnaryCall;
  Complete(argument: _quorate_v1_EffectCompleteRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_EffectResultResponse__Output>): grpc.ClientUnaryCall;
  Complete(argument: _quorate_v1_EffectCompleteRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_EffectResultResponse__Output>): grpc.ClientUnaryCall;
  Complete(argument: _quorate_v1_EffectCompleteRequest, callback: grpc.requestCallback<_quorate_v1_EffectResultResponse__Output>): grpc.ClientUnaryCall;
  complete(argument: _quorate_v1_EffectCompleteRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_EffectResultResponse__Output>): grpc.ClientUnaryCall;
  complete(argument: _quorate_v1_EffectCompleteRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_EffectResultResponse__Output>): grpc.ClientUnaryCall;
  complete(argument: _quorate_v1_EffectCompleteRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_EffectResultResponse__Output>): grpc.ClientUnaryCall;
  complete(argument: _quorate_v1_EffectCompleteRequest, callback: grpc.requestCallback<_quorate_v1_EffectResultResponse__Output>): grpc.ClientUnaryCall;
  
  Fail(argument: _quorate_v1_EffectFailRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_EffectResultResponse__Output>): grpc.ClientUnaryCall;
  Fail(argument: _quorate_v1_EffectFailRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_EffectResultResponse__Output>): grpc.ClientUnaryCall;
  Fail(argument: _quorate_v1_EffectFailRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_EffectResultResponse__Output>): grpc.ClientUnaryCall;
  Fail(argument: _quorate_v1_EffectFailRequest, callback: grpc.requestCallback<_quorate_v1_EffectResultResponse__Output>): grpc.ClientUnaryCall;
  fail(argument: _quorate_v1_EffectFailRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_EffectResultResponse__Output>): grpc.ClientUnaryCall;
  fail(argument: _quorate_v1_EffectFailRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_EffectResultResponse__Output>): grpc.ClientUnaryCall;
  fail(argument: _quorate_v1_EffectFailRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_EffectResultResponse__Output>): grpc.ClientUnaryCall;
  fail(argument: _quorate_v1_EffectFailRequest, callback: grpc.requestCallback<_quorate_v1_EffectResultResponse__Output>): grpc.ClientUnaryCall;
  
  Poll(argument: _quorate_v1_EffectPollRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_EffectPollResponse__Output>): grpc.ClientUnaryCall;
  Poll(argument: _quorate_v1_EffectPollRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_EffectPollResponse__Output>): grpc.ClientUnaryCall;
  Poll(argument: _quorate_v1_EffectPollRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_EffectPollResponse__Output>): grpc.ClientUnaryCall;
  Poll(argument: _quorate_v1_EffectPollRequest, callback: grpc.requestCallback<_quorate_v1_EffectPollResponse__Output>): grpc.ClientUnaryCall;
  poll(argument: _quorate_v1_EffectPollRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_EffectPollResponse__Output>): grpc.ClientUnaryCall;
  poll(argument: _quorate_v1_EffectPollRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_EffectPollResponse__Output>): grpc.ClientUnaryCall;
  poll(argument: _quorate_v1_EffectPollRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_EffectPollResponse__Output>): grpc.ClientUnaryCall;
  poll(argument: _quorate_v1_EffectPollRequest, callback: grpc.requestCallback<_quorate_v1_EffectPollResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface EffectHandlers extends grpc.UntypedServiceImplementation {
  Complete: grpc.handleUnaryCall<_quorate_v1_EffectCompleteRequest__Output, _quorate_v1_EffectResultResponse>;
  
  Fail: grpc.handleUnaryCall<_quorate_v1_EffectFailRequest__Output, _quorate_v1_EffectResultResponse>;
  
  Poll: grpc.handleUnaryCall<_quorate_v1_EffectPollRequest__Output, _quorate_v1_EffectPollResponse>;
  
}

export interface EffectDefinition extends grpc.ServiceDefinition {
  Complete: MethodDefinition<_quorate_v1_EffectCompleteRequest, _quorate_v1_EffectResultResponse, _quorate_v1_EffectCompleteRequest__Output, _quorate_v1_EffectResultResponse__Output>
  Fail: MethodDefinition<_quorate_v1_EffectFailRequest, _quorate_v1_EffectResultResponse, _quorate_v1_EffectFailRequest__Output, _quorate_v1_EffectResultResponse__Output>
  Poll: MethodDefinition<_quorate_v1_EffectPollRequest, _quorate_v1_EffectPollResponse, _quorate_v1_EffectPollRequest__Output, _quorate_v1_EffectPollResponse__Output>
}

// Original file: quorate/v1/standby.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { HeartbeatRequest as _quorate_v1_HeartbeatRequest, HeartbeatRequest__Output as _quorate_v1_HeartbeatRequest__Output } from '../../quorate/v1/HeartbeatRequest.ts';
import type { HeartbeatResponse as _quorate_v1_HeartbeatResponse, HeartbeatResponse__Output as _quorate_v1_HeartbeatResponse__Output } from '../../quorate/v1/HeartbeatResponse.ts';
import type { RegisterRequest as _quorate_v1_RegisterRequest, RegisterRequest__Output as _quorate_v1_RegisterRequest__Output } from '../../quorate/v1/RegisterRequest.ts';
import type { RegisterResponse as _quorate_v1_RegisterResponse, RegisterResponse__Output as _quorate_v1_RegisterResponse__Output } from '../../quorate/v1/RegisterResponse.ts';
import type { RelayCallRequest as _quorate_v1_RelayCallRequest, RelayCallRequest__Output as _quorate_v1_RelayCallRequest__Output } from '../../quorate/v1/RelayCallRequest.ts';
import type { RelayCallResponse as _quorate_v1_RelayCallResponse, RelayCallResponse__Output as _quorate_v1_RelayCallResponse__Output } from '../../quorate/v1/RelayCallResponse.ts';

export interface StandbyClient extends grpc.Client {
  Call(argument: _quorate_v1_RelayCallRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RelayCallResponse__Output>): grpc.ClientUnaryCall;
  Call(argument: _quorate_v1_RelayCallRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_RelayCallResponse__Output>): grpc.ClientUnaryCall;
  Call(argument: _quorate_v1_RelayCallRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RelayCallResponse__Output>): grpc.ClientUnaryCall;
  Call(argument: _quorate_v1_RelayCallRequest, callback: grpc.requestCallback<_quorate_v1_RelayCallResponse__Output>): grpc.ClientUnaryCall;
  call(argument: _quorate_v1_RelayCallRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RelayCallResponse__Output>): grpc.ClientUnaryCall;
  call(argument: _quorate_v1_RelayCallRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_RelayCallResponse__Output>): grpc.ClientUnaryCall;
  call(argument: _quorate_v1_RelayCallRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RelayCallResponse__Output>): grpc.ClientUnaryCall;
  call(argument: _quorate_v1_RelayCallRequest, callback: grpc.requestCallback<_quorate_v1_RelayCallResponse__Output>): grpc.ClientUnaryCall;
  
  Heartbeat(argument: _quorate_v1_HeartbeatRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_HeartbeatResponse__Output>): grpc.ClientUnaryCall;
  Heartbeat(argument: _quorate_v1_HeartbeatRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_HeartbeatResponse__Output>): grpc.ClientUnaryCall;
  Heartbeat(argument: _quorate_v1_HeartbeatRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_HeartbeatResponse__Output>): grpc.ClientUnaryCall;
  Heartbeat(argument: _quorate_v1_HeartbeatRequest, callback: grpc.requestCallback<_quorate_v1_HeartbeatResponse__Output>): grpc.ClientUnaryCall;
  heartbeat(argument: _quorate_v1_HeartbeatRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_HeartbeatResponse__Output>): grpc.ClientUnaryCall;
  heartbeat(argument: _quorate_v1_HeartbeatRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_HeartbeatResponse__Output>): grpc.ClientUnaryCall;
  heartbeat(argument: _quorate_v1_HeartbeatRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_HeartbeatResponse__Output>): grpc.ClientUnaryCall;
  heartbeat(argument: _quorate_v1_HeartbeatRequest, callback: grpc.requestCallback<_quorate_v1_HeartbeatResponse__Output>): grpc.ClientUnaryCall;
  
  Register(argument: _quorate_v1_RegisterRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RegisterResponse__Output>): grpc.ClientUnaryCall;
  Register(argument: _quorate_v1_RegisterRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_RegisterResponse__Output>): grpc.ClientUnaryCall;
  Register(argument: _quorate_v1_RegisterRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RegisterResponse__Output>): grpc.ClientUnaryCall;
  Register(argument: _quorate_v1_RegisterRequest, callback: grpc.requestCallback<_quorate_v1_RegisterResponse__Output>): grpc.ClientUnaryCall;
  register(argument: _quorate_v1_RegisterRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RegisterResponse__Output>): grpc.ClientUnaryCall;
  register(argument: _quorate_v1_RegisterRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_RegisterResponse__Output>): grpc.ClientUnaryCall;
  register(argument: _quorate_v1_RegisterRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RegisterResponse__Output>): grpc.ClientUnaryCall;
  register(argument: _quorate_v1_RegisterRequest, callback: grpc.requestCallback<_quorate_v1_RegisterResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface StandbyHandlers extends grpc.UntypedServiceImplementation {
  Call: grpc.handleUnaryCall<_quorate_v1_RelayCallRequest__Output, _quorate_v1_RelayCallResponse>;
  
  Heartbeat: grpc.handleUnaryCall<_quorate_v1_HeartbeatRequest__Output, _quorate_v1_HeartbeatResponse>;
  
  Register: grpc.handleUnaryCall<_quorate_v1_RegisterRequest__Output, _quorate_v1_RegisterResponse>;
  
}

export interface StandbyDefinition extends grpc.ServiceDefinition {
  Call: MethodDefinition<_quorate_v1_RelayCallRequest, _quorate_v1_RelayCallResponse, _quorate_v1_RelayCallRequest__Output, _quorate_v1_RelayCallResponse__Output>
  Heartbeat: MethodDefinition<_quorate_v1_HeartbeatRequest, _quorate_v1_HeartbeatResponse, _quorate_v1_HeartbeatRequest__Output, _quorate_v1_HeartbeatResponse__Output>
  Register: MethodDefinition<_quorate_v1_RegisterRequest, _quorate_v1_RegisterResponse, _quorate_v1_RegisterRequest__Output, _quorate_v1_RegisterResponse__Output>
}

// Original file: quorate/v1/deployment.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { DeploymentResponse as _quorate_v1_DeploymentResponse, DeploymentResponse__Output as _quorate_v1_DeploymentResponse__Output } from '../../quorate/v1/DeploymentResponse.ts';
import type { DeploymentStatusRequest as _quorate_v1_DeploymentStatusRequest, DeploymentStatusRequest__Output as _quorate_v1_DeploymentStatusRequest__Output } from '../../quorate/v1/DeploymentStatusRequest.ts';
import type { ReloadRequest as _quorate_v1_ReloadRequest, ReloadRequest__Output as _quorate_v1_ReloadRequest__Output } from '../../quorate/v1/ReloadRequest.ts';
import type { StageRequest as _quorate_v1_StageRequest, StageRequest__Output as _quorate_v1_StageRequest__Output } from '../../quorate/v1/StageRequest.ts';

export interface DeploymentClient extends grpc.Client {
  Activate(argument: _quorate_v1_ReloadRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  Activate(argument: _quorate_v1_ReloadRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  Activate(argument: _quorate_v1_ReloadRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  Activate(argument: _quorate_v1_ReloadRequest, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  activate(argument: _quorate_v1_ReloadRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  activate(argument: _quorate_v1_ReloadRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  activate(argument: _quorate_v1_ReloadRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  activate(argument: _quorate_v1_ReloadRequest, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  
  Discard(argument: _quorate_v1_ReloadRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  Discard(argument: _quorate_v1_ReloadRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  Discard(argument: _quorate_v1_ReloadRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  Discard(argument: _quorate_v1_ReloadRequest, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  discard(argument: _quorate_v1_ReloadRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  discard(argument: _quorate_v1_ReloadRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  discard(argument: _quorate_v1_ReloadRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  discard(argument: _quorate_v1_ReloadRequest, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  
  Stage(argument: _quorate_v1_StageRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  Stage(argument: _quorate_v1_StageRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  Stage(argument: _quorate_v1_StageRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  Stage(argument: _quorate_v1_StageRequest, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  stage(argument: _quorate_v1_StageRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  stage(argument: _quorate_v1_StageRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  stage(argument: _quorate_v1_StageRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  stage(argument: _quorate_v1_StageRequest, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  
  Status(argument: _quorate_v1_DeploymentStatusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  Status(argument: _quorate_v1_DeploymentStatusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  Status(argument: _quorate_v1_DeploymentStatusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  Status(argument: _quorate_v1_DeploymentStatusRequest, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  status(argument: _quorate_v1_DeploymentStatusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  status(argument: _quorate_v1_DeploymentStatusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  status(argument: _quorate_v1_DeploymentStatusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  status(argument: _quorate_v1_DeploymentStatusRequest, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface DeploymentHandlers extends grpc.UntypedServiceImplementation {
  Activate: grpc.handleUnaryCall<_quorate_v1_ReloadRequest__Output, _quorate_v1_DeploymentResponse>;
  
  Discard: grpc.handleUnaryCall<_quorate_v1_ReloadRequest__Output, _quorate_v1_DeploymentResponse>;
  
  Stage: grpc.handleUnaryCall<_quorate_v1_StageRequest__Output, _quorate_v1_DeploymentResponse>;
  
  Status: grpc.handleUnaryCall<_quorate_v1_DeploymentStatusRequest__Output, _quorate_v1_DeploymentResponse>;
  
}

export interface DeploymentDefinition extends grpc.ServiceDefinition {
  Activate: MethodDefinition<_quorate_v1_ReloadRequest, _quorate_v1_DeploymentResponse, _quorate_v1_ReloadRequest__Output, _quorate_v1_DeploymentResponse__Output>
  Discard: MethodDefinition<_quorate_v1_ReloadRequest, _quorate_v1_DeploymentResponse, _quorate_v1_ReloadRequest__Output, _quorate_v1_DeploymentResponse__Output>
  Stage: MethodDefinition<_quorate_v1_StageRequest, _quorate_v1_DeploymentResponse, _quorate_v1_StageRequest__Output, _quorate_v1_DeploymentResponse__Output>
  Status: MethodDefinition<_quorate_v1_DeploymentStatusRequest, _quorate_v1_DeploymentResponse, _quorate_v1_DeploymentStatusRequest__Output, _quorate_v1_DeploymentResponse__Output>
}

// Original file: quorate/v1/deployment.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { DeployRequest as _quorate_v1_DeployRequest, DeployRequest__Output as _quorate_v1_DeployRequest__Output } from '../../quorate/v1/DeployRequest.ts';
import type { DeployResponse as _quorate_v1_DeployResponse, DeployResponse__Output as _quorate_v1_DeployResponse__Output } from '../../quorate/v1/DeployResponse.ts';
import type { DeploymentResponse as _quorate_v1_DeploymentResponse, DeploymentResponse__Output as _quorate_v1_DeploymentResponse__Output } from '../../quorate/v1/DeploymentResponse.ts';
import type { DeploymentStatusRequest as _quorate_v1_DeploymentStatusRequest, DeploymentStatusRequest__Output as _quorate_v1_DeploymentStatusRequest__Output } from '../../quorate/v1/DeploymentStatusRequest.ts';
import type { FetchCodeRequest as _quorate_v1_FetchCodeRequest, FetchCodeRequest__Output as _quorate_v1_FetchCodeRequest__Output } from '../../quorate/v1/FetchCodeRequest.ts';
import type { FetchCodeResponse as _quorate_v1_FetchCodeResponse, FetchCodeResponse__Output as _quorate_v1_FetchCodeResponse__Output } from '../../quorate/v1/FetchCodeResponse.ts';
import type { ReloadRequest as _quorate_v1_ReloadRequest, ReloadRequest__Output as _quorate_v1_ReloadRequest__Output } from '../../quorate/v1/ReloadRequest.ts';
import type { RollbackRequest as _quorate_v1_RollbackRequest, RollbackRequest__Output as _quorate_v1_RollbackRequest__Output } from '../../quorate/v1/RollbackRequest.ts';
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
  
  Deploy(argument: _quorate_v1_DeployRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeployResponse__Output>): grpc.ClientUnaryCall;
  Deploy(argument: _quorate_v1_DeployRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_DeployResponse__Output>): grpc.ClientUnaryCall;
  Deploy(argument: _quorate_v1_DeployRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeployResponse__Output>): grpc.ClientUnaryCall;
  Deploy(argument: _quorate_v1_DeployRequest, callback: grpc.requestCallback<_quorate_v1_DeployResponse__Output>): grpc.ClientUnaryCall;
  deploy(argument: _quorate_v1_DeployRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeployResponse__Output>): grpc.ClientUnaryCall;
  deploy(argument: _quorate_v1_DeployRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_DeployResponse__Output>): grpc.ClientUnaryCall;
  deploy(argument: _quorate_v1_DeployRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeployResponse__Output>): grpc.ClientUnaryCall;
  deploy(argument: _quorate_v1_DeployRequest, callback: grpc.requestCallback<_quorate_v1_DeployResponse__Output>): grpc.ClientUnaryCall;
  
  Discard(argument: _quorate_v1_ReloadRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  Discard(argument: _quorate_v1_ReloadRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  Discard(argument: _quorate_v1_ReloadRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  Discard(argument: _quorate_v1_ReloadRequest, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  discard(argument: _quorate_v1_ReloadRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  discard(argument: _quorate_v1_ReloadRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  discard(argument: _quorate_v1_ReloadRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  discard(argument: _quorate_v1_ReloadRequest, callback: grpc.requestCallback<_quorate_v1_DeploymentResponse__Output>): grpc.ClientUnaryCall;
  
  Fetch(argument: _quorate_v1_FetchCodeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_FetchCodeResponse__Output>): grpc.ClientUnaryCall;
  Fetch(argument: _quorate_v1_FetchCodeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_FetchCodeResponse__Output>): grpc.ClientUnaryCall;
  Fetch(argument: _quorate_v1_FetchCodeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_FetchCodeResponse__Output>): grpc.ClientUnaryCall;
  Fetch(argument: _quorate_v1_FetchCodeRequest, callback: grpc.requestCallback<_quorate_v1_FetchCodeResponse__Output>): grpc.ClientUnaryCall;
  fetch(argument: _quorate_v1_FetchCodeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_FetchCodeResponse__Output>): grpc.ClientUnaryCall;
  fetch(argument: _quorate_v1_FetchCodeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_FetchCodeResponse__Output>): grpc.ClientUnaryCall;
  fetch(argument: _quorate_v1_FetchCodeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_FetchCodeResponse__Output>): grpc.ClientUnaryCall;
  fetch(argument: _quorate_v1_FetchCodeRequest, callback: grpc.requestCallback<_quorate_v1_FetchCodeResponse__Output>): grpc.ClientUnaryCall;
  
  Rollback(argument: _quorate_v1_RollbackRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeployResponse__Output>): grpc.ClientUnaryCall;
  Rollback(argument: _quorate_v1_RollbackRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_DeployResponse__Output>): grpc.ClientUnaryCall;
  Rollback(argument: _quorate_v1_RollbackRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeployResponse__Output>): grpc.ClientUnaryCall;
  Rollback(argument: _quorate_v1_RollbackRequest, callback: grpc.requestCallback<_quorate_v1_DeployResponse__Output>): grpc.ClientUnaryCall;
  rollback(argument: _quorate_v1_RollbackRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeployResponse__Output>): grpc.ClientUnaryCall;
  rollback(argument: _quorate_v1_RollbackRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_DeployResponse__Output>): grpc.ClientUnaryCall;
  rollback(argument: _quorate_v1_RollbackRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeployResponse__Output>): grpc.ClientUnaryCall;
  rollback(argument: _quorate_v1_RollbackRequest, callback: grpc.requestCallback<_quorate_v1_DeployResponse__Output>): grpc.ClientUnaryCall;
  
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
  
  Deploy: grpc.handleUnaryCall<_quorate_v1_DeployRequest__Output, _quorate_v1_DeployResponse>;
  
  Discard: grpc.handleUnaryCall<_quorate_v1_ReloadRequest__Output, _quorate_v1_DeploymentResponse>;
  
  Fetch: grpc.handleUnaryCall<_quorate_v1_FetchCodeRequest__Output, _quorate_v1_FetchCodeResponse>;
  
  Rollback: grpc.handleUnaryCall<_quorate_v1_RollbackRequest__Output, _quorate_v1_DeployResponse>;
  
  Stage: grpc.handleUnaryCall<_quorate_v1_StageRequest__Output, _quorate_v1_DeploymentResponse>;
  
  Status: grpc.handleUnaryCall<_quorate_v1_DeploymentStatusRequest__Output, _quorate_v1_DeploymentResponse>;
  
}

export interface DeploymentDefinition extends grpc.ServiceDefinition {
  Activate: MethodDefinition<_quorate_v1_ReloadRequest, _quorate_v1_DeploymentResponse, _quorate_v1_ReloadRequest__Output, _quorate_v1_DeploymentResponse__Output>
  Deploy: MethodDefinition<_quorate_v1_DeployRequest, _quorate_v1_DeployResponse, _quorate_v1_DeployRequest__Output, _quorate_v1_DeployResponse__Output>
  Discard: MethodDefinition<_quorate_v1_ReloadRequest, _quorate_v1_DeploymentResponse, _quorate_v1_ReloadRequest__Output, _quorate_v1_DeploymentResponse__Output>
  Fetch: MethodDefinition<_quorate_v1_FetchCodeRequest, _quorate_v1_FetchCodeResponse, _quorate_v1_FetchCodeRequest__Output, _quorate_v1_FetchCodeResponse__Output>
  Rollback: MethodDefinition<_quorate_v1_RollbackRequest, _quorate_v1_DeployResponse, _quorate_v1_RollbackRequest__Output, _quorate_v1_DeployResponse__Output>
  Stage: MethodDefinition<_quorate_v1_StageRequest, _quorate_v1_DeploymentResponse, _quorate_v1_StageRequest__Output, _quorate_v1_DeploymentResponse__Output>
  Status: MethodDefinition<_quorate_v1_DeploymentStatusRequest, _quorate_v1_DeploymentResponse, _quorate_v1_DeploymentStatusRequest__Output, _quorate_v1_DeploymentResponse__Output>
}

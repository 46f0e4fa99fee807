// Original file: quorate/v1/autopilot.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { AutopilotDisableRequest as _quorate_v1_AutopilotDisableRequest, AutopilotDisableRequest__Output as _quorate_v1_AutopilotDisableRequest__Output } from '../../quorate/v1/AutopilotDisableRequest.ts';
import type { AutopilotPauseRequest as _quorate_v1_AutopilotPauseRequest, AutopilotPauseRequest__Output as _quorate_v1_AutopilotPauseRequest__Output } from '../../quorate/v1/AutopilotPauseRequest.ts';
import type { AutopilotResumeRequest as _quorate_v1_AutopilotResumeRequest, AutopilotResumeRequest__Output as _quorate_v1_AutopilotResumeRequest__Output } from '../../quorate/v1/AutopilotResumeRequest.ts';
import type { AutopilotSetRequest as _quorate_v1_AutopilotSetRequest, AutopilotSetRequest__Output as _quorate_v1_AutopilotSetRequest__Output } from '../../quorate/v1/AutopilotSetRequest.ts';
import type { AutopilotStatusRequest as _quorate_v1_AutopilotStatusRequest, AutopilotStatusRequest__Output as _quorate_v1_AutopilotStatusRequest__Output } from '../../quorate/v1/AutopilotStatusRequest.ts';
import type { AutopilotStatusResponse as _quorate_v1_AutopilotStatusResponse, AutopilotStatusResponse__Output as _quorate_v1_AutopilotStatusResponse__Output } from '../../quorate/v1/AutopilotStatusResponse.ts';

export interface AutopilotClient extends grpc.Client {
  Disable(argument: _quorate_v1_AutopilotDisableRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  Disable(argument: _quorate_v1_AutopilotDisableRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  Disable(argument: _quorate_v1_AutopilotDisableRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  Disable(argument: _quorate_v1_AutopilotDisableRequest, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  disable(argument: _quorate_v1_AutopilotDisableRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  disable(argument: _quorate_v1_AutopilotDisableRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  disable(argument: _quorate_v1_AutopilotDisableRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  disable(argument: _quorate_v1_AutopilotDisableRequest, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  
  Pause(argument: _quorate_v1_AutopilotPauseRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  Pause(argument: _quorate_v1_AutopilotPauseRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  Pause(argument: _quorate_v1_AutopilotPauseRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  Pause(argument: _quorate_v1_AutopilotPauseRequest, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  pause(argument: _quorate_v1_AutopilotPauseRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  pause(argument: _quorate_v1_AutopilotPauseRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  pause(argument: _quorate_v1_AutopilotPauseRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  pause(argument: _quorate_v1_AutopilotPauseRequest, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  
  Resume(argument: _quorate_v1_AutopilotResumeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  Resume(argument: _quorate_v1_AutopilotResumeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  Resume(argument: _quorate_v1_AutopilotResumeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  Resume(argument: _quorate_v1_AutopilotResumeRequest, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  resume(argument: _quorate_v1_AutopilotResumeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  resume(argument: _quorate_v1_AutopilotResumeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  resume(argument: _quorate_v1_AutopilotResumeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  resume(argument: _quorate_v1_AutopilotResumeRequest, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  
  Set(argument: _quorate_v1_AutopilotSetRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  Set(argument: _quorate_v1_AutopilotSetRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  Set(argument: _quorate_v1_AutopilotSetRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  Set(argument: _quorate_v1_AutopilotSetRequest, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  set(argument: _quorate_v1_AutopilotSetRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  set(argument: _quorate_v1_AutopilotSetRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  set(argument: _quorate_v1_AutopilotSetRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  set(argument: _quorate_v1_AutopilotSetRequest, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  
  Status(argument: _quorate_v1_AutopilotStatusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  Status(argument: _quorate_v1_AutopilotStatusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  Status(argument: _quorate_v1_AutopilotStatusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  Status(argument: _quorate_v1_AutopilotStatusRequest, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  status(argument: _quorate_v1_AutopilotStatusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  status(argument: _quorate_v1_AutopilotStatusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  status(argument: _quorate_v1_AutopilotStatusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  status(argument: _quorate_v1_AutopilotStatusRequest, callback: grpc.requestCallback<_quorate_v1_AutopilotStatusResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface AutopilotHandlers extends grpc.UntypedServiceImplementation {
  Disable: grpc.handleUnaryCall<_quorate_v1_AutopilotDisableRequest__Output, _quorate_v1_AutopilotStatusResponse>;
  
  Pause: grpc.handleUnaryCall<_quorate_v1_AutopilotPauseRequest__Output, _quorate_v1_AutopilotStatusResponse>;
  
  Resume: grpc.handleUnaryCall<_quorate_v1_AutopilotResumeRequest__Output, _quorate_v1_AutopilotStatusResponse>;
  
  Set: grpc.handleUnaryCall<_quorate_v1_AutopilotSetRequest__Output, _quorate_v1_AutopilotStatusResponse>;
  
  Status: grpc.handleUnaryCall<_quorate_v1_AutopilotStatusRequest__Output, _quorate_v1_AutopilotStatusResponse>;
  
}

export interface AutopilotDefinition extends grpc.ServiceDefinition {
  Disable: MethodDefinition<_quorate_v1_AutopilotDisableRequest, _quorate_v1_AutopilotStatusResponse, _quorate_v1_AutopilotDisableRequest__Output, _quorate_v1_AutopilotStatusResponse__Output>
  Pause: MethodDefinition<_quorate_v1_AutopilotPauseRequest, _quorate_v1_AutopilotStatusResponse, _quorate_v1_AutopilotPauseRequest__Output, _quorate_v1_AutopilotStatusResponse__Output>
  Resume: MethodDefinition<_quorate_v1_AutopilotResumeRequest, _quorate_v1_AutopilotStatusResponse, _quorate_v1_AutopilotResumeRequest__Output, _quorate_v1_AutopilotStatusResponse__Output>
  Set: MethodDefinition<_quorate_v1_AutopilotSetRequest, _quorate_v1_AutopilotStatusResponse, _quorate_v1_AutopilotSetRequest__Output, _quorate_v1_AutopilotStatusResponse__Output>
  Status: MethodDefinition<_quorate_v1_AutopilotStatusRequest, _quorate_v1_AutopilotStatusResponse, _quorate_v1_AutopilotStatusRequest__Output, _quorate_v1_AutopilotStatusResponse__Output>
}

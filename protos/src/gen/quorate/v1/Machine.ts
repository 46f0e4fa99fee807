// Original file: quorate/v1/machine.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { AlarmsRequest as _quorate_v1_AlarmsRequest, AlarmsRequest__Output as _quorate_v1_AlarmsRequest__Output } from '../../quorate/v1/AlarmsRequest.ts';
import type { AlarmsResponse as _quorate_v1_AlarmsResponse, AlarmsResponse__Output as _quorate_v1_AlarmsResponse__Output } from '../../quorate/v1/AlarmsResponse.ts';
import type { DeleteStateRequest as _quorate_v1_DeleteStateRequest, DeleteStateRequest__Output as _quorate_v1_DeleteStateRequest__Output } from '../../quorate/v1/DeleteStateRequest.ts';
import type { DeleteStateResponse as _quorate_v1_DeleteStateResponse, DeleteStateResponse__Output as _quorate_v1_DeleteStateResponse__Output } from '../../quorate/v1/DeleteStateResponse.ts';
import type { ExecuteRequest as _quorate_v1_ExecuteRequest, ExecuteRequest__Output as _quorate_v1_ExecuteRequest__Output } from '../../quorate/v1/ExecuteRequest.ts';
import type { ExecuteResponse as _quorate_v1_ExecuteResponse, ExecuteResponse__Output as _quorate_v1_ExecuteResponse__Output } from '../../quorate/v1/ExecuteResponse.ts';
import type { GetStateRequest as _quorate_v1_GetStateRequest, GetStateRequest__Output as _quorate_v1_GetStateRequest__Output } from '../../quorate/v1/GetStateRequest.ts';
import type { GetStateResponse as _quorate_v1_GetStateResponse, GetStateResponse__Output as _quorate_v1_GetStateResponse__Output } from '../../quorate/v1/GetStateResponse.ts';
import type { ListStatesRequest as _quorate_v1_ListStatesRequest, ListStatesRequest__Output as _quorate_v1_ListStatesRequest__Output } from '../../quorate/v1/ListStatesRequest.ts';
import type { ListStatesResponse as _quorate_v1_ListStatesResponse, ListStatesResponse__Output as _quorate_v1_ListStatesResponse__Output } from '../../quorate/v1/ListStatesResponse.ts';
import type { PendingRequest as _quorate_v1_PendingRequest, PendingRequest__Output as _quorate_v1_PendingRequest__Output } from '../../quorate/v1/PendingRequest.ts';
import type { PendingResponse as _quorate_v1_PendingResponse, PendingResponse__Output as _quorate_v1_PendingResponse__Output } from '../../quorate/v1/PendingResponse.ts';

export interface MachineClient extends grpc.Client {
  Alarms(argument: _quorate_v1_AlarmsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_AlarmsResponse__Output>): grpc.ClientUnaryCall;
  Alarms(argument: _quorate_v1_AlarmsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_AlarmsResponse__Output>): grpc.ClientUnaryCall;
  Alarms(argument: _quorate_v1_AlarmsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_AlarmsResponse__Output>): grpc.ClientUnaryCall;
  Alarms(argument: _quorate_v1_AlarmsRequest, callback: grpc.requestCallback<_quorate_v1_AlarmsResponse__Output>): grpc.ClientUnaryCall;
  alarms(argument: _quorate_v1_AlarmsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_AlarmsResponse__Output>): grpc.ClientUnaryCall;
  alarms(argument: _quorate_v1_AlarmsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_AlarmsResponse__Output>): grpc.ClientUnaryCall;
  alarms(argument: _quorate_v1_AlarmsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_AlarmsResponse__Output>): grpc.ClientUnaryCall;
  alarms(argument: _quorate_v1_AlarmsRequest, callback: grpc.requestCallback<_quorate_v1_AlarmsResponse__Output>): grpc.ClientUnaryCall;
  
  Delete(argument: _quorate_v1_DeleteStateRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeleteStateResponse__Output>): grpc.ClientUnaryCall;
  Delete(argument: _quorate_v1_DeleteStateRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_DeleteStateResponse__Output>): grpc.ClientUnaryCall;
  Delete(argument: _quorate_v1_DeleteStateRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeleteStateResponse__Output>): grpc.ClientUnaryCall;
  Delete(argument: _quorate_v1_DeleteStateRequest, callback: grpc.requestCallback<_quorate_v1_DeleteStateResponse__Output>): grpc.ClientUnaryCall;
  delete(argument: _quorate_v1_DeleteStateRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeleteStateResponse__Output>): grpc.ClientUnaryCall;
  delete(argument: _quorate_v1_DeleteStateRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_DeleteStateResponse__Output>): grpc.ClientUnaryCall;
  delete(argument: _quorate_v1_DeleteStateRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DeleteStateResponse__Output>): grpc.ClientUnaryCall;
  delete(argument: _quorate_v1_DeleteStateRequest, callback: grpc.requestCallback<_quorate_v1_DeleteStateResponse__Output>): grpc.ClientUnaryCall;
  
  Execute(argument: _quorate_v1_ExecuteRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ExecuteResponse__Output>): grpc.ClientUnaryCall;
  Execute(argument: _quorate_v1_ExecuteRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_ExecuteResponse__Output>): grpc.ClientUnaryCall;
  Execute(argument: _quorate_v1_ExecuteRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ExecuteResponse__Output>): grpc.ClientUnaryCall;
  Execute(argument: _quorate_v1_ExecuteRequest, callback: grpc.requestCallback<_quorate_v1_ExecuteResponse__Output>): grpc.ClientUnaryCall;
  execute(argument: _quorate_v1_ExecuteRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ExecuteResponse__Output>): grpc.ClientUnaryCall;
  execute(argument: _quorate_v1_ExecuteRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_ExecuteResponse__Output>): grpc.ClientUnaryCall;
  execute(argument: _quorate_v1_ExecuteRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ExecuteResponse__Output>): grpc.ClientUnaryCall;
  execute(argument: _quorate_v1_ExecuteRequest, callback: grpc.requestCallback<_quorate_v1_ExecuteResponse__Output>): grpc.ClientUnaryCall;
  
  Get(argument: _quorate_v1_GetStateRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_GetStateResponse__Output>): grpc.ClientUnaryCall;
  Get(argument: _quorate_v1_GetStateRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_GetStateResponse__Output>): grpc.ClientUnaryCall;
  Get(argument: _quorate_v1_GetStateRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_GetStateResponse__Output>): grpc.ClientUnaryCall;
  Get(argument: _quorate_v1_GetStateRequest, callback: grpc.requestCallback<_quorate_v1_GetStateResponse__Output>): grpc.ClientUnaryCall;
  get(argument: _quorate_v1_GetStateRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_GetStateResponse__Output>): grpc.ClientUnaryCall;
  get(argument: _quorate_v1_GetStateRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_GetStateResponse__Output>): grpc.ClientUnaryCall;
  get(argument: _quorate_v1_GetStateRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_GetStateResponse__Output>): grpc.ClientUnaryCall;
  get(argument: _quorate_v1_GetStateRequest, callback: grpc.requestCallback<_quorate_v1_GetStateResponse__Output>): grpc.ClientUnaryCall;
  
  List(argument: _quorate_v1_ListStatesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ListStatesResponse__Output>): grpc.ClientUnaryCall;
  List(argument: _quorate_v1_ListStatesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_ListStatesResponse__Output>): grpc.ClientUnaryCall;
  List(argument: _quorate_v1_ListStatesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ListStatesResponse__Output>): grpc.ClientUnaryCall;
  List(argument: _quorate_v1_ListStatesRequest, callback: grpc.requestCallback<_quorate_v1_ListStatesResponse__Output>): grpc.ClientUnaryCall;
  list(argument: _quorate_v1_ListStatesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ListStatesResponse__Output>): grpc.ClientUnaryCall;
  list(argument: _quorate_v1_ListStatesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_ListStatesResponse__Output>): grpc.ClientUnaryCall;
  list(argument: _quorate_v1_ListStatesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ListStatesResponse__Output>): grpc.ClientUnaryCall;
  list(argument: _quorate_v1_ListStatesRequest, callback: grpc.requestCallback<_quorate_v1_ListStatesResponse__Output>): grpc.ClientUnaryCall;
  
  Pending(argument: _quorate_v1_PendingRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_PendingResponse__Output>): grpc.ClientUnaryCall;
  Pending(argument: _quorate_v1_PendingRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_PendingResponse__Output>): grpc.ClientUnaryCall;
  Pending(argument: _quorate_v1_PendingRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_PendingResponse__Output>): grpc.ClientUnaryCall;
  Pending(argument: _quorate_v1_PendingRequest, callback: grpc.requestCallback<_quorate_v1_PendingResponse__Output>): grpc.ClientUnaryCall;
  pending(argument: _quorate_v1_PendingRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_PendingResponse__Output>): grpc.ClientUnaryCall;
  pending(argument: _quorate_v1_PendingRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_PendingResponse__Output>): grpc.ClientUnaryCall;
  pending(argument: _quorate_v1_PendingRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_PendingResponse__Output>): grpc.ClientUnaryCall;
  pending(argument: _quorate_v1_PendingRequest, callback: grpc.requestCallback<_quorate_v1_PendingResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface MachineHandlers extends grpc.UntypedServiceImplementation {
  Alarms: grpc.handleUnaryCall<_quorate_v1_AlarmsRequest__Output, _quorate_v1_AlarmsResponse>;
  
  Delete: grpc.handleUnaryCall<_quorate_v1_DeleteStateRequest__Output, _quorate_v1_DeleteStateResponse>;
  
  Execute: grpc.handleUnaryCall<_quorate_v1_ExecuteRequest__Output, _quorate_v1_ExecuteResponse>;
  
  Get: grpc.handleUnaryCall<_quorate_v1_GetStateRequest__Output, _quorate_v1_GetStateResponse>;
  
  List: grpc.handleUnaryCall<_quorate_v1_ListStatesRequest__Output, _quorate_v1_ListStatesResponse>;
  
  Pending: grpc.handleUnaryCall<_quorate_v1_PendingRequest__Output, _quorate_v1_PendingResponse>;
  
}

export interface MachineDefinition extends grpc.ServiceDefinition {
  Alarms: MethodDefinition<_quorate_v1_AlarmsRequest, _quorate_v1_AlarmsResponse, _quorate_v1_AlarmsRequest__Output, _quorate_v1_AlarmsResponse__Output>
  Delete: MethodDefinition<_quorate_v1_DeleteStateRequest, _quorate_v1_DeleteStateResponse, _quorate_v1_DeleteStateRequest__Output, _quorate_v1_DeleteStateResponse__Output>
  Execute: MethodDefinition<_quorate_v1_ExecuteRequest, _quorate_v1_ExecuteResponse, _quorate_v1_ExecuteRequest__Output, _quorate_v1_ExecuteResponse__Output>
  Get: MethodDefinition<_quorate_v1_GetStateRequest, _quorate_v1_GetStateResponse, _quorate_v1_GetStateRequest__Output, _quorate_v1_GetStateResponse__Output>
  List: MethodDefinition<_quorate_v1_ListStatesRequest, _quorate_v1_ListStatesResponse, _quorate_v1_ListStatesRequest__Output, _quorate_v1_ListStatesResponse__Output>
  Pending: MethodDefinition<_quorate_v1_PendingRequest, _quorate_v1_PendingResponse, _quorate_v1_PendingRequest__Output, _quorate_v1_PendingResponse__Output>
}

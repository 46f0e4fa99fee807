// Original file: quorate/v1/instance.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { DescribeInstanceResponse as _quorate_v1_DescribeInstanceResponse, DescribeInstanceResponse__Output as _quorate_v1_DescribeInstanceResponse__Output } from '../../quorate/v1/DescribeInstanceResponse.ts';
import type { HistoryResponse as _quorate_v1_HistoryResponse, HistoryResponse__Output as _quorate_v1_HistoryResponse__Output } from '../../quorate/v1/HistoryResponse.ts';
import type { InstanceRequest as _quorate_v1_InstanceRequest, InstanceRequest__Output as _quorate_v1_InstanceRequest__Output } from '../../quorate/v1/InstanceRequest.ts';
import type { ListInstancesRequest as _quorate_v1_ListInstancesRequest, ListInstancesRequest__Output as _quorate_v1_ListInstancesRequest__Output } from '../../quorate/v1/ListInstancesRequest.ts';
import type { ListInstancesResponse as _quorate_v1_ListInstancesResponse, ListInstancesResponse__Output as _quorate_v1_ListInstancesResponse__Output } from '../../quorate/v1/ListInstancesResponse.ts';
import type { RepairEffectRequest as _quorate_v1_RepairEffectRequest, RepairEffectRequest__Output as _quorate_v1_RepairEffectRequest__Output } from '../../quorate/v1/RepairEffectRequest.ts';
import type { RepairResponse as _quorate_v1_RepairResponse, RepairResponse__Output as _quorate_v1_RepairResponse__Output } from '../../quorate/v1/RepairResponse.ts';
import type { ReplaceStateRequest as _quorate_v1_ReplaceStateRequest, ReplaceStateRequest__Output as _quorate_v1_ReplaceStateRequest__Output } from '../../quorate/v1/ReplaceStateRequest.ts';

export interface InstanceClient extends grpc.Client {
  CancelEffect(argument: _quorate_v1_RepairEffectRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  CancelEffect(argument: _quorate_v1_RepairEffectRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  CancelEffect(argument: _quorate_v1_RepairEffectRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  CancelEffect(argument: _quorate_v1_RepairEffectRequest, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  cancelEffect(argument: _quorate_v1_RepairEffectRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  cancelEffect(argument: _quorate_v1_RepairEffectRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  cancelEffect(argument: _quorate_v1_RepairEffectRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  cancelEffect(argument: _quorate_v1_RepairEffectRequest, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  
  Describe(argument: _quorate_v1_InstanceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DescribeInstanceResponse__Output>): grpc.ClientUnaryCall;
  Describe(argument: _quorate_v1_InstanceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_DescribeInstanceResponse__Output>): grpc.ClientUnaryCall;
  Describe(argument: _quorate_v1_InstanceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DescribeInstanceResponse__Output>): grpc.ClientUnaryCall;
  Describe(argument: _quorate_v1_InstanceRequest, callback: grpc.requestCallback<_quorate_v1_DescribeInstanceResponse__Output>): grpc.ClientUnaryCall;
  describe(argument: _quorate_v1_InstanceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DescribeInstanceResponse__Output>): grpc.ClientUnaryCall;
  describe(argument: _quorate_v1_InstanceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_DescribeInstanceResponse__Output>): grpc.ClientUnaryCall;
  describe(argument: _quorate_v1_InstanceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_DescribeInstanceResponse__Output>): grpc.ClientUnaryCall;
  describe(argument: _quorate_v1_InstanceRequest, callback: grpc.requestCallback<_quorate_v1_DescribeInstanceResponse__Output>): grpc.ClientUnaryCall;
  
  History(argument: _quorate_v1_InstanceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_HistoryResponse__Output>): grpc.ClientUnaryCall;
  History(argument: _quorate_v1_InstanceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_HistoryResponse__Output>): grpc.ClientUnaryCall;
  History(argument: _quorate_v1_InstanceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_HistoryResponse__Output>): grpc.ClientUnaryCall;
  History(argument: _quorate_v1_InstanceRequest, callback: grpc.requestCallback<_quorate_v1_HistoryResponse__Output>): grpc.ClientUnaryCall;
  history(argument: _quorate_v1_InstanceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_HistoryResponse__Output>): grpc.ClientUnaryCall;
  history(argument: _quorate_v1_InstanceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_HistoryResponse__Output>): grpc.ClientUnaryCall;
  history(argument: _quorate_v1_InstanceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_HistoryResponse__Output>): grpc.ClientUnaryCall;
  history(argument: _quorate_v1_InstanceRequest, callback: grpc.requestCallback<_quorate_v1_HistoryResponse__Output>): grpc.ClientUnaryCall;
  
  List(argument: _quorate_v1_ListInstancesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ListInstancesResponse__Output>): grpc.ClientUnaryCall;
  List(argument: _quorate_v1_ListInstancesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_ListInstancesResponse__Output>): grpc.ClientUnaryCall;
  List(argument: _quorate_v1_ListInstancesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ListInstancesResponse__Output>): grpc.ClientUnaryCall;
  List(argument: _quorate_v1_ListInstancesRequest, callback: grpc.requestCallback<_quorate_v1_ListInstancesResponse__Output>): grpc.ClientUnaryCall;
  list(argument: _quorate_v1_ListInstancesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ListInstancesResponse__Output>): grpc.ClientUnaryCall;
  list(argument: _quorate_v1_ListInstancesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_ListInstancesResponse__Output>): grpc.ClientUnaryCall;
  list(argument: _quorate_v1_ListInstancesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_ListInstancesResponse__Output>): grpc.ClientUnaryCall;
  list(argument: _quorate_v1_ListInstancesRequest, callback: grpc.requestCallback<_quorate_v1_ListInstancesResponse__Output>): grpc.ClientUnaryCall;
  
  Pause(argument: _quorate_v1_InstanceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  Pause(argument: _quorate_v1_InstanceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  Pause(argument: _quorate_v1_InstanceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  Pause(argument: _quorate_v1_InstanceRequest, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  pause(argument: _quorate_v1_InstanceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  pause(argument: _quorate_v1_InstanceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  pause(argument: _quorate_v1_InstanceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  pause(argument: _quorate_v1_InstanceRequest, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  
  ReplaceState(argument: _quorate_v1_ReplaceStateRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  ReplaceState(argument: _quorate_v1_ReplaceStateRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  ReplaceState(argument: _quorate_v1_ReplaceStateRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  ReplaceState(argument: _quorate_v1_ReplaceStateRequest, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  replaceState(argument: _quorate_v1_ReplaceStateRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  replaceState(argument: _quorate_v1_ReplaceStateRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  replaceState(argument: _quorate_v1_ReplaceStateRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  replaceState(argument: _quorate_v1_ReplaceStateRequest, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  
  Resume(argument: _quorate_v1_InstanceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  Resume(argument: _quorate_v1_InstanceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  Resume(argument: _quorate_v1_InstanceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  Resume(argument: _quorate_v1_InstanceRequest, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  resume(argument: _quorate_v1_InstanceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  resume(argument: _quorate_v1_InstanceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  resume(argument: _quorate_v1_InstanceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  resume(argument: _quorate_v1_InstanceRequest, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  
  RetryEffect(argument: _quorate_v1_RepairEffectRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  RetryEffect(argument: _quorate_v1_RepairEffectRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  RetryEffect(argument: _quorate_v1_RepairEffectRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  RetryEffect(argument: _quorate_v1_RepairEffectRequest, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  retryEffect(argument: _quorate_v1_RepairEffectRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  retryEffect(argument: _quorate_v1_RepairEffectRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  retryEffect(argument: _quorate_v1_RepairEffectRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  retryEffect(argument: _quorate_v1_RepairEffectRequest, callback: grpc.requestCallback<_quorate_v1_RepairResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface InstanceHandlers extends grpc.UntypedServiceImplementation {
  CancelEffect: grpc.handleUnaryCall<_quorate_v1_RepairEffectRequest__Output, _quorate_v1_RepairResponse>;
  
  Describe: grpc.handleUnaryCall<_quorate_v1_InstanceRequest__Output, _quorate_v1_DescribeInstanceResponse>;
  
  History: grpc.handleUnaryCall<_quorate_v1_InstanceRequest__Output, _quorate_v1_HistoryResponse>;
  
  List: grpc.handleUnaryCall<_quorate_v1_ListInstancesRequest__Output, _quorate_v1_ListInstancesResponse>;
  
  Pause: grpc.handleUnaryCall<_quorate_v1_InstanceRequest__Output, _quorate_v1_RepairResponse>;
  
  ReplaceState: grpc.handleUnaryCall<_quorate_v1_ReplaceStateRequest__Output, _quorate_v1_RepairResponse>;
  
  Resume: grpc.handleUnaryCall<_quorate_v1_InstanceRequest__Output, _quorate_v1_RepairResponse>;
  
  RetryEffect: grpc.handleUnaryCall<_quorate_v1_RepairEffectRequest__Output, _quorate_v1_RepairResponse>;
  
}

export interface InstanceDefinition extends grpc.ServiceDefinition {
  CancelEffect: MethodDefinition<_quorate_v1_RepairEffectRequest, _quorate_v1_RepairResponse, _quorate_v1_RepairEffectRequest__Output, _quorate_v1_RepairResponse__Output>
  Describe: MethodDefinition<_quorate_v1_InstanceRequest, _quorate_v1_DescribeInstanceResponse, _quorate_v1_InstanceRequest__Output, _quorate_v1_DescribeInstanceResponse__Output>
  History: MethodDefinition<_quorate_v1_InstanceRequest, _quorate_v1_HistoryResponse, _quorate_v1_InstanceRequest__Output, _quorate_v1_HistoryResponse__Output>
  List: MethodDefinition<_quorate_v1_ListInstancesRequest, _quorate_v1_ListInstancesResponse, _quorate_v1_ListInstancesRequest__Output, _quorate_v1_ListInstancesResponse__Output>
  Pause: MethodDefinition<_quorate_v1_InstanceRequest, _quorate_v1_RepairResponse, _quorate_v1_InstanceRequest__Output, _quorate_v1_RepairResponse__Output>
  ReplaceState: MethodDefinition<_quorate_v1_ReplaceStateRequest, _quorate_v1_RepairResponse, _quorate_v1_ReplaceStateRequest__Output, _quorate_v1_RepairResponse__Output>
  Resume: MethodDefinition<_quorate_v1_InstanceRequest, _quorate_v1_RepairResponse, _quorate_v1_InstanceRequest__Output, _quorate_v1_RepairResponse__Output>
  RetryEffect: MethodDefinition<_quorate_v1_RepairEffectRequest, _quorate_v1_RepairResponse, _quorate_v1_RepairEffectRequest__Output, _quorate_v1_RepairResponse__Output>
}

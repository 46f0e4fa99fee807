import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { AlarmsRequest as _quorate_v1_AlarmsRequest, AlarmsRequest__Output as _quorate_v1_AlarmsRequest__Output } from './quorate/v1/AlarmsRequest.ts';
import type { AlarmsResponse as _quorate_v1_AlarmsResponse, AlarmsResponse__Output as _quorate_v1_AlarmsResponse__Output } from './quorate/v1/AlarmsResponse.ts';
import type { DeleteStateRequest as _quorate_v1_DeleteStateRequest, DeleteStateRequest__Output as _quorate_v1_DeleteStateRequest__Output } from './quorate/v1/DeleteStateRequest.ts';
import type { DeleteStateResponse as _quorate_v1_DeleteStateResponse, DeleteStateResponse__Output as _quorate_v1_DeleteStateResponse__Output } from './quorate/v1/DeleteStateResponse.ts';
import type { DescribeInstanceResponse as _quorate_v1_DescribeInstanceResponse, DescribeInstanceResponse__Output as _quorate_v1_DescribeInstanceResponse__Output } from './quorate/v1/DescribeInstanceResponse.ts';
import type { ExecuteRequest as _quorate_v1_ExecuteRequest, ExecuteRequest__Output as _quorate_v1_ExecuteRequest__Output } from './quorate/v1/ExecuteRequest.ts';
import type { ExecuteResponse as _quorate_v1_ExecuteResponse, ExecuteResponse__Output as _quorate_v1_ExecuteResponse__Output } from './quorate/v1/ExecuteResponse.ts';
import type { GetStateRequest as _quorate_v1_GetStateRequest, GetStateRequest__Output as _quorate_v1_GetStateRequest__Output } from './quorate/v1/GetStateRequest.ts';
import type { GetStateResponse as _quorate_v1_GetStateResponse, GetStateResponse__Output as _quorate_v1_GetStateResponse__Output } from './quorate/v1/GetStateResponse.ts';
import type { HistoryResponse as _quorate_v1_HistoryResponse, HistoryResponse__Output as _quorate_v1_HistoryResponse__Output } from './quorate/v1/HistoryResponse.ts';
import type { InstanceClient as _quorate_v1_InstanceClient, InstanceDefinition as _quorate_v1_InstanceDefinition } from './quorate/v1/Instance.ts';
import type { InstanceRequest as _quorate_v1_InstanceRequest, InstanceRequest__Output as _quorate_v1_InstanceRequest__Output } from './quorate/v1/InstanceRequest.ts';
import type { ListInstancesRequest as _quorate_v1_ListInstancesRequest, ListInstancesRequest__Output as _quorate_v1_ListInstancesRequest__Output } from './quorate/v1/ListInstancesRequest.ts';
import type { ListInstancesResponse as _quorate_v1_ListInstancesResponse, ListInstancesResponse__Output as _quorate_v1_ListInstancesResponse__Output } from './quorate/v1/ListInstancesResponse.ts';
import type { ListStatesRequest as _quorate_v1_ListStatesRequest, ListStatesRequest__Output as _quorate_v1_ListStatesRequest__Output } from './quorate/v1/ListStatesRequest.ts';
import type { ListStatesResponse as _quorate_v1_ListStatesResponse, ListStatesResponse__Output as _quorate_v1_ListStatesResponse__Output } from './quorate/v1/ListStatesResponse.ts';
import type { ListedInstance as _quorate_v1_ListedInstance, ListedInstance__Output as _quorate_v1_ListedInstance__Output } from './quorate/v1/ListedInstance.ts';
import type { ListedState as _quorate_v1_ListedState, ListedState__Output as _quorate_v1_ListedState__Output } from './quorate/v1/ListedState.ts';
import type { MachineClient as _quorate_v1_MachineClient, MachineDefinition as _quorate_v1_MachineDefinition } from './quorate/v1/Machine.ts';
import type { PendingAlarm as _quorate_v1_PendingAlarm, PendingAlarm__Output as _quorate_v1_PendingAlarm__Output } from './quorate/v1/PendingAlarm.ts';
import type { PendingEffect as _quorate_v1_PendingEffect, PendingEffect__Output as _quorate_v1_PendingEffect__Output } from './quorate/v1/PendingEffect.ts';
import type { PendingMessage as _quorate_v1_PendingMessage, PendingMessage__Output as _quorate_v1_PendingMessage__Output } from './quorate/v1/PendingMessage.ts';
import type { PendingRequest as _quorate_v1_PendingRequest, PendingRequest__Output as _quorate_v1_PendingRequest__Output } from './quorate/v1/PendingRequest.ts';
import type { PendingResponse as _quorate_v1_PendingResponse, PendingResponse__Output as _quorate_v1_PendingResponse__Output } from './quorate/v1/PendingResponse.ts';
import type { RepairEffectRequest as _quorate_v1_RepairEffectRequest, RepairEffectRequest__Output as _quorate_v1_RepairEffectRequest__Output } from './quorate/v1/RepairEffectRequest.ts';
import type { RepairResponse as _quorate_v1_RepairResponse, RepairResponse__Output as _quorate_v1_RepairResponse__Output } from './quorate/v1/RepairResponse.ts';
import type { ReplaceStateRequest as _quorate_v1_ReplaceStateRequest, ReplaceStateRequest__Output as _quorate_v1_ReplaceStateRequest__Output } from './quorate/v1/ReplaceStateRequest.ts';
import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from './quorate/v1/ResponseHeader.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  quorate: {
    v1: {
      AlarmsRequest: MessageTypeDefinition<_quorate_v1_AlarmsRequest, _quorate_v1_AlarmsRequest__Output>
      AlarmsResponse: MessageTypeDefinition<_quorate_v1_AlarmsResponse, _quorate_v1_AlarmsResponse__Output>
      DeleteStateRequest: MessageTypeDefinition<_quorate_v1_DeleteStateRequest, _quorate_v1_DeleteStateRequest__Output>
      DeleteStateResponse: MessageTypeDefinition<_quorate_v1_DeleteStateResponse, _quorate_v1_DeleteStateResponse__Output>
      DescribeInstanceResponse: MessageTypeDefinition<_quorate_v1_DescribeInstanceResponse, _quorate_v1_DescribeInstanceResponse__Output>
      ExecuteRequest: MessageTypeDefinition<_quorate_v1_ExecuteRequest, _quorate_v1_ExecuteRequest__Output>
      ExecuteResponse: MessageTypeDefinition<_quorate_v1_ExecuteResponse, _quorate_v1_ExecuteResponse__Output>
      GetStateRequest: MessageTypeDefinition<_quorate_v1_GetStateRequest, _quorate_v1_GetStateRequest__Output>
      GetStateResponse: MessageTypeDefinition<_quorate_v1_GetStateResponse, _quorate_v1_GetStateResponse__Output>
      HistoryResponse: MessageTypeDefinition<_quorate_v1_HistoryResponse, _quorate_v1_HistoryResponse__Output>
      Instance: SubtypeConstructor<typeof grpc.Client, _quorate_v1_InstanceClient> & { service: _quorate_v1_InstanceDefinition }
      InstanceRequest: MessageTypeDefinition<_quorate_v1_InstanceRequest, _quorate_v1_InstanceRequest__Output>
      ListInstancesRequest: MessageTypeDefinition<_quorate_v1_ListInstancesRequest, _quorate_v1_ListInstancesRequest__Output>
      ListInstancesResponse: MessageTypeDefinition<_quorate_v1_ListInstancesResponse, _quorate_v1_ListInstancesResponse__Output>
      ListStatesRequest: MessageTypeDefinition<_quorate_v1_ListStatesRequest, _quorate_v1_ListStatesRequest__Output>
      ListStatesResponse: MessageTypeDefinition<_quorate_v1_ListStatesResponse, _quorate_v1_ListStatesResponse__Output>
      ListedInstance: MessageTypeDefinition<_quorate_v1_ListedInstance, _quorate_v1_ListedInstance__Output>
      ListedState: MessageTypeDefinition<_quorate_v1_ListedState, _quorate_v1_ListedState__Output>
      Machine: SubtypeConstructor<typeof grpc.Client, _quorate_v1_MachineClient> & { service: _quorate_v1_MachineDefinition }
      PendingAlarm: MessageTypeDefinition<_quorate_v1_PendingAlarm, _quorate_v1_PendingAlarm__Output>
      PendingEffect: MessageTypeDefinition<_quorate_v1_PendingEffect, _quorate_v1_PendingEffect__Output>
      PendingMessage: MessageTypeDefinition<_quorate_v1_PendingMessage, _quorate_v1_PendingMessage__Output>
      PendingRequest: MessageTypeDefinition<_quorate_v1_PendingRequest, _quorate_v1_PendingRequest__Output>
      PendingResponse: MessageTypeDefinition<_quorate_v1_PendingResponse, _quorate_v1_PendingResponse__Output>
      RepairEffectRequest: MessageTypeDefinition<_quorate_v1_RepairEffectRequest, _quorate_v1_RepairEffectRequest__Output>
      RepairResponse: MessageTypeDefinition<_quorate_v1_RepairResponse, _quorate_v1_RepairResponse__Output>
      ReplaceStateRequest: MessageTypeDefinition<_quorate_v1_ReplaceStateRequest, _quorate_v1_ReplaceStateRequest__Output>
      ResponseHeader: MessageTypeDefinition<_quorate_v1_ResponseHeader, _quorate_v1_ResponseHeader__Output>
    }
  }
}


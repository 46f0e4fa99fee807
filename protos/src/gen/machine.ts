import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { AlarmsRequest as _quorate_v1_AlarmsRequest, AlarmsRequest__Output as _quorate_v1_AlarmsRequest__Output } from './quorate/v1/AlarmsRequest.ts';
import type { AlarmsResponse as _quorate_v1_AlarmsResponse, AlarmsResponse__Output as _quorate_v1_AlarmsResponse__Output } from './quorate/v1/AlarmsResponse.ts';
import type { DeleteStateRequest as _quorate_v1_DeleteStateRequest, DeleteStateRequest__Output as _quorate_v1_DeleteStateRequest__Output } from './quorate/v1/DeleteStateRequest.ts';
import type { DeleteStateResponse as _quorate_v1_DeleteStateResponse, DeleteStateResponse__Output as _quorate_v1_DeleteStateResponse__Output } from './quorate/v1/DeleteStateResponse.ts';
import type { ExecuteRequest as _quorate_v1_ExecuteRequest, ExecuteRequest__Output as _quorate_v1_ExecuteRequest__Output } from './quorate/v1/ExecuteRequest.ts';
import type { ExecuteResponse as _quorate_v1_ExecuteResponse, ExecuteResponse__Output as _quorate_v1_ExecuteResponse__Output } from './quorate/v1/ExecuteResponse.ts';
import type { GetStateRequest as _quorate_v1_GetStateRequest, GetStateRequest__Output as _quorate_v1_GetStateRequest__Output } from './quorate/v1/GetStateRequest.ts';
import type { GetStateResponse as _quorate_v1_GetStateResponse, GetStateResponse__Output as _quorate_v1_GetStateResponse__Output } from './quorate/v1/GetStateResponse.ts';
import type { ListStatesRequest as _quorate_v1_ListStatesRequest, ListStatesRequest__Output as _quorate_v1_ListStatesRequest__Output } from './quorate/v1/ListStatesRequest.ts';
import type { ListStatesResponse as _quorate_v1_ListStatesResponse, ListStatesResponse__Output as _quorate_v1_ListStatesResponse__Output } from './quorate/v1/ListStatesResponse.ts';
import type { ListedState as _quorate_v1_ListedState, ListedState__Output as _quorate_v1_ListedState__Output } from './quorate/v1/ListedState.ts';
import type { MachineClient as _quorate_v1_MachineClient, MachineDefinition as _quorate_v1_MachineDefinition } from './quorate/v1/Machine.ts';
import type { PendingAlarm as _quorate_v1_PendingAlarm, PendingAlarm__Output as _quorate_v1_PendingAlarm__Output } from './quorate/v1/PendingAlarm.ts';
import type { PendingEffect as _quorate_v1_PendingEffect, PendingEffect__Output as _quorate_v1_PendingEffect__Output } from './quorate/v1/PendingEffect.ts';
import type { PendingMessage as _quorate_v1_PendingMessage, PendingMessage__Output as _quorate_v1_PendingMessage__Output } from './quorate/v1/PendingMessage.ts';
import type { PendingRequest as _quorate_v1_PendingRequest, PendingRequest__Output as _quorate_v1_PendingRequest__Output } from './quorate/v1/PendingRequest.ts';
import type { PendingResponse as _quorate_v1_PendingResponse, PendingResponse__Output as _quorate_v1_PendingResponse__Output } from './quorate/v1/PendingResponse.ts';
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
      ExecuteRequest: MessageTypeDefinition<_quorate_v1_ExecuteRequest, _quorate_v1_ExecuteRequest__Output>
      ExecuteResponse: MessageTypeDefinition<_quorate_v1_ExecuteResponse, _quorate_v1_ExecuteResponse__Output>
      GetStateRequest: MessageTypeDefinition<_quorate_v1_GetStateRequest, _quorate_v1_GetStateRequest__Output>
      GetStateResponse: MessageTypeDefinition<_quorate_v1_GetStateResponse, _quorate_v1_GetStateResponse__Output>
      ListStatesRequest: MessageTypeDefinition<_quorate_v1_ListStatesRequest, _quorate_v1_ListStatesRequest__Output>
      ListStatesResponse: MessageTypeDefinition<_quorate_v1_ListStatesResponse, _quorate_v1_ListStatesResponse__Output>
      ListedState: MessageTypeDefinition<_quorate_v1_ListedState, _quorate_v1_ListedState__Output>
      Machine: SubtypeConstructor<typeof grpc.Client, _quorate_v1_MachineClient> & { service: _quorate_v1_MachineDefinition }
      PendingAlarm: MessageTypeDefinition<_quorate_v1_PendingAlarm, _quorate_v1_PendingAlarm__Output>
      PendingEffect: MessageTypeDefinition<_quorate_v1_PendingEffect, _quorate_v1_PendingEffect__Output>
      PendingMessage: MessageTypeDefinition<_quorate_v1_PendingMessage, _quorate_v1_PendingMessage__Output>
      PendingRequest: MessageTypeDefinition<_quorate_v1_PendingRequest, _quorate_v1_PendingRequest__Output>
      PendingResponse: MessageTypeDefinition<_quorate_v1_PendingResponse, _quorate_v1_PendingResponse__Output>
      ResponseHeader: MessageTypeDefinition<_quorate_v1_ResponseHeader, _quorate_v1_ResponseHeader__Output>
    }
  }
}


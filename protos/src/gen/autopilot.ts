import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { AutopilotClient as _quorate_v1_AutopilotClient, AutopilotDefinition as _quorate_v1_AutopilotDefinition } from './quorate/v1/Autopilot.ts';
import type { AutopilotAction as _quorate_v1_AutopilotAction, AutopilotAction__Output as _quorate_v1_AutopilotAction__Output } from './quorate/v1/AutopilotAction.ts';
import type { AutopilotAttempt as _quorate_v1_AutopilotAttempt, AutopilotAttempt__Output as _quorate_v1_AutopilotAttempt__Output } from './quorate/v1/AutopilotAttempt.ts';
import type { AutopilotDisableRequest as _quorate_v1_AutopilotDisableRequest, AutopilotDisableRequest__Output as _quorate_v1_AutopilotDisableRequest__Output } from './quorate/v1/AutopilotDisableRequest.ts';
import type { AutopilotNode as _quorate_v1_AutopilotNode, AutopilotNode__Output as _quorate_v1_AutopilotNode__Output } from './quorate/v1/AutopilotNode.ts';
import type { AutopilotPauseRequest as _quorate_v1_AutopilotPauseRequest, AutopilotPauseRequest__Output as _quorate_v1_AutopilotPauseRequest__Output } from './quorate/v1/AutopilotPauseRequest.ts';
import type { AutopilotResumeRequest as _quorate_v1_AutopilotResumeRequest, AutopilotResumeRequest__Output as _quorate_v1_AutopilotResumeRequest__Output } from './quorate/v1/AutopilotResumeRequest.ts';
import type { AutopilotSetRequest as _quorate_v1_AutopilotSetRequest, AutopilotSetRequest__Output as _quorate_v1_AutopilotSetRequest__Output } from './quorate/v1/AutopilotSetRequest.ts';
import type { AutopilotStatusRequest as _quorate_v1_AutopilotStatusRequest, AutopilotStatusRequest__Output as _quorate_v1_AutopilotStatusRequest__Output } from './quorate/v1/AutopilotStatusRequest.ts';
import type { AutopilotStatusResponse as _quorate_v1_AutopilotStatusResponse, AutopilotStatusResponse__Output as _quorate_v1_AutopilotStatusResponse__Output } from './quorate/v1/AutopilotStatusResponse.ts';
import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from './quorate/v1/ResponseHeader.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  quorate: {
    v1: {
      Autopilot: SubtypeConstructor<typeof grpc.Client, _quorate_v1_AutopilotClient> & { service: _quorate_v1_AutopilotDefinition }
      AutopilotAction: MessageTypeDefinition<_quorate_v1_AutopilotAction, _quorate_v1_AutopilotAction__Output>
      AutopilotAttempt: MessageTypeDefinition<_quorate_v1_AutopilotAttempt, _quorate_v1_AutopilotAttempt__Output>
      AutopilotDisableRequest: MessageTypeDefinition<_quorate_v1_AutopilotDisableRequest, _quorate_v1_AutopilotDisableRequest__Output>
      AutopilotNode: MessageTypeDefinition<_quorate_v1_AutopilotNode, _quorate_v1_AutopilotNode__Output>
      AutopilotPauseRequest: MessageTypeDefinition<_quorate_v1_AutopilotPauseRequest, _quorate_v1_AutopilotPauseRequest__Output>
      AutopilotResumeRequest: MessageTypeDefinition<_quorate_v1_AutopilotResumeRequest, _quorate_v1_AutopilotResumeRequest__Output>
      AutopilotSetRequest: MessageTypeDefinition<_quorate_v1_AutopilotSetRequest, _quorate_v1_AutopilotSetRequest__Output>
      AutopilotStatusRequest: MessageTypeDefinition<_quorate_v1_AutopilotStatusRequest, _quorate_v1_AutopilotStatusRequest__Output>
      AutopilotStatusResponse: MessageTypeDefinition<_quorate_v1_AutopilotStatusResponse, _quorate_v1_AutopilotStatusResponse__Output>
      ResponseHeader: MessageTypeDefinition<_quorate_v1_ResponseHeader, _quorate_v1_ResponseHeader__Output>
    }
  }
}


import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { ClaimedEffect as _quorate_v1_ClaimedEffect, ClaimedEffect__Output as _quorate_v1_ClaimedEffect__Output } from './quorate/v1/ClaimedEffect.ts';
import type { EffectClient as _quorate_v1_EffectClient, EffectDefinition as _quorate_v1_EffectDefinition } from './quorate/v1/Effect.ts';
import type { EffectClaim as _quorate_v1_EffectClaim, EffectClaim__Output as _quorate_v1_EffectClaim__Output } from './quorate/v1/EffectClaim.ts';
import type { EffectCompleteRequest as _quorate_v1_EffectCompleteRequest, EffectCompleteRequest__Output as _quorate_v1_EffectCompleteRequest__Output } from './quorate/v1/EffectCompleteRequest.ts';
import type { EffectFailRequest as _quorate_v1_EffectFailRequest, EffectFailRequest__Output as _quorate_v1_EffectFailRequest__Output } from './quorate/v1/EffectFailRequest.ts';
import type { EffectPollRequest as _quorate_v1_EffectPollRequest, EffectPollRequest__Output as _quorate_v1_EffectPollRequest__Output } from './quorate/v1/EffectPollRequest.ts';
import type { EffectPollResponse as _quorate_v1_EffectPollResponse, EffectPollResponse__Output as _quorate_v1_EffectPollResponse__Output } from './quorate/v1/EffectPollResponse.ts';
import type { EffectResultResponse as _quorate_v1_EffectResultResponse, EffectResultResponse__Output as _quorate_v1_EffectResultResponse__Output } from './quorate/v1/EffectResultResponse.ts';
import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from './quorate/v1/ResponseHeader.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  quorate: {
    v1: {
      ClaimedEffect: MessageTypeDefinition<_quorate_v1_ClaimedEffect, _quorate_v1_ClaimedEffect__Output>
      Effect: SubtypeConstructor<typeof grpc.Client, _quorate_v1_EffectClient> & { service: _quorate_v1_EffectDefinition }
      EffectClaim: MessageTypeDefinition<_quorate_v1_EffectClaim, _quorate_v1_EffectClaim__Output>
      EffectCompleteRequest: MessageTypeDefinition<_quorate_v1_EffectCompleteRequest, _quorate_v1_EffectCompleteRequest__Output>
      EffectFailRequest: MessageTypeDefinition<_quorate_v1_EffectFailRequest, _quorate_v1_EffectFailRequest__Output>
      EffectPollRequest: MessageTypeDefinition<_quorate_v1_EffectPollRequest, _quorate_v1_EffectPollRequest__Output>
      EffectPollResponse: MessageTypeDefinition<_quorate_v1_EffectPollResponse, _quorate_v1_EffectPollResponse__Output>
      EffectResultResponse: MessageTypeDefinition<_quorate_v1_EffectResultResponse, _quorate_v1_EffectResultResponse__Output>
      ResponseHeader: MessageTypeDefinition<_quorate_v1_ResponseHeader, _quorate_v1_ResponseHeader__Output>
    }
  }
}


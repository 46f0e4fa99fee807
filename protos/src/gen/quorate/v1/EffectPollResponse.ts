// Original file: quorate/v1/effect.proto

import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from '../../quorate/v1/ResponseHeader.ts';
import type { ClaimedEffect as _quorate_v1_ClaimedEffect, ClaimedEffect__Output as _quorate_v1_ClaimedEffect__Output } from '../../quorate/v1/ClaimedEffect.ts';

export interface EffectPollResponse {
  'header'?: (_quorate_v1_ResponseHeader | null);
  'effects'?: (_quorate_v1_ClaimedEffect)[];
  'cancelled'?: (string)[];
}

export interface EffectPollResponse__Output {
  'header': (_quorate_v1_ResponseHeader__Output | null);
  'effects': (_quorate_v1_ClaimedEffect__Output)[];
  'cancelled': (string)[];
}

// Original file: quorate/v1/effect.proto

import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from '../../quorate/v1/ResponseHeader.ts';

export interface EffectResultResponse {
  'header'?: (_quorate_v1_ResponseHeader | null);
  'accepted'?: (boolean);
}

export interface EffectResultResponse__Output {
  'header': (_quorate_v1_ResponseHeader__Output | null);
  'accepted': (boolean);
}

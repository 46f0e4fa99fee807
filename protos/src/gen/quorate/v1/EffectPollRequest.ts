// Original file: quorate/v1/effect.proto

import type { EffectClaim as _quorate_v1_EffectClaim, EffectClaim__Output as _quorate_v1_EffectClaim__Output } from '../../quorate/v1/EffectClaim.ts';
import type { Long } from '@grpc/proto-loader';

export interface EffectPollRequest {
  'machine'?: (string);
  'types'?: (string)[];
  'limit'?: (number);
  'waitMs'?: (number);
  'worker'?: (string);
  'ttlMs'?: (number);
  'running'?: (_quorate_v1_EffectClaim)[];
  'sequence'?: (number | string | Long);
  'version'?: (number | string | Long);
}

export interface EffectPollRequest__Output {
  'machine': (string);
  'types': (string)[];
  'limit': (number);
  'waitMs': (number);
  'worker': (string);
  'ttlMs': (number);
  'running': (_quorate_v1_EffectClaim__Output)[];
  'sequence': (string);
  'version': (string);
}

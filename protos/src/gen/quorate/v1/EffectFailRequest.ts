// Original file: quorate/v1/effect.proto

import type { Long } from '@grpc/proto-loader';

export interface EffectFailRequest {
  'machine'?: (string);
  'id'?: (string);
  'claim'?: (string);
  'message'?: (string);
  'code'?: (string);
  'dataJson'?: (string);
  'permanent'?: (boolean);
  'stack'?: (string);
  'retryAfterMs'?: (number);
  'version'?: (number | string | Long);
}

export interface EffectFailRequest__Output {
  'machine': (string);
  'id': (string);
  'claim': (string);
  'message': (string);
  'code': (string);
  'dataJson': (string);
  'permanent': (boolean);
  'stack': (string);
  'retryAfterMs': (number);
  'version': (string);
}

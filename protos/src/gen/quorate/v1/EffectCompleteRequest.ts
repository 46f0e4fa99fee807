// Original file: quorate/v1/effect.proto

import type { Long } from '@grpc/proto-loader';

export interface EffectCompleteRequest {
  'machine'?: (string);
  'id'?: (string);
  'effectId'?: (string);
  'outputJson'?: (string);
  'claim'?: (string);
  'version'?: (number | string | Long);
}

export interface EffectCompleteRequest__Output {
  'machine': (string);
  'id': (string);
  'effectId': (string);
  'outputJson': (string);
  'claim': (string);
  'version': (string);
}

// Original file: quorate/v1/effect.proto

import type { Long } from '@grpc/proto-loader';

export interface ClaimedEffect {
  'id'?: (string);
  'effectId'?: (string);
  'claim'?: (string);
  'name'?: (string);
  'type'?: (string);
  'inputJson'?: (string);
  'attempt'?: (number);
  'timeoutMs'?: (number);
  'usesOutput'?: (boolean);
  'traceparent'?: (string);
  'version'?: (number | string | Long);
}

export interface ClaimedEffect__Output {
  'id': (string);
  'effectId': (string);
  'claim': (string);
  'name': (string);
  'type': (string);
  'inputJson': (string);
  'attempt': (number);
  'timeoutMs': (number);
  'usesOutput': (boolean);
  'traceparent': (string);
  'version': (string);
}

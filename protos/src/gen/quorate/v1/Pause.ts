// Original file: quorate/v1/peer.proto

import type { Long } from '@grpc/proto-loader';

export interface Pause {
  'process'?: (number);
  'id'?: (number | string | Long);
  'from'?: (string);
  'end'?: (string);
  'ttlMs'?: (number);
  'shouldPassOn'?: (boolean);
  '_end'?: "end";
}

export interface Pause__Output {
  'process': (number);
  'id': (string);
  'from': (string);
  'end'?: (string);
  'ttlMs': (number);
  'shouldPassOn': (boolean);
  '_end'?: "end";
}

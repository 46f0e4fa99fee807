// Original file: quorate/v1/kv.proto

import type { Long } from '@grpc/proto-loader';

export interface ImportEntry {
  'key'?: (string);
  'value'?: (Buffer | Uint8Array | string);
  'ttlMs'?: (number | string | Long);
  '_ttlMs'?: "ttlMs";
}

export interface ImportEntry__Output {
  'key': (string);
  'value': (Buffer);
  'ttlMs'?: (string);
  '_ttlMs'?: "ttlMs";
}

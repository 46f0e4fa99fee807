// Original file: quorate/v1/kv.proto

import type { Long } from '@grpc/proto-loader';

export interface ListEntry {
  'key'?: (string);
  'value'?: (Buffer | Uint8Array | string);
  'revision'?: (string);
  'version'?: (number | string | Long);
  'ttlMs'?: (number | string | Long);
  '_ttlMs'?: "ttlMs";
}

export interface ListEntry__Output {
  'key': (string);
  'value': (Buffer);
  'revision': (string);
  'version': (string);
  'ttlMs'?: (string);
  '_ttlMs'?: "ttlMs";
}

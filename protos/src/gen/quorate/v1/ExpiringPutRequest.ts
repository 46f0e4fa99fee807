// Original file: quorate/v1/kv.proto

import type { Long } from '@grpc/proto-loader';

export interface ExpiringPutRequest {
  'key'?: (string);
  'value'?: (Buffer | Uint8Array | string);
  'lease'?: (string);
  'ttlMs'?: (number | string | Long);
  'expiry'?: "lease"|"ttlMs";
}

export interface ExpiringPutRequest__Output {
  'key': (string);
  'value': (Buffer);
  'lease'?: (string);
  'ttlMs'?: (string);
  'expiry'?: "lease"|"ttlMs";
}

// Original file: quorate/v1/kv.proto

import type { Absent as _quorate_v1_Absent, Absent__Output as _quorate_v1_Absent__Output } from '../../quorate/v1/Absent.ts';
import type { Long } from '@grpc/proto-loader';

export interface WriteRequest {
  'key'?: (string);
  'value'?: (Buffer | Uint8Array | string);
  'revision'?: (string);
  'absent'?: (_quorate_v1_Absent | null);
  'lease'?: (string);
  'ttlMs'?: (number | string | Long);
  'idempotencyKey'?: (string);
  'noExpiry'?: (_quorate_v1_Absent | null);
  'expected'?: "revision"|"absent";
  'expiry'?: "lease"|"ttlMs"|"noExpiry";
  '_idempotencyKey'?: "idempotencyKey";
}

export interface WriteRequest__Output {
  'key': (string);
  'value': (Buffer);
  'revision'?: (string);
  'absent'?: (_quorate_v1_Absent__Output | null);
  'lease'?: (string);
  'ttlMs'?: (string);
  'idempotencyKey'?: (string);
  'noExpiry'?: (_quorate_v1_Absent__Output | null);
  'expected'?: "revision"|"absent";
  'expiry'?: "lease"|"ttlMs"|"noExpiry";
  '_idempotencyKey'?: "idempotencyKey";
}

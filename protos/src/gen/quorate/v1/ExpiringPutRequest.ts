// Original file: quorate/v1/kv.proto

import type { Absent as _quorate_v1_Absent, Absent__Output as _quorate_v1_Absent__Output } from '../../quorate/v1/Absent.ts';
import type { Long } from '@grpc/proto-loader';

export interface ExpiringPutRequest {
  'key'?: (string);
  'value'?: (Buffer | Uint8Array | string);
  'lease'?: (string);
  'ttlMs'?: (number | string | Long);
  'noExpiry'?: (_quorate_v1_Absent | null);
  'expiry'?: "lease"|"ttlMs"|"noExpiry";
}

export interface ExpiringPutRequest__Output {
  'key': (string);
  'value': (Buffer);
  'lease'?: (string);
  'ttlMs'?: (string);
  'noExpiry'?: (_quorate_v1_Absent__Output | null);
  'expiry'?: "lease"|"ttlMs"|"noExpiry";
}

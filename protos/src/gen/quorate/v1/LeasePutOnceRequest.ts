// Original file: quorate/v1/lease.proto

import type { LeasePutRequest as _quorate_v1_LeasePutRequest, LeasePutRequest__Output as _quorate_v1_LeasePutRequest__Output } from '../../quorate/v1/LeasePutRequest.ts';

export interface LeasePutOnceRequest {
  'idempotencyKey'?: (string);
  'put'?: (_quorate_v1_LeasePutRequest | null);
}

export interface LeasePutOnceRequest__Output {
  'idempotencyKey': (string);
  'put': (_quorate_v1_LeasePutRequest__Output | null);
}

// Original file: quorate/v1/lock.proto

import type { Long } from '@grpc/proto-loader';

export interface LockAcquireRequest {
  'name'?: (string);
  'lease'?: (string);
  'waitMs'?: (number);
  'value'?: (string);
  'by'?: (string);
  'resumeFence'?: (number | string | Long);
}

export interface LockAcquireRequest__Output {
  'name': (string);
  'lease': (string);
  'waitMs': (number);
  'value': (string);
  'by': (string);
  'resumeFence': (string);
}

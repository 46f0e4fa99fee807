// Original file: quorate/v1/maintenance.proto

import type { Long } from '@grpc/proto-loader';

export interface MemoryPart {
  'name'?: (string);
  'bytes'?: (number | string | Long);
}

export interface MemoryPart__Output {
  'name': (string);
  'bytes': (string);
}

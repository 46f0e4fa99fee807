// Original file: quorate/v1/maintenance.proto

import type { MemoryPart as _quorate_v1_MemoryPart, MemoryPart__Output as _quorate_v1_MemoryPart__Output } from '../../quorate/v1/MemoryPart.ts';
import type { Long } from '@grpc/proto-loader';

export interface MemoryPlan {
  'parts'?: (_quorate_v1_MemoryPart)[];
  'stateBytes'?: (number | string | Long);
  'requestValuesBytes'?: (number | string | Long);
  'txnValuesBytes'?: (number | string | Long);
}

export interface MemoryPlan__Output {
  'parts': (_quorate_v1_MemoryPart__Output)[];
  'stateBytes': (string);
  'requestValuesBytes': (string);
  'txnValuesBytes': (string);
}

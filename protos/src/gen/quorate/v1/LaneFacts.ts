// Original file: quorate/v1/maintenance.proto

import type { Long } from '@grpc/proto-loader';

export interface LaneFacts {
  'name'?: (string);
  'bytes'?: (number | string | Long);
  'bytesMax'?: (number | string | Long);
  'waiting'?: (number);
  'waitedMs'?: (number | string | Long);
  'refused'?: (number | string | Long);
  'shedding'?: (boolean);
  'refusedRecently'?: (boolean);
}

export interface LaneFacts__Output {
  'name': (string);
  'bytes': (string);
  'bytesMax': (string);
  'waiting': (number);
  'waitedMs': (string);
  'refused': (string);
  'shedding': (boolean);
  'refusedRecently': (boolean);
}

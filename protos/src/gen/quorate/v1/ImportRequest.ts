// Original file: quorate/v1/kv.proto

import type { ImportEntry as _quorate_v1_ImportEntry, ImportEntry__Output as _quorate_v1_ImportEntry__Output } from '../../quorate/v1/ImportEntry.ts';

export interface ImportRequest {
  'entries'?: (_quorate_v1_ImportEntry)[];
  'lease'?: (string);
  'ifAbsent'?: (boolean);
}

export interface ImportRequest__Output {
  'entries': (_quorate_v1_ImportEntry__Output)[];
  'lease': (string);
  'ifAbsent': (boolean);
}

// Original file: quorate/v1/maintenance.proto

import type { Absent as _quorate_v1_Absent, Absent__Output as _quorate_v1_Absent__Output } from '../../quorate/v1/Absent.ts';

export interface PutStateRequest {
  'machine'?: (string);
  'id'?: (string);
  'state'?: (Buffer | Uint8Array | string);
  'tag'?: (string);
  'revision'?: (string);
  'absent'?: (_quorate_v1_Absent | null);
  'pendingWork'?: (string);
  '_tag'?: "tag";
  'expected'?: "revision"|"absent";
}

export interface PutStateRequest__Output {
  'machine': (string);
  'id': (string);
  'state': (Buffer);
  'tag'?: (string);
  'revision'?: (string);
  'absent'?: (_quorate_v1_Absent__Output | null);
  'pendingWork': (string);
  '_tag'?: "tag";
  'expected'?: "revision"|"absent";
}

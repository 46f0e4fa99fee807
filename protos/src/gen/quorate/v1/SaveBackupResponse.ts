// Original file: quorate/v1/maintenance.proto

import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from '../../quorate/v1/ResponseHeader.ts';
import type { BackupBegin as _quorate_v1_BackupBegin, BackupBegin__Output as _quorate_v1_BackupBegin__Output } from '../../quorate/v1/BackupBegin.ts';
import type { BackupEnd as _quorate_v1_BackupEnd, BackupEnd__Output as _quorate_v1_BackupEnd__Output } from '../../quorate/v1/BackupEnd.ts';

export interface SaveBackupResponse {
  'header'?: (_quorate_v1_ResponseHeader | null);
  'begin'?: (_quorate_v1_BackupBegin | null);
  'data'?: (Buffer | Uint8Array | string);
  'end'?: (_quorate_v1_BackupEnd | null);
}

export interface SaveBackupResponse__Output {
  'header': (_quorate_v1_ResponseHeader__Output | null);
  'begin': (_quorate_v1_BackupBegin__Output | null);
  'data': (Buffer);
  'end': (_quorate_v1_BackupEnd__Output | null);
}

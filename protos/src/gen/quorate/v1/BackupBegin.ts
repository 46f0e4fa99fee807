// Original file: quorate/v1/maintenance.proto

import type { Long } from '@grpc/proto-loader';

export interface BackupBegin {
  'takenAtMs'?: (number | string | Long);
  'epoch'?: (number | string | Long);
  'members'?: (string)[];
  'registers'?: (number | string | Long);
  'level'?: (number);
}

export interface BackupBegin__Output {
  'takenAtMs': (string);
  'epoch': (string);
  'members': (string)[];
  'registers': (string);
  'level': (number);
}

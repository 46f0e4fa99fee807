// Original file: quorate/v1/maintenance.proto

import type { Long } from '@grpc/proto-loader';

export interface BackupEnd {
  'bytes'?: (number | string | Long);
  'sha256'?: (string);
}

export interface BackupEnd__Output {
  'bytes': (string);
  'sha256': (string);
}

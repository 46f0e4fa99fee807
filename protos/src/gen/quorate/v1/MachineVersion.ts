// Original file: quorate/v1/deployment.proto

import type { Long } from '@grpc/proto-loader';

export interface MachineVersion {
  'name'?: (string);
  'version'?: (number | string | Long);
  'fingerprint'?: (string);
}

export interface MachineVersion__Output {
  'name': (string);
  'version': (string);
  'fingerprint': (string);
}

// Original file: quorate/v1/standby.proto

import type { Long } from '@grpc/proto-loader';

export interface RegisterCopy {
  'version'?: (number | string | Long);
  'payload'?: (Buffer | Uint8Array | string);
}

export interface RegisterCopy__Output {
  'version': (string);
  'payload': (Buffer);
}

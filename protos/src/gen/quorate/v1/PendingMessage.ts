// Original file: quorate/v1/machine.proto

import type { Long } from '@grpc/proto-loader';

export interface PendingMessage {
  'machine'?: (string);
  'id'?: (string);
  'transition'?: (string);
  'inputJson'?: (string);
  'sentAtMs'?: (number | string | Long);
  'error'?: (string);
  '_error'?: "error";
}

export interface PendingMessage__Output {
  'machine': (string);
  'id': (string);
  'transition': (string);
  'inputJson': (string);
  'sentAtMs': (string);
  'error'?: (string);
  '_error'?: "error";
}

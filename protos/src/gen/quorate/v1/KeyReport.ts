// Original file: quorate/v1/peer.proto

import type { Long } from '@grpc/proto-loader';

export interface KeyReport {
  'epoch'?: (number | string | Long);
  'counter'?: (number | string | Long);
  'proposer'?: (number);
  'value'?: (Buffer | Uint8Array | string);
  'record'?: (number);
  'previous'?: (Buffer | Uint8Array | string);
  '_value'?: "value";
  '_previous'?: "previous";
}

export interface KeyReport__Output {
  'epoch': (string);
  'counter': (string);
  'proposer': (number);
  'value'?: (Buffer);
  'record': (number);
  'previous'?: (Buffer);
  '_value'?: "value";
  '_previous'?: "previous";
}

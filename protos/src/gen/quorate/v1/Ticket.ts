// Original file: quorate/v1/peer.proto

import type { Long } from '@grpc/proto-loader';

export interface Ticket {
  'epoch'?: (number | string | Long);
  'counter'?: (number | string | Long);
  'proposer'?: (number);
  'keyHashes'?: (Buffer | Uint8Array | string);
  'ttlMs'?: (number | string | Long);
}

export interface Ticket__Output {
  'epoch': (string);
  'counter': (string);
  'proposer': (number);
  'keyHashes': (Buffer);
  'ttlMs': (string);
}

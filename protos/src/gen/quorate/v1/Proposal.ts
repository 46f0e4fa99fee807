// Original file: quorate/v1/peer.proto

import type { Long } from '@grpc/proto-loader';

export interface Proposal {
  'id'?: (string);
  'epoch'?: (number | string | Long);
  'proposer'?: (number);
  'next'?: (number | string | Long);
  'keys'?: (string)[];
  'counters'?: (number | string | Long)[];
  'values'?: (Buffer | Uint8Array | string)[];
  'previous'?: (Buffer | Uint8Array | string)[];
  'committed'?: (boolean);
}

export interface Proposal__Output {
  'id': (string);
  'epoch': (string);
  'proposer': (number);
  'next': (string);
  'keys': (string)[];
  'counters': (string)[];
  'values': (Buffer)[];
  'previous': (Buffer)[];
  'committed': (boolean);
}

// Original file: quorate/v1/peer.proto

import type { Long } from '@grpc/proto-loader';

export interface Confirms {
  'epoch'?: (number | string);
  'proposer'?: (number);
  'keys'?: (string)[];
  'counters'?: (number | string | Long)[];
  'omitsValue'?: (boolean);
}

export interface Confirms__Output {
  'epoch': (number);
  'proposer': (number);
  'keys': (string)[];
  'counters': (string)[];
  'omitsValue': (boolean);
}

// Original file: quorate/v1/peer.proto

import type { Ballot as _quorate_v1_Ballot, Ballot__Output as _quorate_v1_Ballot__Output } from '../../quorate/v1/Ballot.ts';
import type { Long } from '@grpc/proto-loader';

export interface KeyProposal {
  'key'?: (string);
  'ballot'?: (_quorate_v1_Ballot | null);
  'value'?: (Buffer | Uint8Array | string);
  'next'?: (number | string | Long);
}

export interface KeyProposal__Output {
  'key': (string);
  'ballot': (_quorate_v1_Ballot__Output | null);
  'value': (Buffer);
  'next': (string);
}

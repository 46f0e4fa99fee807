// Original file: quorate/v1/peer.proto

import type { Ballot as _quorate_v1_Ballot, Ballot__Output as _quorate_v1_Ballot__Output } from '../../quorate/v1/Ballot.ts';

export interface AcceptCondition {
  'base'?: (_quorate_v1_Ballot | null);
  'needsMark'?: (boolean);
}

export interface AcceptCondition__Output {
  'base': (_quorate_v1_Ballot__Output | null);
  'needsMark': (boolean);
}

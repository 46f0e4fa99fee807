// Original file: quorate/v1/peer.proto

import type { Ballot as _quorate_v1_Ballot, Ballot__Output as _quorate_v1_Ballot__Output } from '../../quorate/v1/Ballot.ts';

export interface PrepareAll {
  'keys'?: (string)[];
  'ballot'?: (_quorate_v1_Ballot | null);
  'transaction'?: (string);
  '_transaction'?: "transaction";
}

export interface PrepareAll__Output {
  'keys': (string)[];
  'ballot': (_quorate_v1_Ballot__Output | null);
  'transaction'?: (string);
  '_transaction'?: "transaction";
}

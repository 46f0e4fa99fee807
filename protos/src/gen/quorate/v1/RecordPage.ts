// Original file: quorate/v1/peer.proto

import type { Proposal as _quorate_v1_Proposal, Proposal__Output as _quorate_v1_Proposal__Output } from '../../quorate/v1/Proposal.ts';

export interface RecordPage {
  'records'?: (_quorate_v1_Proposal)[];
  'last'?: (boolean);
}

export interface RecordPage__Output {
  'records': (_quorate_v1_Proposal__Output)[];
  'last': (boolean);
}

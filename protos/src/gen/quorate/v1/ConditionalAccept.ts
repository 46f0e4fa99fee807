// Original file: quorate/v1/peer.proto

import type { KeyProposal as _quorate_v1_KeyProposal, KeyProposal__Output as _quorate_v1_KeyProposal__Output } from '../../quorate/v1/KeyProposal.ts';
import type { Proposal as _quorate_v1_Proposal, Proposal__Output as _quorate_v1_Proposal__Output } from '../../quorate/v1/Proposal.ts';
import type { AcceptCondition as _quorate_v1_AcceptCondition, AcceptCondition__Output as _quorate_v1_AcceptCondition__Output } from '../../quorate/v1/AcceptCondition.ts';

export interface ConditionalAccept {
  'accept'?: (_quorate_v1_KeyProposal | null);
  'acceptAll'?: (_quorate_v1_Proposal | null);
  'conditions'?: (_quorate_v1_AcceptCondition)[];
  'proposal'?: "accept"|"acceptAll";
}

export interface ConditionalAccept__Output {
  'accept'?: (_quorate_v1_KeyProposal__Output | null);
  'acceptAll'?: (_quorate_v1_Proposal__Output | null);
  'conditions': (_quorate_v1_AcceptCondition__Output)[];
  'proposal'?: "accept"|"acceptAll";
}

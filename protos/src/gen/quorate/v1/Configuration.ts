// Original file: quorate/v1/peer.proto

import type { MemberSet as _quorate_v1_MemberSet, MemberSet__Output as _quorate_v1_MemberSet__Output } from '../../quorate/v1/MemberSet.ts';
import type { JointSets as _quorate_v1_JointSets, JointSets__Output as _quorate_v1_JointSets__Output } from '../../quorate/v1/JointSets.ts';
import type { ChangeRecord as _quorate_v1_ChangeRecord, ChangeRecord__Output as _quorate_v1_ChangeRecord__Output } from '../../quorate/v1/ChangeRecord.ts';

export interface Configuration {
  'epoch'?: (number | string);
  'id'?: (string);
  'parent'?: (string);
  'stable'?: (_quorate_v1_MemberSet | null);
  'joint'?: (_quorate_v1_JointSets | null);
  'level'?: (number | string);
  'since'?: (number | string);
  'joined'?: (number | string)[];
  'witnesses'?: (string)[];
  'suspended'?: (string)[];
  'trustedSince'?: (number | string);
  'changes'?: (_quorate_v1_ChangeRecord)[];
  '_parent'?: "parent";
  'members'?: "stable"|"joint";
  '_level'?: "level";
  '_since'?: "since";
  '_trustedSince'?: "trustedSince";
}

export interface Configuration__Output {
  'epoch': (number);
  'id': (string);
  'parent'?: (string);
  'stable'?: (_quorate_v1_MemberSet__Output | null);
  'joint'?: (_quorate_v1_JointSets__Output | null);
  'level'?: (number);
  'since'?: (number);
  'joined': (number)[];
  'witnesses': (string)[];
  'suspended': (string)[];
  'trustedSince'?: (number);
  'changes': (_quorate_v1_ChangeRecord__Output)[];
  '_parent'?: "parent";
  'members'?: "stable"|"joint";
  '_level'?: "level";
  '_since'?: "since";
  '_trustedSince'?: "trustedSince";
}

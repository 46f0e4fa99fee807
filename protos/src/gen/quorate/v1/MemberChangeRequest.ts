// Original file: quorate/v1/cluster.proto

import type { Member as _quorate_v1_Member, Member__Output as _quorate_v1_Member__Output } from '../../quorate/v1/Member.ts';
import type { MemberReplacement as _quorate_v1_MemberReplacement, MemberReplacement__Output as _quorate_v1_MemberReplacement__Output } from '../../quorate/v1/MemberReplacement.ts';
import type { TargetMembers as _quorate_v1_TargetMembers, TargetMembers__Output as _quorate_v1_TargetMembers__Output } from '../../quorate/v1/TargetMembers.ts';
import type { ChangeOptions as _quorate_v1_ChangeOptions, ChangeOptions__Output as _quorate_v1_ChangeOptions__Output } from '../../quorate/v1/ChangeOptions.ts';

export interface MemberChangeRequest {
  'add'?: (_quorate_v1_Member | null);
  'replace'?: (_quorate_v1_MemberReplacement | null);
  'set'?: (_quorate_v1_TargetMembers | null);
  'options'?: (_quorate_v1_ChangeOptions | null);
  'change'?: "add"|"replace"|"set";
}

export interface MemberChangeRequest__Output {
  'add'?: (_quorate_v1_Member__Output | null);
  'replace'?: (_quorate_v1_MemberReplacement__Output | null);
  'set'?: (_quorate_v1_TargetMembers__Output | null);
  'options': (_quorate_v1_ChangeOptions__Output | null);
  'change'?: "add"|"replace"|"set";
}

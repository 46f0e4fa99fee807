// Original file: quorate/v1/cluster.proto

import type { Member as _quorate_v1_Member, Member__Output as _quorate_v1_Member__Output } from '../../quorate/v1/Member.ts';

export interface TargetMembers {
  'members'?: (_quorate_v1_Member)[];
}

export interface TargetMembers__Output {
  'members': (_quorate_v1_Member__Output)[];
}

// Original file: quorate/v1/cluster.proto

import type { Member as _quorate_v1_Member, Member__Output as _quorate_v1_Member__Output } from '../../quorate/v1/Member.ts';

export interface MemberReplacement {
  'oldName'?: (string);
  'member'?: (_quorate_v1_Member | null);
}

export interface MemberReplacement__Output {
  'oldName': (string);
  'member': (_quorate_v1_Member__Output | null);
}

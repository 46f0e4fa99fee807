// Original file: quorate/v1/cluster.proto

import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from '../../quorate/v1/ResponseHeader.ts';
import type { Member as _quorate_v1_Member, Member__Output as _quorate_v1_Member__Output } from '../../quorate/v1/Member.ts';
import type { ChangeProgress as _quorate_v1_ChangeProgress, ChangeProgress__Output as _quorate_v1_ChangeProgress__Output } from '../../quorate/v1/ChangeProgress.ts';
import type { Change as _quorate_v1_Change, Change__Output as _quorate_v1_Change__Output } from '../../quorate/v1/Change.ts';

export interface MemberWatchResponse {
  'header'?: (_quorate_v1_ResponseHeader | null);
  'members'?: (_quorate_v1_Member)[];
  'joining'?: (_quorate_v1_Member)[];
  'joint'?: (boolean);
  'progress'?: (_quorate_v1_ChangeProgress | null);
  'changes'?: (_quorate_v1_Change)[];
  'unreachable'?: (string)[];
  '_progress'?: "progress";
}

export interface MemberWatchResponse__Output {
  'header': (_quorate_v1_ResponseHeader__Output | null);
  'members': (_quorate_v1_Member__Output)[];
  'joining': (_quorate_v1_Member__Output)[];
  'joint': (boolean);
  'progress'?: (_quorate_v1_ChangeProgress__Output | null);
  'changes': (_quorate_v1_Change__Output)[];
  'unreachable': (string)[];
  '_progress'?: "progress";
}

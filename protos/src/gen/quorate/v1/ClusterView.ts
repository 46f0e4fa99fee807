// Original file: quorate/v1/standby.proto

import type { Member as _quorate_v1_Member, Member__Output as _quorate_v1_Member__Output } from '../../quorate/v1/Member.ts';
import type { Long } from '@grpc/proto-loader';

export interface ClusterView {
  'clusterId'?: (string);
  'epoch'?: (number | string | Long);
  'level'?: (number);
  'members'?: (_quorate_v1_Member)[];
  'joining'?: (_quorate_v1_Member)[];
}

export interface ClusterView__Output {
  'clusterId': (string);
  'epoch': (string);
  'level': (number);
  'members': (_quorate_v1_Member__Output)[];
  'joining': (_quorate_v1_Member__Output)[];
}

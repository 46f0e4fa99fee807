// Original file: quorate/v1/standby.proto

import type { Member as _quorate_v1_Member, Member__Output as _quorate_v1_Member__Output } from '../../quorate/v1/Member.ts';

export interface RegisterRequest {
  'node'?: (_quorate_v1_Member | null);
  'token'?: (string);
  'clusterId'?: (string);
  'machines'?: (string)[];
  'peerKeys'?: (string);
  'stopping'?: (boolean);
}

export interface RegisterRequest__Output {
  'node': (_quorate_v1_Member__Output | null);
  'token': (string);
  'clusterId': (string);
  'machines': (string)[];
  'peerKeys': (string);
  'stopping': (boolean);
}

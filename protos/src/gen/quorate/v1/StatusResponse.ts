// Original file: quorate/v1/maintenance.proto

import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from '../../quorate/v1/ResponseHeader.ts';
import type { Collection as _quorate_v1_Collection, Collection__Output as _quorate_v1_Collection__Output } from '../../quorate/v1/Collection.ts';
import type { MemberStanding as _quorate_v1_MemberStanding, MemberStanding__Output as _quorate_v1_MemberStanding__Output } from '../../quorate/v1/MemberStanding.ts';
import type { HealthReport as _quorate_v1_HealthReport, HealthReport__Output as _quorate_v1_HealthReport__Output } from '../../quorate/v1/HealthReport.ts';
import type { Long } from '@grpc/proto-loader';

export interface StatusResponse {
  'header'?: (_quorate_v1_ResponseHeader | null);
  'version'?: (string);
  'storeId'?: (string);
  'stage'?: (string);
  'joint'?: (boolean);
  'members'?: (number | string | Long);
  'registers'?: (number | string | Long);
  'durableSequence'?: (number | string | Long);
  'pendingOperations'?: (number | string | Long);
  'insecure'?: (boolean);
  'machines'?: (string)[];
  'collection'?: (_quorate_v1_Collection | null);
  'standings'?: (_quorate_v1_MemberStanding)[];
  'level'?: (number | string | Long);
  'storeLevel'?: (number | string | Long);
  'role'?: (string);
  'zone'?: (string);
  'failuresTolerated'?: (number);
  'degraded'?: (boolean);
  'health'?: (_quorate_v1_HealthReport | null);
  '_failuresTolerated'?: "failuresTolerated";
}

export interface StatusResponse__Output {
  'header': (_quorate_v1_ResponseHeader__Output | null);
  'version': (string);
  'storeId': (string);
  'stage': (string);
  'joint': (boolean);
  'members': (string);
  'registers': (string);
  'durableSequence': (string);
  'pendingOperations': (string);
  'insecure': (boolean);
  'machines': (string)[];
  'collection': (_quorate_v1_Collection__Output | null);
  'standings': (_quorate_v1_MemberStanding__Output)[];
  'level': (string);
  'storeLevel': (string);
  'role': (string);
  'zone': (string);
  'failuresTolerated'?: (number);
  'degraded': (boolean);
  'health': (_quorate_v1_HealthReport__Output | null);
  '_failuresTolerated'?: "failuresTolerated";
}

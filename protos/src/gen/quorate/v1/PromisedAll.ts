// Original file: quorate/v1/peer.proto

import type { RecordSummary as _quorate_v1_RecordSummary, RecordSummary__Output as _quorate_v1_RecordSummary__Output } from '../../quorate/v1/RecordSummary.ts';
import type { KeyReport as _quorate_v1_KeyReport, KeyReport__Output as _quorate_v1_KeyReport__Output } from '../../quorate/v1/KeyReport.ts';
import type { Ballot as _quorate_v1_Ballot, Ballot__Output as _quorate_v1_Ballot__Output } from '../../quorate/v1/Ballot.ts';

export interface PromisedAll {
  'records'?: (_quorate_v1_RecordSummary)[];
  'reports'?: (_quorate_v1_KeyReport)[];
  'floor'?: (_quorate_v1_Ballot | null);
}

export interface PromisedAll__Output {
  'records': (_quorate_v1_RecordSummary__Output)[];
  'reports': (_quorate_v1_KeyReport__Output)[];
  'floor': (_quorate_v1_Ballot__Output | null);
}

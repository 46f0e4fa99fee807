// Original file: quorate/v1/failure.proto

import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from '../../quorate/v1/ResponseHeader.ts';
import type { ListedFailure as _quorate_v1_ListedFailure, ListedFailure__Output as _quorate_v1_ListedFailure__Output } from '../../quorate/v1/ListedFailure.ts';

export interface ListFailuresResponse {
  'header'?: (_quorate_v1_ResponseHeader | null);
  'failures'?: (_quorate_v1_ListedFailure)[];
  'next'?: (string);
}

export interface ListFailuresResponse__Output {
  'header': (_quorate_v1_ResponseHeader__Output | null);
  'failures': (_quorate_v1_ListedFailure__Output)[];
  'next': (string);
}

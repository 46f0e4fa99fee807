// Original file: quorate/v1/kv.proto

import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from '../../quorate/v1/ResponseHeader.ts';
import type { ListEntry as _quorate_v1_ListEntry, ListEntry__Output as _quorate_v1_ListEntry__Output } from '../../quorate/v1/ListEntry.ts';
import type { Long } from '@grpc/proto-loader';

export interface ListResponse {
  'header'?: (_quorate_v1_ResponseHeader | null);
  'entries'?: (_quorate_v1_ListEntry)[];
  'next'?: (string);
  'mark'?: (string);
  'compared'?: (number | string | Long);
}

export interface ListResponse__Output {
  'header': (_quorate_v1_ResponseHeader__Output | null);
  'entries': (_quorate_v1_ListEntry__Output)[];
  'next': (string);
  'mark': (string);
  'compared': (string);
}

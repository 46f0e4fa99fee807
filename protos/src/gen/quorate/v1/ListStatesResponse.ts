// Original file: quorate/v1/machine.proto

import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from '../../quorate/v1/ResponseHeader.ts';
import type { ListedState as _quorate_v1_ListedState, ListedState__Output as _quorate_v1_ListedState__Output } from '../../quorate/v1/ListedState.ts';
import type { Long } from '@grpc/proto-loader';

export interface ListStatesResponse {
  'header'?: (_quorate_v1_ResponseHeader | null);
  'states'?: (_quorate_v1_ListedState)[];
  'next'?: (string);
  'mark'?: (string);
  'compared'?: (number | string | Long);
}

export interface ListStatesResponse__Output {
  'header': (_quorate_v1_ResponseHeader__Output | null);
  'states': (_quorate_v1_ListedState__Output)[];
  'next': (string);
  'mark': (string);
  'compared': (string);
}

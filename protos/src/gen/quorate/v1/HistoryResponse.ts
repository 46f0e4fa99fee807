// Original file: quorate/v1/instance.proto

import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from '../../quorate/v1/ResponseHeader.ts';

export interface HistoryResponse {
  'header'?: (_quorate_v1_ResponseHeader | null);
  'historyJson'?: (string);
}

export interface HistoryResponse__Output {
  'header': (_quorate_v1_ResponseHeader__Output | null);
  'historyJson': (string);
}

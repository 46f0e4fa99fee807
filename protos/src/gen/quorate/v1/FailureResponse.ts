// Original file: quorate/v1/failure.proto

import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from '../../quorate/v1/ResponseHeader.ts';

export interface FailureResponse {
  'header'?: (_quorate_v1_ResponseHeader | null);
  'found'?: (boolean);
}

export interface FailureResponse__Output {
  'header': (_quorate_v1_ResponseHeader__Output | null);
  'found': (boolean);
}

// Original file: quorate/v1/auth.proto

import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from '../../quorate/v1/ResponseHeader.ts';

export interface AuthChangeResponse {
  'header'?: (_quorate_v1_ResponseHeader | null);
  'token'?: (string);
  'tokenId'?: (string);
  'warning'?: (string);
}

export interface AuthChangeResponse__Output {
  'header': (_quorate_v1_ResponseHeader__Output | null);
  'token': (string);
  'tokenId': (string);
  'warning': (string);
}

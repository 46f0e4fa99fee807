// Original file: quorate/v1/deployment.proto

import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from '../../quorate/v1/ResponseHeader.ts';

export interface FetchCodeResponse {
  'header'?: (_quorate_v1_ResponseHeader | null);
  'content'?: (Buffer | Uint8Array | string);
}

export interface FetchCodeResponse__Output {
  'header': (_quorate_v1_ResponseHeader__Output | null);
  'content': (Buffer);
}

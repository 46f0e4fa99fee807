// Original file: quorate/v1/standby.proto

import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from '../../quorate/v1/ResponseHeader.ts';
import type { ClusterView as _quorate_v1_ClusterView, ClusterView__Output as _quorate_v1_ClusterView__Output } from '../../quorate/v1/ClusterView.ts';

export interface RegisterResponse {
  'header'?: (_quorate_v1_ResponseHeader | null);
  'view'?: (_quorate_v1_ClusterView | null);
}

export interface RegisterResponse__Output {
  'header': (_quorate_v1_ResponseHeader__Output | null);
  'view': (_quorate_v1_ClusterView__Output | null);
}

// Original file: quorate/v1/standby.proto

import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from '../../quorate/v1/ResponseHeader.ts';
import type { ClusterView as _quorate_v1_ClusterView, ClusterView__Output as _quorate_v1_ClusterView__Output } from '../../quorate/v1/ClusterView.ts';
import type { RegisterCopy as _quorate_v1_RegisterCopy, RegisterCopy__Output as _quorate_v1_RegisterCopy__Output } from '../../quorate/v1/RegisterCopy.ts';

export interface HeartbeatResponse {
  'header'?: (_quorate_v1_ResponseHeader | null);
  'view'?: (_quorate_v1_ClusterView | null);
  'storeId'?: (string);
  'serving'?: (boolean);
  'registered'?: (boolean);
  'invited'?: (boolean);
  'directory'?: (_quorate_v1_RegisterCopy | null);
  'users'?: (_quorate_v1_RegisterCopy | null);
}

export interface HeartbeatResponse__Output {
  'header': (_quorate_v1_ResponseHeader__Output | null);
  'view': (_quorate_v1_ClusterView__Output | null);
  'storeId': (string);
  'serving': (boolean);
  'registered': (boolean);
  'invited': (boolean);
  'directory': (_quorate_v1_RegisterCopy__Output | null);
  'users': (_quorate_v1_RegisterCopy__Output | null);
}

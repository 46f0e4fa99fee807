// Original file: quorate/v1/instance.proto

import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from '../../quorate/v1/ResponseHeader.ts';
import type { ListedInstance as _quorate_v1_ListedInstance, ListedInstance__Output as _quorate_v1_ListedInstance__Output } from '../../quorate/v1/ListedInstance.ts';

export interface ListInstancesResponse {
  'header'?: (_quorate_v1_ResponseHeader | null);
  'instances'?: (_quorate_v1_ListedInstance)[];
  'next'?: (string);
}

export interface ListInstancesResponse__Output {
  'header': (_quorate_v1_ResponseHeader__Output | null);
  'instances': (_quorate_v1_ListedInstance__Output)[];
  'next': (string);
}

// Original file: quorate/v1/kv.proto

import type { TxnCompare as _quorate_v1_TxnCompare, TxnCompare__Output as _quorate_v1_TxnCompare__Output } from '../../quorate/v1/TxnCompare.ts';
import type { TxnOperation as _quorate_v1_TxnOperation, TxnOperation__Output as _quorate_v1_TxnOperation__Output } from '../../quorate/v1/TxnOperation.ts';
import type { TxnRetry as _quorate_v1_TxnRetry, TxnRetry__Output as _quorate_v1_TxnRetry__Output } from '../../quorate/v1/TxnRetry.ts';

export interface TxnRequest {
  'compare'?: (_quorate_v1_TxnCompare)[];
  'success'?: (_quorate_v1_TxnOperation)[];
  'failure'?: (_quorate_v1_TxnOperation)[];
  'preview'?: (boolean);
  'retry'?: (_quorate_v1_TxnRetry | null);
  '_retry'?: "retry";
}

export interface TxnRequest__Output {
  'compare': (_quorate_v1_TxnCompare__Output)[];
  'success': (_quorate_v1_TxnOperation__Output)[];
  'failure': (_quorate_v1_TxnOperation__Output)[];
  'preview': (boolean);
  'retry'?: (_quorate_v1_TxnRetry__Output | null);
  '_retry'?: "retry";
}

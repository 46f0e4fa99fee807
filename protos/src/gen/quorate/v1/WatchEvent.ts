// Original file: quorate/v1/watch.proto

import type { Long } from '@grpc/proto-loader';

// Original file: quorate/v1/watch.proto

export const _quorate_v1_WatchEvent_Kind = {
  PUT: 'PUT',
  DELETE: 'DELETE',
  RESET: 'RESET',
  SYNCED: 'SYNCED',
  PROGRESS: 'PROGRESS',
} as const;

export type _quorate_v1_WatchEvent_Kind =
  | 'PUT'
  | 0
  | 'DELETE'
  | 1
  | 'RESET'
  | 2
  | 'SYNCED'
  | 3
  | 'PROGRESS'
  | 4

export type _quorate_v1_WatchEvent_Kind__Output = typeof _quorate_v1_WatchEvent_Kind[keyof typeof _quorate_v1_WatchEvent_Kind]

export interface WatchEvent {
  'kind'?: (_quorate_v1_WatchEvent_Kind);
  'key'?: (string);
  'value'?: (Buffer | Uint8Array | string);
  'revision'?: (string);
  'version'?: (number | string | Long);
  'position'?: (string);
  'more'?: (boolean);
  'outputJson'?: (string);
  '_outputJson'?: "outputJson";
}

export interface WatchEvent__Output {
  'kind': (_quorate_v1_WatchEvent_Kind__Output);
  'key': (string);
  'value': (Buffer);
  'revision': (string);
  'version': (string);
  'position': (string);
  'more': (boolean);
  'outputJson'?: (string);
  '_outputJson'?: "outputJson";
}

// Original file: quorate/v1/cluster.proto

import type { Long } from '@grpc/proto-loader';

// Original file: quorate/v1/cluster.proto

export const _quorate_v1_Change_AbortCause = {
  ABORT_CAUSE_UNSPECIFIED: 'ABORT_CAUSE_UNSPECIFIED',
  REQUESTED: 'REQUESTED',
  UNREACHABLE: 'UNREACHABLE',
  COPY_FAILED: 'COPY_FAILED',
  UNSAFE: 'UNSAFE',
} as const;

export type _quorate_v1_Change_AbortCause =
  | 'ABORT_CAUSE_UNSPECIFIED'
  | 0
  | 'REQUESTED'
  | 1
  | 'UNREACHABLE'
  | 2
  | 'COPY_FAILED'
  | 3
  | 'UNSAFE'
  | 4

export type _quorate_v1_Change_AbortCause__Output = typeof _quorate_v1_Change_AbortCause[keyof typeof _quorate_v1_Change_AbortCause]

// Original file: quorate/v1/cluster.proto

export const _quorate_v1_Change_State = {
  STATE_UNSPECIFIED: 'STATE_UNSPECIFIED',
  RUNNING: 'RUNNING',
  COMMITTED: 'COMMITTED',
  DONE: 'DONE',
  ABORTED: 'ABORTED',
} as const;

export type _quorate_v1_Change_State =
  | 'STATE_UNSPECIFIED'
  | 0
  | 'RUNNING'
  | 1
  | 'COMMITTED'
  | 2
  | 'DONE'
  | 3
  | 'ABORTED'
  | 4

export type _quorate_v1_Change_State__Output = typeof _quorate_v1_Change_State[keyof typeof _quorate_v1_Change_State]

export interface Change {
  'id'?: (string);
  'state'?: (_quorate_v1_Change_State);
  'epoch'?: (number | string | Long);
  'members'?: (string)[];
  'added'?: (string)[];
  'removed'?: (string)[];
  'moved'?: (string)[];
  'abortCause'?: (_quorate_v1_Change_AbortCause);
  'detail'?: (string);
}

export interface Change__Output {
  'id': (string);
  'state': (_quorate_v1_Change_State__Output);
  'epoch': (string);
  'members': (string)[];
  'added': (string)[];
  'removed': (string)[];
  'moved': (string)[];
  'abortCause': (_quorate_v1_Change_AbortCause__Output);
  'detail': (string);
}

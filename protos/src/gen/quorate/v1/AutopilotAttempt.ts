// Original file: quorate/v1/autopilot.proto

import type { AutopilotAction as _quorate_v1_AutopilotAction, AutopilotAction__Output as _quorate_v1_AutopilotAction__Output } from '../../quorate/v1/AutopilotAction.ts';
import type { Long } from '@grpc/proto-loader';

export interface AutopilotAttempt {
  'action'?: (_quorate_v1_AutopilotAction | null);
  'outcome'?: (string);
  'coordinator'?: (string);
  'startedMs'?: (number | string | Long);
  'error'?: (string);
}

export interface AutopilotAttempt__Output {
  'action': (_quorate_v1_AutopilotAction__Output | null);
  'outcome': (string);
  'coordinator': (string);
  'startedMs': (string);
  'error': (string);
}

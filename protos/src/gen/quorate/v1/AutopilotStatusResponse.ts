// Original file: quorate/v1/autopilot.proto

import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from '../../quorate/v1/ResponseHeader.ts';
import type { AutopilotAction as _quorate_v1_AutopilotAction, AutopilotAction__Output as _quorate_v1_AutopilotAction__Output } from '../../quorate/v1/AutopilotAction.ts';
import type { AutopilotNode as _quorate_v1_AutopilotNode, AutopilotNode__Output as _quorate_v1_AutopilotNode__Output } from '../../quorate/v1/AutopilotNode.ts';
import type { AutopilotAttempt as _quorate_v1_AutopilotAttempt, AutopilotAttempt__Output as _quorate_v1_AutopilotAttempt__Output } from '../../quorate/v1/AutopilotAttempt.ts';
import type { Long } from '@grpc/proto-loader';

export interface AutopilotStatusResponse {
  'header'?: (_quorate_v1_ResponseHeader | null);
  'state'?: (string);
  'reason'?: (string);
  'explanation'?: (string);
  'voters'?: (number);
  'replaceAfterMs'?: (number | string | Long);
  'next'?: (_quorate_v1_AutopilotAction | null);
  'waitMs'?: (number | string | Long);
  'nodes'?: (_quorate_v1_AutopilotNode)[];
  'history'?: (_quorate_v1_AutopilotAttempt)[];
  '_waitMs'?: "waitMs";
}

export interface AutopilotStatusResponse__Output {
  'header': (_quorate_v1_ResponseHeader__Output | null);
  'state': (string);
  'reason': (string);
  'explanation': (string);
  'voters': (number);
  'replaceAfterMs': (string);
  'next': (_quorate_v1_AutopilotAction__Output | null);
  'waitMs'?: (string);
  'nodes': (_quorate_v1_AutopilotNode__Output)[];
  'history': (_quorate_v1_AutopilotAttempt__Output)[];
  '_waitMs'?: "waitMs";
}

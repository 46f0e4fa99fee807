// Original file: quorate/v1/instance.proto

import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from '../../quorate/v1/ResponseHeader.ts';
import type { PendingAlarm as _quorate_v1_PendingAlarm, PendingAlarm__Output as _quorate_v1_PendingAlarm__Output } from '../../quorate/v1/PendingAlarm.ts';
import type { PendingMessage as _quorate_v1_PendingMessage, PendingMessage__Output as _quorate_v1_PendingMessage__Output } from '../../quorate/v1/PendingMessage.ts';
import type { PendingEffect as _quorate_v1_PendingEffect, PendingEffect__Output as _quorate_v1_PendingEffect__Output } from '../../quorate/v1/PendingEffect.ts';
import type { Long } from '@grpc/proto-loader';

export interface DescribeInstanceResponse {
  'header'?: (_quorate_v1_ResponseHeader | null);
  'status'?: (string);
  'stateJson'?: (string);
  'outputJson'?: (string);
  'revision'?: (string);
  'version'?: (number | string | Long);
  'pausedAtMs'?: (number | string | Long);
  'migrationError'?: (string);
  'alarms'?: (_quorate_v1_PendingAlarm)[];
  'messages'?: (_quorate_v1_PendingMessage)[];
  'effects'?: (_quorate_v1_PendingEffect)[];
  '_outputJson'?: "outputJson";
  '_pausedAtMs'?: "pausedAtMs";
  '_migrationError'?: "migrationError";
}

export interface DescribeInstanceResponse__Output {
  'header': (_quorate_v1_ResponseHeader__Output | null);
  'status': (string);
  'stateJson': (string);
  'outputJson'?: (string);
  'revision': (string);
  'version': (string);
  'pausedAtMs'?: (string);
  'migrationError'?: (string);
  'alarms': (_quorate_v1_PendingAlarm__Output)[];
  'messages': (_quorate_v1_PendingMessage__Output)[];
  'effects': (_quorate_v1_PendingEffect__Output)[];
  '_outputJson'?: "outputJson";
  '_pausedAtMs'?: "pausedAtMs";
  '_migrationError'?: "migrationError";
}

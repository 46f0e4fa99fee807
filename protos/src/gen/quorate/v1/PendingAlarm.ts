// Original file: quorate/v1/machine.proto

import type { Long } from '@grpc/proto-loader';

export interface PendingAlarm {
  'name'?: (string);
  'atMs'?: (number | string | Long);
  'transition'?: (string);
  'inputJson'?: (string);
  'everyMs'?: (number | string | Long);
  'cron'?: (string);
  'timeZone'?: (string);
}

export interface PendingAlarm__Output {
  'name': (string);
  'atMs': (string);
  'transition': (string);
  'inputJson': (string);
  'everyMs': (string);
  'cron': (string);
  'timeZone': (string);
}

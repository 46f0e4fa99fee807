// Original file: quorate/v1/autopilot.proto

import type { Long } from '@grpc/proto-loader';

export interface AutopilotNode {
  'name'?: (string);
  'role'?: (string);
  'zone'?: (string);
  'health'?: (string);
  'silentMs'?: (number | string | Long);
  'note'?: (string);
}

export interface AutopilotNode__Output {
  'name': (string);
  'role': (string);
  'zone': (string);
  'health': (string);
  'silentMs': (string);
  'note': (string);
}

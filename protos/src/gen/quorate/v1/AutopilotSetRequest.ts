// Original file: quorate/v1/autopilot.proto

import type { Long } from '@grpc/proto-loader';

export interface AutopilotSetRequest {
  'voters'?: (number);
  'replaceAfterMs'?: (number | string | Long);
  '_voters'?: "voters";
  '_replaceAfterMs'?: "replaceAfterMs";
}

export interface AutopilotSetRequest__Output {
  'voters'?: (number);
  'replaceAfterMs'?: (string);
  '_voters'?: "voters";
  '_replaceAfterMs'?: "replaceAfterMs";
}

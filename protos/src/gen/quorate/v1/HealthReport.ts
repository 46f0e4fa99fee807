// Original file: quorate/v1/maintenance.proto

import type { HealthProblem as _quorate_v1_HealthProblem, HealthProblem__Output as _quorate_v1_HealthProblem__Output } from '../../quorate/v1/HealthProblem.ts';

export interface HealthReport {
  'notReadyReason'?: (string);
  'notReadyMessage'?: (string);
  'problems'?: (_quorate_v1_HealthProblem)[];
}

export interface HealthReport__Output {
  'notReadyReason': (string);
  'notReadyMessage': (string);
  'problems': (_quorate_v1_HealthProblem__Output)[];
}

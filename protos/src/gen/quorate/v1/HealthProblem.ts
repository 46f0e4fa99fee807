// Original file: quorate/v1/maintenance.proto


export interface HealthProblem {
  'kind'?: (string);
  'member'?: (string);
  'message'?: (string);
  'advice'?: (string);
  'unhealthy'?: (boolean);
}

export interface HealthProblem__Output {
  'kind': (string);
  'member': (string);
  'message': (string);
  'advice': (string);
  'unhealthy': (boolean);
}

// Original file: quorate/v1/maintenance.proto


export interface SecurityFinding {
  'urgent'?: (boolean);
  'check'?: (string);
  'found'?: (string);
  'todo'?: (string);
}

export interface SecurityFinding__Output {
  'urgent': (boolean);
  'check': (string);
  'found': (string);
  'todo': (string);
}

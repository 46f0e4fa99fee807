// Original file: quorate/v1/deployment.proto


export interface RollbackRequest {
  'toFiles'?: (boolean);
  'force'?: (boolean);
  'skipCheck'?: (boolean);
  'dryRun'?: (boolean);
  'ifHash'?: (string);
  '_ifHash'?: "ifHash";
}

export interface RollbackRequest__Output {
  'toFiles': (boolean);
  'force': (boolean);
  'skipCheck': (boolean);
  'dryRun': (boolean);
  'ifHash'?: (string);
  '_ifHash'?: "ifHash";
}

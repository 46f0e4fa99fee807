// Original file: quorate/v1/deployment.proto


export interface DeployRequest {
  'bundle'?: (Buffer | Uint8Array | string);
  'force'?: (boolean);
  'skipCheck'?: (boolean);
  'dryRun'?: (boolean);
}

export interface DeployRequest__Output {
  'bundle': (Buffer);
  'force': (boolean);
  'skipCheck': (boolean);
  'dryRun': (boolean);
}

// Original file: quorate/v1/deployment.proto


export interface StageRequest {
  'reloadId'?: (string);
  'force'?: (boolean);
}

export interface StageRequest__Output {
  'reloadId': (string);
  'force': (boolean);
}

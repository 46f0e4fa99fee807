// Original file: quorate/v1/failure.proto


export interface FailureRequest {
  'failureId'?: (string);
  'takeOver'?: (boolean);
}

export interface FailureRequest__Output {
  'failureId': (string);
  'takeOver': (boolean);
}

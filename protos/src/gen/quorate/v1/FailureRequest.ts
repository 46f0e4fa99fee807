// Original file: quorate/v1/failure.proto


export interface FailureRequest {
  'failureId'?: (string);
}

export interface FailureRequest__Output {
  'failureId': (string);
}

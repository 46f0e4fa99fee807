// Original file: quorate/v1/deployment.proto


export interface FetchCodeRequest {
  'hash'?: (string);
}

export interface FetchCodeRequest__Output {
  'hash': (string);
}

// Original file: quorate/v1/deployment.proto


export interface ReloadRequest {
  'reloadId'?: (string);
}

export interface ReloadRequest__Output {
  'reloadId': (string);
}

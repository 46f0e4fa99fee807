// Original file: quorate/v1/maintenance.proto


export interface StatusRequest {
  'checkHealth'?: (boolean);
}

export interface StatusRequest__Output {
  'checkHealth': (boolean);
}

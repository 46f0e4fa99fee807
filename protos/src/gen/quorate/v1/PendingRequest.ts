// Original file: quorate/v1/machine.proto


export interface PendingRequest {
  'machine'?: (string);
  'id'?: (string);
}

export interface PendingRequest__Output {
  'machine': (string);
  'id': (string);
}

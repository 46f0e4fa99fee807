// Original file: quorate/v1/failure.proto


export interface ListFailuresRequest {
  'machine'?: (string);
  'id'?: (string);
  'kind'?: (string);
  'after'?: (string);
  'limit'?: (number);
}

export interface ListFailuresRequest__Output {
  'machine': (string);
  'id': (string);
  'kind': (string);
  'after': (string);
  'limit': (number);
}

// Original file: quorate/v1/instance.proto


export interface ListInstancesRequest {
  'condition'?: (string);
  'machine'?: (string);
  'after'?: (string);
  'limit'?: (number);
}

export interface ListInstancesRequest__Output {
  'condition': (string);
  'machine': (string);
  'after': (string);
  'limit': (number);
}

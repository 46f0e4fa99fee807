// Original file: quorate/v1/machine.proto


export interface ListStatesRequest {
  'machine'?: (string);
  'after'?: (string);
  'limit'?: (number);
  'prefix'?: (string);
  'reverse'?: (boolean);
  'snapshot'?: (boolean);
  'mark'?: (string);
  'noSnapshot'?: (boolean);
  'release'?: (boolean);
}

export interface ListStatesRequest__Output {
  'machine': (string);
  'after': (string);
  'limit': (number);
  'prefix': (string);
  'reverse': (boolean);
  'snapshot': (boolean);
  'mark': (string);
  'noSnapshot': (boolean);
  'release': (boolean);
}

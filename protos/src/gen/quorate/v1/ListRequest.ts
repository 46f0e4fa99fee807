// Original file: quorate/v1/kv.proto


export interface ListRequest {
  'prefix'?: (string);
  'after'?: (string);
  'limit'?: (number);
  'keysOnly'?: (boolean);
  'reverse'?: (boolean);
  'snapshot'?: (boolean);
  'mark'?: (string);
  'keys'?: (string)[];
  'withTtl'?: (boolean);
  'noSnapshot'?: (boolean);
  'release'?: (boolean);
}

export interface ListRequest__Output {
  'prefix': (string);
  'after': (string);
  'limit': (number);
  'keysOnly': (boolean);
  'reverse': (boolean);
  'snapshot': (boolean);
  'mark': (string);
  'keys': (string)[];
  'withTtl': (boolean);
  'noSnapshot': (boolean);
  'release': (boolean);
}

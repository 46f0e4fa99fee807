// Original file: quorate/v1/kv.proto


export interface DeletePrefixRequest {
  'prefix'?: (string);
  'all'?: (boolean);
  'after'?: (string);
}

export interface DeletePrefixRequest__Output {
  'prefix': (string);
  'all': (boolean);
  'after': (string);
}

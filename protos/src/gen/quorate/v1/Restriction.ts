// Original file: quorate/v1/auth.proto


export interface Restriction {
  'enabled'?: (boolean);
  'readableKey'?: (string);
  'joinUrls'?: (string)[];
}

export interface Restriction__Output {
  'enabled': (boolean);
  'readableKey': (string);
  'joinUrls': (string)[];
}

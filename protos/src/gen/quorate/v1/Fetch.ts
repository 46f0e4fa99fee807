// Original file: quorate/v1/peer.proto


export interface Fetch {
  'keys'?: (string)[];
  'bytesMax'?: (number);
}

export interface Fetch__Output {
  'keys': (string)[];
  'bytesMax': (number);
}

// Original file: quorate/v1/peer.proto


export interface Forget {
  'ids'?: (string)[];
}

export interface Forget__Output {
  'ids': (string)[];
}

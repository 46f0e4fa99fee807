// Original file: quorate/v1/peer.proto


export interface Relayed {
  'response'?: (Buffer | Uint8Array | string);
  '_response'?: "response";
}

export interface Relayed__Output {
  'response'?: (Buffer);
  '_response'?: "response";
}

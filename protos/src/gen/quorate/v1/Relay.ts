// Original file: quorate/v1/peer.proto


export interface Relay {
  'process'?: (string);
  'sequence'?: (number | string);
  'timeoutMs'?: (number | string);
  'request'?: (Buffer | Uint8Array | string);
}

export interface Relay__Output {
  'process': (string);
  'sequence': (number);
  'timeoutMs': (number);
  'request': (Buffer);
}

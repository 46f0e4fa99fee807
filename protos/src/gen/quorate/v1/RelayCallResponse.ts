// Original file: quorate/v1/standby.proto


export interface RelayCallResponse {
  'response'?: (Buffer | Uint8Array | string);
}

export interface RelayCallResponse__Output {
  'response': (Buffer);
}

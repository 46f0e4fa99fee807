// Original file: quorate/v1/standby.proto


export interface RelayCallRequest {
  'form'?: (string);
  'request'?: (Buffer | Uint8Array | string);
}

export interface RelayCallRequest__Output {
  'form': (string);
  'request': (Buffer);
}

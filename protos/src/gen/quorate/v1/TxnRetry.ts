// Original file: quorate/v1/kv.proto


export interface TxnRetry {
  'id'?: (string);
  'ageMs'?: (number);
  'reserveMs'?: (number);
}

export interface TxnRetry__Output {
  'id': (string);
  'ageMs': (number);
  'reserveMs': (number);
}

// Original file: quorate/v1/peer.proto


export interface RecordSummary {
  'id'?: (string);
  'keys'?: (string)[];
  'committed'?: (boolean);
}

export interface RecordSummary__Output {
  'id': (string);
  'keys': (string)[];
  'committed': (boolean);
}

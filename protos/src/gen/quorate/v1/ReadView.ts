// Original file: quorate/v1/peer.proto


export interface ReadView {
  'list'?: (string);
  'from'?: (string);
  'end'?: (string);
  'entriesMax'?: (number);
  '_end'?: "end";
}

export interface ReadView__Output {
  'list': (string);
  'from': (string);
  'end'?: (string);
  'entriesMax': (number);
  '_end'?: "end";
}

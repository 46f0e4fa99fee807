// Original file: quorate/v1/peer.proto


export interface Hello {
  'protocol'?: (number);
  'cluster'?: (string);
  'node'?: (string);
  'store'?: (string);
  'process'?: (string);
  'speaks'?: (number);
  'restoredFrom'?: (string);
  '_cluster'?: "cluster";
  '_speaks'?: "speaks";
  '_restoredFrom'?: "restoredFrom";
}

export interface Hello__Output {
  'protocol': (number);
  'cluster'?: (string);
  'node': (string);
  'store': (string);
  'process': (string);
  'speaks'?: (number);
  'restoredFrom'?: (string);
  '_cluster'?: "cluster";
  '_speaks'?: "speaks";
  '_restoredFrom'?: "restoredFrom";
}

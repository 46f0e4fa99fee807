// Original file: quorate/v1/cluster.proto


export interface Member {
  'name'?: (string);
  'storeId'?: (string);
  'peerUrl'?: (string);
  'role'?: (string);
  'zone'?: (string);
  'neverPromote'?: (boolean);
  '_neverPromote'?: "neverPromote";
}

export interface Member__Output {
  'name': (string);
  'storeId': (string);
  'peerUrl': (string);
  'role': (string);
  'zone': (string);
  'neverPromote'?: (boolean);
  '_neverPromote'?: "neverPromote";
}

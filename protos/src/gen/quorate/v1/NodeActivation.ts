// Original file: quorate/v1/deployment.proto


export interface NodeActivation {
  'node'?: (string);
  'state'?: (string);
  'problem'?: (string);
}

export interface NodeActivation__Output {
  'node': (string);
  'state': (string);
  'problem': (string);
}

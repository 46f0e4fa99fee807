// Original file: quorate/v1/instance.proto


export interface ReplaceStateRequest {
  'machine'?: (string);
  'id'?: (string);
  'stateJson'?: (string);
  'ifRevision'?: (string);
}

export interface ReplaceStateRequest__Output {
  'machine': (string);
  'id': (string);
  'stateJson': (string);
  'ifRevision': (string);
}

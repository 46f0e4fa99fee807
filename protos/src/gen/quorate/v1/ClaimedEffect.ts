// Original file: quorate/v1/effect.proto


export interface ClaimedEffect {
  'id'?: (string);
  'effectId'?: (string);
  'claim'?: (string);
  'name'?: (string);
  'type'?: (string);
  'inputJson'?: (string);
  'attempt'?: (number);
  'timeoutMs'?: (number);
  'usesOutput'?: (boolean);
}

export interface ClaimedEffect__Output {
  'id': (string);
  'effectId': (string);
  'claim': (string);
  'name': (string);
  'type': (string);
  'inputJson': (string);
  'attempt': (number);
  'timeoutMs': (number);
  'usesOutput': (boolean);
}

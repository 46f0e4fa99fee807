// Original file: quorate/v1/effect.proto


export interface EffectFailRequest {
  'machine'?: (string);
  'id'?: (string);
  'claim'?: (string);
  'message'?: (string);
  'code'?: (string);
  'dataJson'?: (string);
  'permanent'?: (boolean);
}

export interface EffectFailRequest__Output {
  'machine': (string);
  'id': (string);
  'claim': (string);
  'message': (string);
  'code': (string);
  'dataJson': (string);
  'permanent': (boolean);
}

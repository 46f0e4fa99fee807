// Original file: quorate/v1/effect.proto


export interface EffectCompleteRequest {
  'machine'?: (string);
  'id'?: (string);
  'effectId'?: (string);
  'outputJson'?: (string);
}

export interface EffectCompleteRequest__Output {
  'machine': (string);
  'id': (string);
  'effectId': (string);
  'outputJson': (string);
}

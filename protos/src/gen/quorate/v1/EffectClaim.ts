// Original file: quorate/v1/effect.proto


export interface EffectClaim {
  'id'?: (string);
  'claim'?: (string);
}

export interface EffectClaim__Output {
  'id': (string);
  'claim': (string);
}

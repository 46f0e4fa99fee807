// Original file: quorate/v1/effect.proto


export interface EffectClaim {
  'id'?: (string);
  'claim'?: (string);
  'finished'?: (boolean);
  'preparing'?: (boolean);
}

export interface EffectClaim__Output {
  'id': (string);
  'claim': (string);
  'finished': (boolean);
  'preparing': (boolean);
}

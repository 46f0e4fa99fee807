// Original file: quorate/v1/instance.proto


export interface RepairEffectRequest {
  'machine'?: (string);
  'id'?: (string);
  'effect'?: (string);
}

export interface RepairEffectRequest__Output {
  'machine': (string);
  'id': (string);
  'effect': (string);
}

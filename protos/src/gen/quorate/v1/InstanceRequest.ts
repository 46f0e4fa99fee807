// Original file: quorate/v1/instance.proto


export interface InstanceRequest {
  'machine'?: (string);
  'id'?: (string);
}

export interface InstanceRequest__Output {
  'machine': (string);
  'id': (string);
}

// Original file: quorate/v1/auth.proto


export interface NamespaceSeal {
  'enabled'?: (boolean);
  'namespace'?: (string);
}

export interface NamespaceSeal__Output {
  'enabled': (boolean);
  'namespace': (string);
}

// Original file: quorate/v1/peer.proto


export interface ChangeRecord {
  'id'?: (string);
  'epoch'?: (number | string);
  'digest'?: (string);
  'members'?: (string)[];
  'added'?: (string)[];
  'removed'?: (string)[];
  'moved'?: (string)[];
  'abortCause'?: (string);
  'detail'?: (string);
  '_digest'?: "digest";
  '_abortCause'?: "abortCause";
}

export interface ChangeRecord__Output {
  'id': (string);
  'epoch': (number);
  'digest'?: (string);
  'members': (string)[];
  'added': (string)[];
  'removed': (string)[];
  'moved': (string)[];
  'abortCause'?: (string);
  'detail': (string);
  '_digest'?: "digest";
  '_abortCause'?: "abortCause";
}

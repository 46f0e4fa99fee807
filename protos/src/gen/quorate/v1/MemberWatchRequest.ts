// Original file: quorate/v1/cluster.proto


export interface MemberWatchRequest {
  'withChanges'?: (boolean);
}

export interface MemberWatchRequest__Output {
  'withChanges': (boolean);
}

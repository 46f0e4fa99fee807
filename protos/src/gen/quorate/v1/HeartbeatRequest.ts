// Original file: quorate/v1/standby.proto

import type { Long } from '@grpc/proto-loader';

export interface HeartbeatRequest {
  'storeId'?: (string);
  'token'?: (string);
  'directoryVersion'?: (number | string | Long);
  'usersVersion'?: (number | string | Long);
  'readUsers'?: (boolean);
}

export interface HeartbeatRequest__Output {
  'storeId': (string);
  'token': (string);
  'directoryVersion': (string);
  'usersVersion': (string);
  'readUsers': (boolean);
}

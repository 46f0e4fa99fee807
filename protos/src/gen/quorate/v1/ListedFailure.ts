// Original file: quorate/v1/failure.proto

import type { Long } from '@grpc/proto-loader';

export interface ListedFailure {
  'failureId'?: (string);
  'kind'?: (string);
  'machine'?: (string);
  'id'?: (string);
  'reason'?: (string);
  'message'?: (string);
  'code'?: (string);
  'failedAtMs'?: (number | string | Long);
  'count'?: (number | string | Long);
  'name'?: (string);
  'transition'?: (string);
  'inputJson'?: (string);
  'toMachine'?: (string);
  'toId'?: (string);
  'type'?: (string);
  'effectId'?: (string);
  'stack'?: (string);
}

export interface ListedFailure__Output {
  'failureId': (string);
  'kind': (string);
  'machine': (string);
  'id': (string);
  'reason': (string);
  'message': (string);
  'code': (string);
  'failedAtMs': (string);
  'count': (string);
  'name': (string);
  'transition': (string);
  'inputJson': (string);
  'toMachine': (string);
  'toId': (string);
  'type': (string);
  'effectId': (string);
  'stack': (string);
}

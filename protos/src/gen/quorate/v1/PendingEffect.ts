// Original file: quorate/v1/machine.proto

import type { Long } from '@grpc/proto-loader';

export interface PendingEffect {
  'name'?: (string);
  'effectId'?: (string);
  'type'?: (string);
  'inputJson'?: (string);
  'running'?: (boolean);
  'attempt'?: (number);
  'attempts'?: (number);
  'atMs'?: (number | string | Long);
  'queue'?: (string);
  'error'?: (string);
  'limitJson'?: (string);
  'replacements'?: (number);
  'pendingSinceMs'?: (number | string | Long);
  '_replacements'?: "replacements";
  '_pendingSinceMs'?: "pendingSinceMs";
}

export interface PendingEffect__Output {
  'name': (string);
  'effectId': (string);
  'type': (string);
  'inputJson': (string);
  'running': (boolean);
  'attempt': (number);
  'attempts': (number);
  'atMs': (string);
  'queue': (string);
  'error': (string);
  'limitJson': (string);
  'replacements'?: (number);
  'pendingSinceMs'?: (string);
  '_replacements'?: "replacements";
  '_pendingSinceMs'?: "pendingSinceMs";
}

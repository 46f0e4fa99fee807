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
  'stack'?: (string);
  'cause'?: (string);
  '_replacements'?: "replacements";
  '_pendingSinceMs'?: "pendingSinceMs";
  '_stack'?: "stack";
  '_cause'?: "cause";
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
  'stack'?: (string);
  'cause'?: (string);
  '_replacements'?: "replacements";
  '_pendingSinceMs'?: "pendingSinceMs";
  '_stack'?: "stack";
  '_cause'?: "cause";
}

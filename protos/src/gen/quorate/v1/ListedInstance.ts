// Original file: quorate/v1/instance.proto

import type { Long } from '@grpc/proto-loader';

export interface ListedInstance {
  'machine'?: (string);
  'id'?: (string);
  'effect'?: (string);
  'error'?: (string);
  'cause'?: (string);
  'atMs'?: (number | string | Long);
  '_effect'?: "effect";
  '_error'?: "error";
  '_cause'?: "cause";
  '_atMs'?: "atMs";
}

export interface ListedInstance__Output {
  'machine': (string);
  'id': (string);
  'effect'?: (string);
  'error'?: (string);
  'cause'?: (string);
  'atMs'?: (string);
  '_effect'?: "effect";
  '_error'?: "error";
  '_cause'?: "cause";
  '_atMs'?: "atMs";
}

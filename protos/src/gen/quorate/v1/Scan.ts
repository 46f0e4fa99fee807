// Original file: quorate/v1/peer.proto

import type { Long } from '@grpc/proto-loader';

export interface Scan {
  'after'?: (string);
  'values'?: (boolean);
  'entriesMax'?: (number);
  'end'?: (string);
  'sum'?: (number | string | Long);
  'passing'?: (boolean);
  'bytesMax'?: (number);
  '_after'?: "after";
  '_end'?: "end";
}

export interface Scan__Output {
  'after'?: (string);
  'values': (boolean);
  'entriesMax': (number);
  'end'?: (string);
  'sum': (string);
  'passing': (boolean);
  'bytesMax': (number);
  '_after'?: "after";
  '_end'?: "end";
}

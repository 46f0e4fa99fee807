// Original file: quorate/v1/peer.proto

import type { Long } from '@grpc/proto-loader';

export interface ListRecords {
  'epoch'?: (number | string | Long);
  'offset'?: (number | string | Long);
}

export interface ListRecords__Output {
  'epoch': (string);
  'offset': (string);
}

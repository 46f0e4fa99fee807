// Original file: quorate/v1/cluster.proto

import type { Long } from '@grpc/proto-loader';

export interface ChangePreview {
  'failuresToleratedBefore'?: (number);
  'failuresToleratedAfter'?: (number);
  'copyTo'?: (string)[];
  'keysToCopy'?: (number | string | Long);
  'bytesToCopy'?: (number | string | Long);
  '_failuresToleratedBefore'?: "failuresToleratedBefore";
  '_failuresToleratedAfter'?: "failuresToleratedAfter";
  '_bytesToCopy'?: "bytesToCopy";
}

export interface ChangePreview__Output {
  'failuresToleratedBefore'?: (number);
  'failuresToleratedAfter'?: (number);
  'copyTo': (string)[];
  'keysToCopy': (string);
  'bytesToCopy'?: (string);
  '_failuresToleratedBefore'?: "failuresToleratedBefore";
  '_failuresToleratedAfter'?: "failuresToleratedAfter";
  '_bytesToCopy'?: "bytesToCopy";
}

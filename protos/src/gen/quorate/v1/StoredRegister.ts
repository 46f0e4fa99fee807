// Original file: quorate/v1/maintenance.proto

import type { PendingAlarm as _quorate_v1_PendingAlarm, PendingAlarm__Output as _quorate_v1_PendingAlarm__Output } from '../../quorate/v1/PendingAlarm.ts';
import type { Long } from '@grpc/proto-loader';

export interface StoredRegister {
  'kind'?: (string);
  'promised'?: (string);
  'accepted'?: (string);
  'bytes'?: (number | string | Long);
  'revision'?: (string);
  'version'?: (number | string | Long);
  'value'?: (Buffer | Uint8Array | string);
  'lease'?: (string);
  'heldBy'?: (string);
  'home'?: (string);
  'decided'?: (string);
  'unfinished'?: (string)[];
  'alarms'?: (_quorate_v1_PendingAlarm)[];
  'collection'?: (string);
  'messages'?: (number);
  'effects'?: (number);
  'stateless'?: (boolean);
  '_value'?: "value";
}

export interface StoredRegister__Output {
  'kind': (string);
  'promised': (string);
  'accepted': (string);
  'bytes': (string);
  'revision': (string);
  'version': (string);
  'value'?: (Buffer);
  'lease': (string);
  'heldBy': (string);
  'home': (string);
  'decided': (string);
  'unfinished': (string)[];
  'alarms': (_quorate_v1_PendingAlarm__Output)[];
  'collection': (string);
  'messages': (number);
  'effects': (number);
  'stateless': (boolean);
  '_value'?: "value";
}

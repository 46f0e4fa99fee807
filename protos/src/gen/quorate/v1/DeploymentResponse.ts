// Original file: quorate/v1/deployment.proto

import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from '../../quorate/v1/ResponseHeader.ts';
import type { MachineVersion as _quorate_v1_MachineVersion, MachineVersion__Output as _quorate_v1_MachineVersion__Output } from '../../quorate/v1/MachineVersion.ts';

export interface DeploymentResponse {
  'header'?: (_quorate_v1_ResponseHeader | null);
  'machines'?: (_quorate_v1_MachineVersion)[];
  'reloadable'?: (boolean);
  'hash'?: (string);
  'problem'?: (string);
  '_hash'?: "hash";
  '_problem'?: "problem";
}

export interface DeploymentResponse__Output {
  'header': (_quorate_v1_ResponseHeader__Output | null);
  'machines': (_quorate_v1_MachineVersion__Output)[];
  'reloadable': (boolean);
  'hash'?: (string);
  'problem'?: (string);
  '_hash'?: "hash";
  '_problem'?: "problem";
}

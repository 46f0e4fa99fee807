// Original file: quorate/v1/deployment.proto

import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from '../../quorate/v1/ResponseHeader.ts';
import type { MachineVersion as _quorate_v1_MachineVersion, MachineVersion__Output as _quorate_v1_MachineVersion__Output } from '../../quorate/v1/MachineVersion.ts';
import type { NodeActivation as _quorate_v1_NodeActivation, NodeActivation__Output as _quorate_v1_NodeActivation__Output } from '../../quorate/v1/NodeActivation.ts';

export interface DeployResponse {
  'header'?: (_quorate_v1_ResponseHeader | null);
  'hash'?: (string);
  'machines'?: (_quorate_v1_MachineVersion)[];
  'nodes'?: (_quorate_v1_NodeActivation)[];
}

export interface DeployResponse__Output {
  'header': (_quorate_v1_ResponseHeader__Output | null);
  'hash': (string);
  'machines': (_quorate_v1_MachineVersion__Output)[];
  'nodes': (_quorate_v1_NodeActivation__Output)[];
}

// Original file: quorate/v1/maintenance.proto

import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from '../../quorate/v1/ResponseHeader.ts';
import type { Member as _quorate_v1_Member, Member__Output as _quorate_v1_Member__Output } from '../../quorate/v1/Member.ts';
import type { HostFacts as _quorate_v1_HostFacts, HostFacts__Output as _quorate_v1_HostFacts__Output } from '../../quorate/v1/HostFacts.ts';
import type { CertificateFacts as _quorate_v1_CertificateFacts, CertificateFacts__Output as _quorate_v1_CertificateFacts__Output } from '../../quorate/v1/CertificateFacts.ts';
import type { SecurityFinding as _quorate_v1_SecurityFinding, SecurityFinding__Output as _quorate_v1_SecurityFinding__Output } from '../../quorate/v1/SecurityFinding.ts';
import type { MemoryPlan as _quorate_v1_MemoryPlan, MemoryPlan__Output as _quorate_v1_MemoryPlan__Output } from '../../quorate/v1/MemoryPlan.ts';
import type { LaneFacts as _quorate_v1_LaneFacts, LaneFacts__Output as _quorate_v1_LaneFacts__Output } from '../../quorate/v1/LaneFacts.ts';
import type { Long } from '@grpc/proto-loader';

export interface ExamineResponse {
  'header'?: (_quorate_v1_ResponseHeader | null);
  'storeId'?: (string);
  'stage'?: (string);
  'members'?: (_quorate_v1_Member)[];
  'joining'?: (_quorate_v1_Member)[];
  'joint'?: (boolean);
  'nodeVersion'?: (string);
  'wallMs'?: (number | string | Long);
  'tookMs'?: (number | string | Long);
  'host'?: (_quorate_v1_HostFacts | null);
  'room'?: (string);
  'unreached'?: (string)[];
  'certificates'?: (_quorate_v1_CertificateFacts)[];
  'security'?: (_quorate_v1_SecurityFinding)[];
  'peerChain'?: (string);
  'peerAuthorities'?: (string);
  'storedMachines'?: (string)[];
  'memoryPlan'?: (_quorate_v1_MemoryPlan | null);
  'lanes'?: (_quorate_v1_LaneFacts)[];
}

export interface ExamineResponse__Output {
  'header': (_quorate_v1_ResponseHeader__Output | null);
  'storeId': (string);
  'stage': (string);
  'members': (_quorate_v1_Member__Output)[];
  'joining': (_quorate_v1_Member__Output)[];
  'joint': (boolean);
  'nodeVersion': (string);
  'wallMs': (string);
  'tookMs': (string);
  'host': (_quorate_v1_HostFacts__Output | null);
  'room': (string);
  'unreached': (string)[];
  'certificates': (_quorate_v1_CertificateFacts__Output)[];
  'security': (_quorate_v1_SecurityFinding__Output)[];
  'peerChain': (string);
  'peerAuthorities': (string);
  'storedMachines': (string)[];
  'memoryPlan': (_quorate_v1_MemoryPlan__Output | null);
  'lanes': (_quorate_v1_LaneFacts__Output)[];
}

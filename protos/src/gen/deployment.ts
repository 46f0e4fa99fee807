import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { DeploymentClient as _quorate_v1_DeploymentClient, DeploymentDefinition as _quorate_v1_DeploymentDefinition } from './quorate/v1/Deployment.ts';
import type { DeploymentResponse as _quorate_v1_DeploymentResponse, DeploymentResponse__Output as _quorate_v1_DeploymentResponse__Output } from './quorate/v1/DeploymentResponse.ts';
import type { DeploymentStatusRequest as _quorate_v1_DeploymentStatusRequest, DeploymentStatusRequest__Output as _quorate_v1_DeploymentStatusRequest__Output } from './quorate/v1/DeploymentStatusRequest.ts';
import type { MachineVersion as _quorate_v1_MachineVersion, MachineVersion__Output as _quorate_v1_MachineVersion__Output } from './quorate/v1/MachineVersion.ts';
import type { ReloadRequest as _quorate_v1_ReloadRequest, ReloadRequest__Output as _quorate_v1_ReloadRequest__Output } from './quorate/v1/ReloadRequest.ts';
import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from './quorate/v1/ResponseHeader.ts';
import type { StageRequest as _quorate_v1_StageRequest, StageRequest__Output as _quorate_v1_StageRequest__Output } from './quorate/v1/StageRequest.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  quorate: {
    v1: {
      Deployment: SubtypeConstructor<typeof grpc.Client, _quorate_v1_DeploymentClient> & { service: _quorate_v1_DeploymentDefinition }
      DeploymentResponse: MessageTypeDefinition<_quorate_v1_DeploymentResponse, _quorate_v1_DeploymentResponse__Output>
      DeploymentStatusRequest: MessageTypeDefinition<_quorate_v1_DeploymentStatusRequest, _quorate_v1_DeploymentStatusRequest__Output>
      MachineVersion: MessageTypeDefinition<_quorate_v1_MachineVersion, _quorate_v1_MachineVersion__Output>
      ReloadRequest: MessageTypeDefinition<_quorate_v1_ReloadRequest, _quorate_v1_ReloadRequest__Output>
      ResponseHeader: MessageTypeDefinition<_quorate_v1_ResponseHeader, _quorate_v1_ResponseHeader__Output>
      StageRequest: MessageTypeDefinition<_quorate_v1_StageRequest, _quorate_v1_StageRequest__Output>
    }
  }
}


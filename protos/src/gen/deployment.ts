import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { DeployRequest as _quorate_v1_DeployRequest, DeployRequest__Output as _quorate_v1_DeployRequest__Output } from './quorate/v1/DeployRequest.ts';
import type { DeployResponse as _quorate_v1_DeployResponse, DeployResponse__Output as _quorate_v1_DeployResponse__Output } from './quorate/v1/DeployResponse.ts';
import type { DeploymentClient as _quorate_v1_DeploymentClient, DeploymentDefinition as _quorate_v1_DeploymentDefinition } from './quorate/v1/Deployment.ts';
import type { DeploymentResponse as _quorate_v1_DeploymentResponse, DeploymentResponse__Output as _quorate_v1_DeploymentResponse__Output } from './quorate/v1/DeploymentResponse.ts';
import type { DeploymentStatusRequest as _quorate_v1_DeploymentStatusRequest, DeploymentStatusRequest__Output as _quorate_v1_DeploymentStatusRequest__Output } from './quorate/v1/DeploymentStatusRequest.ts';
import type { FetchCodeRequest as _quorate_v1_FetchCodeRequest, FetchCodeRequest__Output as _quorate_v1_FetchCodeRequest__Output } from './quorate/v1/FetchCodeRequest.ts';
import type { FetchCodeResponse as _quorate_v1_FetchCodeResponse, FetchCodeResponse__Output as _quorate_v1_FetchCodeResponse__Output } from './quorate/v1/FetchCodeResponse.ts';
import type { MachineVersion as _quorate_v1_MachineVersion, MachineVersion__Output as _quorate_v1_MachineVersion__Output } from './quorate/v1/MachineVersion.ts';
import type { NodeActivation as _quorate_v1_NodeActivation, NodeActivation__Output as _quorate_v1_NodeActivation__Output } from './quorate/v1/NodeActivation.ts';
import type { ReloadRequest as _quorate_v1_ReloadRequest, ReloadRequest__Output as _quorate_v1_ReloadRequest__Output } from './quorate/v1/ReloadRequest.ts';
import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from './quorate/v1/ResponseHeader.ts';
import type { RollbackRequest as _quorate_v1_RollbackRequest, RollbackRequest__Output as _quorate_v1_RollbackRequest__Output } from './quorate/v1/RollbackRequest.ts';
import type { StageRequest as _quorate_v1_StageRequest, StageRequest__Output as _quorate_v1_StageRequest__Output } from './quorate/v1/StageRequest.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  quorate: {
    v1: {
      DeployRequest: MessageTypeDefinition<_quorate_v1_DeployRequest, _quorate_v1_DeployRequest__Output>
      DeployResponse: MessageTypeDefinition<_quorate_v1_DeployResponse, _quorate_v1_DeployResponse__Output>
      Deployment: SubtypeConstructor<typeof grpc.Client, _quorate_v1_DeploymentClient> & { service: _quorate_v1_DeploymentDefinition }
      DeploymentResponse: MessageTypeDefinition<_quorate_v1_DeploymentResponse, _quorate_v1_DeploymentResponse__Output>
      DeploymentStatusRequest: MessageTypeDefinition<_quorate_v1_DeploymentStatusRequest, _quorate_v1_DeploymentStatusRequest__Output>
      FetchCodeRequest: MessageTypeDefinition<_quorate_v1_FetchCodeRequest, _quorate_v1_FetchCodeRequest__Output>
      FetchCodeResponse: MessageTypeDefinition<_quorate_v1_FetchCodeResponse, _quorate_v1_FetchCodeResponse__Output>
      MachineVersion: MessageTypeDefinition<_quorate_v1_MachineVersion, _quorate_v1_MachineVersion__Output>
      NodeActivation: MessageTypeDefinition<_quorate_v1_NodeActivation, _quorate_v1_NodeActivation__Output>
      ReloadRequest: MessageTypeDefinition<_quorate_v1_ReloadRequest, _quorate_v1_ReloadRequest__Output>
      ResponseHeader: MessageTypeDefinition<_quorate_v1_ResponseHeader, _quorate_v1_ResponseHeader__Output>
      RollbackRequest: MessageTypeDefinition<_quorate_v1_RollbackRequest, _quorate_v1_RollbackRequest__Output>
      StageRequest: MessageTypeDefinition<_quorate_v1_StageRequest, _quorate_v1_StageRequest__Output>
    }
  }
}


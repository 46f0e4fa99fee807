import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { FailureClient as _quorate_v1_FailureClient, FailureDefinition as _quorate_v1_FailureDefinition } from './quorate/v1/Failure.ts';
import type { FailureRequest as _quorate_v1_FailureRequest, FailureRequest__Output as _quorate_v1_FailureRequest__Output } from './quorate/v1/FailureRequest.ts';
import type { FailureResponse as _quorate_v1_FailureResponse, FailureResponse__Output as _quorate_v1_FailureResponse__Output } from './quorate/v1/FailureResponse.ts';
import type { ListFailuresRequest as _quorate_v1_ListFailuresRequest, ListFailuresRequest__Output as _quorate_v1_ListFailuresRequest__Output } from './quorate/v1/ListFailuresRequest.ts';
import type { ListFailuresResponse as _quorate_v1_ListFailuresResponse, ListFailuresResponse__Output as _quorate_v1_ListFailuresResponse__Output } from './quorate/v1/ListFailuresResponse.ts';
import type { ListedFailure as _quorate_v1_ListedFailure, ListedFailure__Output as _quorate_v1_ListedFailure__Output } from './quorate/v1/ListedFailure.ts';
import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from './quorate/v1/ResponseHeader.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  quorate: {
    v1: {
      Failure: SubtypeConstructor<typeof grpc.Client, _quorate_v1_FailureClient> & { service: _quorate_v1_FailureDefinition }
      FailureRequest: MessageTypeDefinition<_quorate_v1_FailureRequest, _quorate_v1_FailureRequest__Output>
      FailureResponse: MessageTypeDefinition<_quorate_v1_FailureResponse, _quorate_v1_FailureResponse__Output>
      ListFailuresRequest: MessageTypeDefinition<_quorate_v1_ListFailuresRequest, _quorate_v1_ListFailuresRequest__Output>
      ListFailuresResponse: MessageTypeDefinition<_quorate_v1_ListFailuresResponse, _quorate_v1_ListFailuresResponse__Output>
      ListedFailure: MessageTypeDefinition<_quorate_v1_ListedFailure, _quorate_v1_ListedFailure__Output>
      ResponseHeader: MessageTypeDefinition<_quorate_v1_ResponseHeader, _quorate_v1_ResponseHeader__Output>
    }
  }
}


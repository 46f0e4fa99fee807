import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { AuthClient as _quorate_v1_AuthClient, AuthDefinition as _quorate_v1_AuthDefinition } from './quorate/v1/Auth.ts';
import type { AuthChangeRequest as _quorate_v1_AuthChangeRequest, AuthChangeRequest__Output as _quorate_v1_AuthChangeRequest__Output } from './quorate/v1/AuthChangeRequest.ts';
import type { AuthChangeResponse as _quorate_v1_AuthChangeResponse, AuthChangeResponse__Output as _quorate_v1_AuthChangeResponse__Output } from './quorate/v1/AuthChangeResponse.ts';
import type { AuthListRequest as _quorate_v1_AuthListRequest, AuthListRequest__Output as _quorate_v1_AuthListRequest__Output } from './quorate/v1/AuthListRequest.ts';
import type { AuthListResponse as _quorate_v1_AuthListResponse, AuthListResponse__Output as _quorate_v1_AuthListResponse__Output } from './quorate/v1/AuthListResponse.ts';
import type { AuthStatusRequest as _quorate_v1_AuthStatusRequest, AuthStatusRequest__Output as _quorate_v1_AuthStatusRequest__Output } from './quorate/v1/AuthStatusRequest.ts';
import type { AuthStatusResponse as _quorate_v1_AuthStatusResponse, AuthStatusResponse__Output as _quorate_v1_AuthStatusResponse__Output } from './quorate/v1/AuthStatusResponse.ts';
import type { NamespaceSeal as _quorate_v1_NamespaceSeal, NamespaceSeal__Output as _quorate_v1_NamespaceSeal__Output } from './quorate/v1/NamespaceSeal.ts';
import type { Permission as _quorate_v1_Permission, Permission__Output as _quorate_v1_Permission__Output } from './quorate/v1/Permission.ts';
import type { PermissionOfRole as _quorate_v1_PermissionOfRole, PermissionOfRole__Output as _quorate_v1_PermissionOfRole__Output } from './quorate/v1/PermissionOfRole.ts';
import type { ResponseHeader as _quorate_v1_ResponseHeader, ResponseHeader__Output as _quorate_v1_ResponseHeader__Output } from './quorate/v1/ResponseHeader.ts';
import type { Restriction as _quorate_v1_Restriction, Restriction__Output as _quorate_v1_Restriction__Output } from './quorate/v1/Restriction.ts';
import type { RoleOfUser as _quorate_v1_RoleOfUser, RoleOfUser__Output as _quorate_v1_RoleOfUser__Output } from './quorate/v1/RoleOfUser.ts';
import type { RoleShown as _quorate_v1_RoleShown, RoleShown__Output as _quorate_v1_RoleShown__Output } from './quorate/v1/RoleShown.ts';
import type { TokenShown as _quorate_v1_TokenShown, TokenShown__Output as _quorate_v1_TokenShown__Output } from './quorate/v1/TokenShown.ts';
import type { UserShown as _quorate_v1_UserShown, UserShown__Output as _quorate_v1_UserShown__Output } from './quorate/v1/UserShown.ts';
import type { WhoAmIRequest as _quorate_v1_WhoAmIRequest, WhoAmIRequest__Output as _quorate_v1_WhoAmIRequest__Output } from './quorate/v1/WhoAmIRequest.ts';
import type { WhoAmIResponse as _quorate_v1_WhoAmIResponse, WhoAmIResponse__Output as _quorate_v1_WhoAmIResponse__Output } from './quorate/v1/WhoAmIResponse.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  quorate: {
    v1: {
      Auth: SubtypeConstructor<typeof grpc.Client, _quorate_v1_AuthClient> & { service: _quorate_v1_AuthDefinition }
      AuthChangeRequest: MessageTypeDefinition<_quorate_v1_AuthChangeRequest, _quorate_v1_AuthChangeRequest__Output>
      AuthChangeResponse: MessageTypeDefinition<_quorate_v1_AuthChangeResponse, _quorate_v1_AuthChangeResponse__Output>
      AuthListRequest: MessageTypeDefinition<_quorate_v1_AuthListRequest, _quorate_v1_AuthListRequest__Output>
      AuthListResponse: MessageTypeDefinition<_quorate_v1_AuthListResponse, _quorate_v1_AuthListResponse__Output>
      AuthStatusRequest: MessageTypeDefinition<_quorate_v1_AuthStatusRequest, _quorate_v1_AuthStatusRequest__Output>
      AuthStatusResponse: MessageTypeDefinition<_quorate_v1_AuthStatusResponse, _quorate_v1_AuthStatusResponse__Output>
      NamespaceSeal: MessageTypeDefinition<_quorate_v1_NamespaceSeal, _quorate_v1_NamespaceSeal__Output>
      Permission: MessageTypeDefinition<_quorate_v1_Permission, _quorate_v1_Permission__Output>
      PermissionOfRole: MessageTypeDefinition<_quorate_v1_PermissionOfRole, _quorate_v1_PermissionOfRole__Output>
      ResponseHeader: MessageTypeDefinition<_quorate_v1_ResponseHeader, _quorate_v1_ResponseHeader__Output>
      Restriction: MessageTypeDefinition<_quorate_v1_Restriction, _quorate_v1_Restriction__Output>
      RoleOfUser: MessageTypeDefinition<_quorate_v1_RoleOfUser, _quorate_v1_RoleOfUser__Output>
      RoleShown: MessageTypeDefinition<_quorate_v1_RoleShown, _quorate_v1_RoleShown__Output>
      TokenShown: MessageTypeDefinition<_quorate_v1_TokenShown, _quorate_v1_TokenShown__Output>
      UserShown: MessageTypeDefinition<_quorate_v1_UserShown, _quorate_v1_UserShown__Output>
      WhoAmIRequest: MessageTypeDefinition<_quorate_v1_WhoAmIRequest, _quorate_v1_WhoAmIRequest__Output>
      WhoAmIResponse: MessageTypeDefinition<_quorate_v1_WhoAmIResponse, _quorate_v1_WhoAmIResponse__Output>
    }
  }
}


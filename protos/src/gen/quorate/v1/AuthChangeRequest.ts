// Original file: quorate/v1/auth.proto

import type { RoleOfUser as _quorate_v1_RoleOfUser, RoleOfUser__Output as _quorate_v1_RoleOfUser__Output } from '../../quorate/v1/RoleOfUser.ts';
import type { PermissionOfRole as _quorate_v1_PermissionOfRole, PermissionOfRole__Output as _quorate_v1_PermissionOfRole__Output } from '../../quorate/v1/PermissionOfRole.ts';
import type { Restriction as _quorate_v1_Restriction, Restriction__Output as _quorate_v1_Restriction__Output } from '../../quorate/v1/Restriction.ts';
import type { NamespaceSeal as _quorate_v1_NamespaceSeal, NamespaceSeal__Output as _quorate_v1_NamespaceSeal__Output } from '../../quorate/v1/NamespaceSeal.ts';

export interface AuthChangeRequest {
  'enabled'?: (boolean);
  'addUser'?: (string);
  'deleteUser'?: (string);
  'giveRole'?: (_quorate_v1_RoleOfUser | null);
  'takeRole'?: (_quorate_v1_RoleOfUser | null);
  'addToken'?: (string);
  'revokeToken'?: (string);
  'addRole'?: (string);
  'deleteRole'?: (string);
  'grant'?: (_quorate_v1_PermissionOfRole | null);
  'revoke'?: (_quorate_v1_PermissionOfRole | null);
  'restrict'?: (_quorate_v1_Restriction | null);
  'seal'?: (_quorate_v1_NamespaceSeal | null);
  'change'?: "enabled"|"addUser"|"deleteUser"|"giveRole"|"takeRole"|"addToken"|"revokeToken"|"addRole"|"deleteRole"|"grant"|"revoke"|"restrict"|"seal";
}

export interface AuthChangeRequest__Output {
  'enabled'?: (boolean);
  'addUser'?: (string);
  'deleteUser'?: (string);
  'giveRole'?: (_quorate_v1_RoleOfUser__Output | null);
  'takeRole'?: (_quorate_v1_RoleOfUser__Output | null);
  'addToken'?: (string);
  'revokeToken'?: (string);
  'addRole'?: (string);
  'deleteRole'?: (string);
  'grant'?: (_quorate_v1_PermissionOfRole__Output | null);
  'revoke'?: (_quorate_v1_PermissionOfRole__Output | null);
  'restrict'?: (_quorate_v1_Restriction__Output | null);
  'seal'?: (_quorate_v1_NamespaceSeal__Output | null);
  'change'?: "enabled"|"addUser"|"deleteUser"|"giveRole"|"takeRole"|"addToken"|"revokeToken"|"addRole"|"deleteRole"|"grant"|"revoke"|"restrict"|"seal";
}

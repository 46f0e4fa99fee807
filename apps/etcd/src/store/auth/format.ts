import type * as wire from "../../wire/messages.ts";

/** A stored format: the parts of commands, records and snapshots that concern users and roles. It extends `etcdSchema`. */
export const authSchema = `
message Caller { string name = 1; int64 token_revision = 2; }
message User {
  string name = 1; string password_hash = 2; bool no_password = 3; repeated string roles = 4; int64 password_revision = 5;
}
message Role { string name = 1; repeated Permission permissions = 2; }
message Accounts { bool is_enabled = 1; repeated User users = 2; repeated Role roles = 3; }
message AuthSettings { string token_key = 1; int64 enabled_revision = 2; }
message AuthChange {
  oneof kind {
    string token_key = 1; User user_add = 2; NameRequest user_delete = 3; User user_change_password = 4;
    UserGrantRoleRequest user_grant_role = 5; UserRevokeRoleRequest user_revoke_role = 6; NameRequest role_add = 7;
    RoleRequest role_delete = 8; RoleGrantPermissionRequest role_grant_permission = 9;
    RoleRevokePermissionRequest role_revoke_permission = 10;
  }
}
message AuthRecord {
  int64 revision = 1;
  oneof kind { AuthSettings settings = 2; User user = 3; Role role = 4; string deleted_user = 5; string deleted_role = 6; }
}`;

/** The user that must exist while authentication is enabled, and the role that permits everything. */
export const root = "root";

/** A user whose token or certificate a gateway has verified. The name is empty for an anonymous client. */
export interface Caller {
  readonly name: string;
  /** The auth revision at which the token was issued, or 0 for a certificate. */
  readonly tokenRevision: number;
}

export interface User {
  readonly name: string;
  /** Empty if no password is valid. */
  readonly passwordHash: string;
  /** Whether the user can only ever present a certificate. */
  readonly noPassword: boolean;
  readonly roles: readonly string[];
  /** The auth revision at which the password was set. Older tokens are invalid. */
  readonly passwordRevision: number;
}

export interface Role {
  readonly name: string;
  readonly permissions: readonly wire.Permission[];
}

/** What a migration or a snapshot copies. Tokens do not outlast a copy. */
export interface Accounts {
  readonly isEnabled: boolean;
  readonly users: readonly User[];
  readonly roles: readonly Role[];
}

export interface AuthSettings {
  /** Signs the tokens. Empty while authentication is disabled. */
  readonly tokenKey: string;
  /** The auth revision at which authentication was enabled. Older tokens are invalid. */
  readonly enabledRevision: number;
}

/** Exactly one field. */
export interface AuthChange {
  /** Enables authentication, or disables it if empty. */
  readonly tokenKey?: string;
  readonly userAdd?: Pick<User, "name" | "passwordHash" | "noPassword">;
  readonly userDelete?: wire.NameRequest;
  readonly userChangePassword?: Pick<User, "name" | "passwordHash">;
  readonly userGrantRole?: wire.UserGrantRoleRequest;
  readonly userRevokeRole?: wire.UserRevokeRoleRequest;
  readonly roleAdd?: wire.NameRequest;
  readonly roleDelete?: wire.RoleRequest;
  readonly roleGrantPermission?: wire.RoleGrantPermissionRequest;
  readonly roleRevokePermission?: wire.RoleRevokePermissionRequest;
}

/** The auth revision and exactly one other field. Each change ends with the settings. */
export interface AuthRecord {
  readonly revision: number;
  readonly settings?: AuthSettings;
  readonly user?: User;
  readonly role?: Role;
  readonly deletedUser?: string;
  readonly deletedRole?: string;
}

import { type Grant, administers } from "./rights.ts";

// What the register of users holds. It is one register, so that every change of it is one compare-and-set, and whoever has
// read it knows all of one instant. Pure.

/** Clients reach what begins with `kv/`, `machine/` and `time/`; nodes copy, repair and list this like any other register. */
export const accessRegister = "access/users";

export interface Token {
  /** By which people name it. */
  readonly id: string;
  /** SHA-256 in base64url: whoever reads the register or a backup of it has no token. */
  readonly hash: string;
  readonly createdMs: number;
}

export interface User {
  readonly name: string;
  /** Another one of the same name is somebody else. */
  readonly id: string;
  readonly roles: readonly string[];
  readonly tokens: readonly Token[];
}

export interface Role {
  readonly name: string;
  readonly grants: readonly Grant[];
}

/** A member's own token, for what it asks the others. */
export interface NodePass {
  readonly store: string;
  readonly hash: string;
}

/** The secrets with which members authenticate their streams to each other. Written only from format level 4 on. */
export interface PeerKeys {
  /** Keys of another cluster, as after a restore, do not count. */
  readonly cluster: string;
  /** The key that members require; absent while authentication is disabled. */
  readonly current?: string;
  /** Earlier keys, newest first. They are presented but not accepted: a member that was down may still require one. */
  readonly previous: readonly string[];
}

/** Lists and no objects by names: people may choose any. */
export interface Users {
  readonly isEnabled: boolean;
  readonly users: readonly User[];
  readonly roles: readonly Role[];
  readonly nodes?: readonly NodePass[];
  readonly peerKeys?: PeerKeys;
  /** Names of recently deleted users, newest first. Their certificates may still be valid, and must not pass as a node's. */
  readonly deleted?: readonly string[];
}

export const nobody: Users = { isEnabled: false, users: [], roles: [] };

/** Always there, and always the same. */
export const adminRole: Role = { name: "admin", grants: [{ right: "admin", on: "", isPrefix: true }] };

export function encodeUsers(users: Users): Uint8Array {
  return Buffer.from(JSON.stringify(users));
}

export function decodeUsers(payload: Uint8Array | undefined): Users {
  return payload === undefined ? nobody : (JSON.parse(Buffer.from(payload).toString()) as Users);
}

/** All that the roles of a user allow. */
export function grantsOf({ roles }: Users, user: User): readonly Grant[] {
  return [adminRole, ...roles].filter(({ name }) => user.roles.includes(name)).flatMap(({ grants }) => grants);
}

export function isAdministrator(users: Users, user: User): boolean {
  return administers(grantsOf(users, user));
}

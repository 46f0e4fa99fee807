import { type Grant, grantsAdministration } from "./rights.ts";

// The stored form of users, roles and tokens. They share one register, so each change is one compare-and-set and each
// read is a consistent snapshot. Pure.

/**
 * The register of the users. It is outside the prefixes that clients can reach (`kv/`, `machine/` and `time/`), and is
 * replicated and repaired like any other.
 */
export const accessRegister = "access/users";

export interface Token {
  /** The public identifier, used to list and revoke the token. */
  readonly id: string;
  /** SHA-256 in base64url, so that neither the register nor a backup reveals the token. */
  readonly hash: string;
  readonly createdMs: number;
}

export interface User {
  readonly name: string;
  /** Distinguishes this user from a deleted one with the same name. */
  readonly id: string;
  readonly roles: readonly string[];
  readonly tokens: readonly Token[];
}

export interface Role {
  readonly name: string;
  readonly grants: readonly Grant[];
}

/** The hash of the token with which a member authenticates its client requests to other members. */
export interface MemberToken {
  readonly store: string;
  readonly hash: string;
}

/** The secrets with which members authenticate their streams to each other. */
export interface PeerKeys {
  /** The cluster that created the keys. Keys of another cluster, as after a restore, are ignored. */
  readonly cluster: string;
  /** The key that members require; absent while authentication is disabled. */
  readonly current?: string;
  /** Earlier keys, newest first. They are presented but not accepted: a member that was down may still require one. */
  readonly previous: readonly string[];
  /** The nodes that may know `current`. Absent if that was not recorded. */
  readonly holders?: KeyHolders;
}

/** The stores of the members and standbys, as of a configuration and a version of the node directory. */
export interface KeyHolders {
  readonly epoch: number;
  readonly directoryVersion: number;
  readonly stores: readonly string[];
}

/**
 * Closes the API to callers without a certificate or token although authentication is disabled. A program that serves
 * its clients on another port sets it while those must authenticate, and lists what its new members need to join.
 */
export interface Restriction {
  readonly readableKey: string;
  /** The peer URLs of the nodes that may join without credentials. */
  readonly joinUrls: readonly string[];
}

/** Closes a namespace of quorate-etcd to callers without credentials while authentication is disabled (R79). */
export interface Seal {
  readonly namespace: string;
  /** The hashes of the tokens of those who sealed it, oldest first. */
  readonly tokens: readonly string[];
}

/**
 * All users and roles. They are stored in arrays instead of objects keyed by name, because any name is allowed,
 * including `__proto__`.
 */
export interface Users {
  readonly isEnabled: boolean;
  readonly users: readonly User[];
  readonly roles: readonly Role[];
  readonly nodes?: readonly MemberToken[];
  readonly peerKeys?: PeerKeys;
  readonly restriction?: Restriction | undefined;
  readonly seals?: readonly Seal[] | undefined;
  /** Names of recently deleted users, newest first. Their certificates may still be valid, and must not pass as a node's. */
  readonly deleted?: readonly string[];
}

export const emptyUsers: Users = { isEnabled: false, users: [], roles: [] };

/** The built-in role, which cannot be changed. */
export const adminRole: Role = { name: "admin", grants: [{ right: "admin", on: "", isPrefix: true }] };

/** Whether a caller without credentials lacks the permissions of an administrator. */
export function isClosed({ isEnabled, restriction }: Users): boolean {
  return isEnabled || restriction !== undefined;
}

export function encodeUsers(users: Users): Uint8Array {
  return Buffer.from(JSON.stringify(users));
}

export function decodeUsers(payload: Uint8Array | undefined): Users {
  return payload === undefined ? emptyUsers : (JSON.parse(Buffer.from(payload).toString()) as Users);
}

/** The grants of all roles of a user. */
export function grantsOf({ roles }: Users, user: User): readonly Grant[] {
  return [adminRole, ...roles].filter(({ name }) => user.roles.includes(name)).flatMap(({ grants }) => grants);
}

export function isAdministrator(users: Users, user: User): boolean {
  return grantsAdministration(grantsOf(users, user));
}

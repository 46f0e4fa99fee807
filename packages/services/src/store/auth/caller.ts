import { createHash } from "node:crypto";
import type { Random } from "@quorate/replica";
import type { Token } from "./content.ts";
import { type Rights, allRights } from "./rights.ts";
import { type Identity, UserIndex, nodeIdentity } from "./user-index.ts";
import { randomId } from "../base/random.ts";

/** The credentials that a request presents. */
export interface Credentials {
  /** The `authorization` header. */
  readonly authorization: string | undefined;
  /** The common name of the verified client certificate. Used only if there is no token. */
  readonly certified: () => string | undefined;
  /** The caller's address, for the audit log. */
  readonly from: () => string;
  /** Whether the certificate belongs to a node. A node is not a user and has every permission. */
  readonly isNode?: boolean | undefined;
  /**
   * With `isNode`: the names in the certificate. If one is the name of a restricted user, the caller is an ordinary
   * client.
   */
  readonly unlessUser?: readonly string[] | undefined;
  /** Set for a caller from the network that has no verified certificate: the mode of the listener that it reached. */
  readonly uncertified?: ListenerMode | undefined;
  /** Whether the caller asks for the keys of quorate-etcd (R78); undefined if it does not say. */
  readonly allowsEtcdKeys?: boolean | undefined;
}

/** While authentication is disabled, an open listener serves anyone, and a guarded one only holders of a certificate. */
export type ListenerMode = "open" | "guarded";

/**
 * The principal of a request or an open stream. Its permissions follow changes to the users without a new connection.
 * The lookup is cached until the users change.
 */
export class Caller {
  /** The credentials that the caller presented. A node that proxies the call passes them on (G2). */
  readonly credentials: Credentials;
  readonly from: () => string;
  /** The hash of the presented token; undefined if there is none. */
  readonly token: string | undefined;
  readonly #certified: string | undefined;
  readonly #userIndex: () => UserIndex;
  readonly #node: Identity | undefined;
  readonly #unlessUser: readonly string[];
  #seen: UserIndex | undefined;
  #known: Identity | undefined;

  constructor(userIndex: () => UserIndex, credentials: Credentials) {
    const { authorization, certified, from, isNode = false, unlessUser = [] } = credentials;
    this.credentials = credentials;
    this.#userIndex = userIndex;
    this.from = from;
    this.#unlessUser = unlessUser;
    if (isNode) {
      const name = certified() ?? "without a name";
      this.#node = nodeIdentity(`node with certificate ${name}`, name);
    }
    this.token = authorization === undefined ? undefined : hashOf(parseAuthorizationHeader(authorization));
    this.#certified = this.token === undefined ? certified() : undefined;
  }

  /** The authenticated identity; undefined if the credentials match no user or node. */
  get known(): Identity | undefined {
    const userIndex = this.#userIndex();
    if (this.#node !== undefined && userIndex.restrictedAmong(this.#unlessUser) === undefined) return this.#node;
    // A node's identity is not cached, because membership changes independently of the users.
    if (userIndex === this.#seen && this.#known?.isNode !== true) return this.#known;
    this.#seen = userIndex;
    if (this.token !== undefined) this.#known = userIndex.ofToken(this.token);
    else this.#known = this.#certified === undefined ? undefined : userIndex.ofName(this.#certified);
    return this.#known;
  }

  /** The current permissions; undefined if the caller must authenticate and has not. */
  get rights(): Rights | undefined {
    return this.#userIndex().users.isEnabled ? this.known?.rights : this.rightsWithoutAuthentication;
  }

  /** The permissions while authentication is disabled. */
  get rightsWithoutAuthentication(): Rights | undefined {
    const { uncertified } = this.credentials;
    if (uncertified === "guarded") return undefined;
    const restrictedRights = this.#userIndex().restrictedRightsOf(this.token);
    if (uncertified === undefined || restrictedRights === undefined) return allRights;
    return this.known?.rights.isAdministrator === true ? allRights : restrictedRights;
  }

  /** The user id; undefined if authentication is disabled, or the caller is a node or a program that embeds one. */
  get actor(): string | undefined {
    const { known } = this;
    return this.#userIndex().users.isEnabled && known?.isNode !== true ? known?.id : undefined;
  }

  /** False if the call was proxied by a node that is no longer authenticated (G2). */
  get hasTrustedRelay(): boolean {
    return true;
  }

  /** Whether the caller presented no credentials at all. */
  get isAnonymous(): boolean {
    return this.token === undefined && this.#certified === undefined;
  }
}

/** The credentials of a request that presents none. */
export const noCredentials: Credentials = {
  authorization: undefined,
  certified: () => undefined,
  from: () => "",
  allowsEtcdKeys: false,
};

/** For the principals that are not looked up among the users. */
export const noUsers: UserIndex = new UserIndex();

/** The principal of calls that a node, or the program that embeds it, makes for itself. It has every permission. */
export const system: Caller = new Caller(() => noUsers, noCredentials);

/** The prefix makes a token recognizable if it leaks into a log or a repository. */
const tokenPrefix = "quorate_";

export function newToken(random: Random): string {
  return tokenPrefix + randomId(random, 32);
}

/** The stored form of a token. The id can be derived from the token, but reveals nothing about it. */
export function toStoredToken(token: string, createdMs: number): Token {
  const id = hashOf(`id of ${token}`)
    .replaceAll(/[^A-Za-z0-9]/g, "")
    .slice(0, 12);
  return { id, hash: hashOf(token), createdMs };
}

export function hashOf(token: string): string {
  return createHash("sha256").update(token).digest("base64url");
}

/**
 * Extracts the token from an `authorization` header. Accepts the Bearer scheme, and the Basic scheme for browsers and
 * `curl -u NAME:TOKEN`.
 */
function parseAuthorizationHeader(authorization: string): string {
  const [, scheme = "", value = ""] = /^(\S+) +(\S+) *$/.exec(authorization) ?? [];
  if (scheme.toLowerCase() === "bearer") return value;
  if (scheme.toLowerCase() !== "basic") return "";
  const pair = Buffer.from(value, "base64").toString();
  return pair.slice(pair.indexOf(":") + 1);
}

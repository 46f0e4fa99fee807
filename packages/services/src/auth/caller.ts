import { createHash } from "node:crypto";
import type { Random } from "@quorate/replica";
import type { Token } from "./content.ts";
import { type Rights, allRights } from "./rights.ts";
import { type Known, UserIndex, nodeKnownAs } from "./user-index.ts";
import { randomId } from "../base/random.ts";

/** What a caller shows of itself. */
export interface Credentials {
  /** The header `authorization`. */
  readonly authorization: string | undefined;
  /** The common name of its certificate, if that was checked. Asked for only where there is no token. */
  readonly certified: () => string | undefined;
  /** Its address, for the log. */
  readonly from: () => string;
  /** That certificate is a node's: who shows it is no user, and may do everything. */
  readonly isNode?: boolean;
  /** With `isNode`: the names in the certificate. While one is a restricted user's, the caller is an ordinary client. */
  readonly unlessUser?: readonly string[];
}

/**
 * Whoever makes a call, or has a stream open. What it may do follows the users as they change, without a new connection; who
 * it is costs a look in a table then, and nothing in between.
 */
export class Caller {
  readonly from: () => string;
  /** The hash of its token; undefined if it shows none. */
  readonly token: string | undefined;
  readonly #certified: string | undefined;
  readonly #userIndex: () => UserIndex;
  readonly #node: Known | undefined;
  readonly #unlessUser: readonly string[];
  #seen: UserIndex | undefined;
  #known: Known | undefined;

  constructor(
    userIndex: () => UserIndex,
    { authorization, certified, from, isNode = false, unlessUser = [] }: Credentials,
  ) {
    this.#userIndex = userIndex;
    this.from = from;
    this.#unlessUser = unlessUser;
    if (isNode) {
      const name = certified() ?? "without a name";
      this.#node = nodeKnownAs(`node with certificate ${name}`, name);
    }
    this.token = authorization === undefined ? undefined : hashOf(tokenIn(authorization));
    this.#certified = this.token === undefined ? certified() : undefined;
  }

  /** Who it is; undefined if it has not proved to be any user there is. */
  get known(): Known | undefined {
    const userIndex = this.#userIndex();
    if (this.#node !== undefined && userIndex.restrictedAmong(this.#unlessUser) === undefined) return this.#node;
    // Whether a node is a member changes without the users.
    if (userIndex === this.#seen && this.#known?.isNode !== true) return this.#known;
    this.#seen = userIndex;
    if (this.token !== undefined) this.#known = userIndex.ofToken(this.token);
    else this.#known = this.#certified === undefined ? undefined : userIndex.ofName(this.#certified);
    return this.#known;
  }

  /** What it may do now; undefined if it is nobody who is known. */
  get rights(): Rights | undefined {
    return this.#userIndex().users.isEnabled ? this.known?.rights : allRights;
  }

  /** The id of the user, if anybody is asked who he is. A node, and the program that it runs in, is none. */
  get actor(): string | undefined {
    const { known } = this;
    return this.#userIndex().users.isEnabled && known?.isNode !== true ? known?.id : undefined;
  }

  /** Whether it shows anything at all that would tell who it is. */
  get isSilent(): boolean {
    return this.token === undefined && this.#certified === undefined;
  }
}

/** The credentials of a request that presents none. */
export const noCredentials: Credentials = { authorization: undefined, certified: () => undefined, from: () => "" };

const noUsers = new UserIndex();

/** The principal of calls that a node, or the program that embeds it, makes for itself. It has every permission. */
export const system: Caller = new Caller(() => noUsers, noCredentials);

/** So that a token is known for one wherever it turns up, in a log or in a repository. */
const tokenMark = "quorate_";

export function newToken(random: Random): string {
  return tokenMark + randomId(random, 32);
}

/** What is kept of a token. Whoever has it finds its id, and whoever has the id learns nothing of it. */
export function storedToken(token: string, createdMs: number): Token {
  const id = hashOf(`id of ${token}`)
    .replaceAll(/[^A-Za-z0-9]/g, "")
    .slice(0, 12);
  return { id, hash: hashOf(token), createdMs };
}

export function hashOf(token: string): string {
  return createHash("sha256").update(token).digest("base64url");
}

/** As a program sends it, or a browser and `curl -u NAME:TOKEN`, which know only the other scheme. */
function tokenIn(authorization: string): string {
  const [, scheme = "", value = ""] = /^(\S+) +(\S+) *$/.exec(authorization) ?? [];
  if (scheme.toLowerCase() === "bearer") return value;
  if (scheme.toLowerCase() !== "basic") return "";
  const pair = Buffer.from(value, "base64").toString();
  return pair.slice(pair.indexOf(":") + 1);
}

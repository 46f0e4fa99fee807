import type { Access } from "../../store/auth/access.ts";
import { Caller, type Credentials, system } from "../../store/auth/caller.ts";
import type { Rights } from "../../store/auth/rights.ts";
import type { Identity } from "../../store/auth/user-index.ts";
import { invalidArgument } from "../../store/base/error.ts";
import type { Metadata } from "./port.ts";

// Carries the identity of a client from the node that proxies its call to the voter that authorizes it (G2, R27).

/** The metadata key of the client's credentials. */
export const proxiedForKey = "quorate-relayed-for";

/**
 * The maximum length of a proxied authorization header. No valid header is longer, and metadata beyond the HTTP/2 limit
 * would close the connection that all clients share.
 */
const authorizationLengthMax = 4_096;

/** A client's credentials as the proxying node received them. */
interface Presented extends Omit<Credentials, "certified" | "from"> {
  readonly certified?: string | undefined;
  readonly from: string;
}

/** The metadata with which a node authenticates itself. */
export function ownMetadata({ pass }: { readonly pass: string | undefined }): Metadata {
  return pass === undefined ? {} : { authorization: `Bearer ${pass}` };
}

/** Returns the metadata of a call that this node proxies for `caller`. */
export function proxyMetadata(
  access: Pick<Access, "pass"> & Partial<Pick<Access, "embedderAllowsEtcdKeys">>,
  caller: Caller,
): Metadata {
  const own = ownMetadata(access);
  const { authorization: given, certified, from, isNode, unlessUser, uncertified, allowsEtcdKeys } = caller.credentials;
  const authorization = given !== undefined && given.length > authorizationLengthMax ? "invalid" : given;
  const presented: Presented =
    caller === system
      ? { authorization: own["authorization"], from: "in-process", allowsEtcdKeys: access.embedderAllowsEtcdKeys }
      : { authorization, certified: certified(), from: from(), isNode, unlessUser, uncertified, allowsEtcdKeys };
  return { ...own, [proxiedForKey]: Buffer.from(JSON.stringify(presented)).toString("base64url") };
}

/**
 * The client of a proxied call. The proxying node vouches for the client's certificate, so the client is identified
 * only as long as that node is authenticated. The client never has the rights of that node.
 */
export class ProxiedClient extends Caller {
  readonly #proxyNode: Caller;

  /** Throws INVALID_ARGUMENT if `metadata` is malformed. */
  constructor(access: Pick<Access, "userIndex">, proxyNode: Caller, metadata: string) {
    super(() => access.userIndex, parseProxiedCredentials(metadata, proxyNode));
    this.#proxyNode = proxyNode;
  }

  override get hasTrustedRelay(): boolean {
    return this.#proxyNode.known?.isNode === true;
  }

  /** A node cannot pass on more than it may do itself. */
  override get rightsWithoutAuthentication(): Rights | undefined {
    const ofNode = this.#proxyNode.rightsWithoutAuthentication;
    return ofNode?.isAdministrator === true ? super.rightsWithoutAuthentication : ofNode;
  }

  override get known(): Identity | undefined {
    return this.hasTrustedRelay ? super.known : undefined;
  }
}

function parseProxiedCredentials(metadata: string, proxyNode: Caller): Credentials {
  const presented = decodeCredentials(metadata);
  const from = (): string => `${presented.from} via ${proxyNode.from()}`;
  return { ...presented, certified: () => presented.certified, from };
}

function decodeCredentials(metadata: string): Presented {
  try {
    const presented = JSON.parse(Buffer.from(metadata, "base64url").toString()) as Presented;
    const { authorization = "", certified = "", from, isNode = false, unlessUser = [] } = presented;
    const texts = [authorization, certified, from, ...unlessUser];
    const isValid = Array.isArray(unlessUser) && typeof isNode === "boolean";
    if (isValid && texts.every((text) => typeof text === "string")) return presented;
  } catch {
    // Malformed metadata is reported below as INVALID_ARGUMENT.
  }
  throw invalidArgument(
    proxiedForKey,
    `the metadata ${proxiedForKey} is malformed; only nodes of the cluster may send it`,
  );
}

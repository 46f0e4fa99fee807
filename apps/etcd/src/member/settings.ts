import { hash } from "node:crypto";
import type { OpenOptions } from "@quorate/node";

/** Identifies the witness of a new cluster. A node reports its role only once it is a member, but its zone from the start. */
export const witnessZone = "witness";

export interface Peer {
  readonly name: string;
  readonly url: string;
}

/** The settings of a member's node. They are plain data, because they are sent to its thread. */
export interface NodeSettings extends Peer {
  /** The directory of the node's store. */
  readonly directory: string;
  /** The parent of `directory`, or the same. */
  readonly dataDir: string;
  readonly forcesNewCluster: boolean;
  /** The other URLs in `--initial-cluster`, through which a member finds its cluster if all members have moved. */
  readonly seeds: readonly string[];
  readonly namespace: string;
  readonly listenUrl: string;
  /** Undefined if the directory already belongs to a cluster. */
  readonly initial:
    | { readonly state: "new" | "existing"; readonly others: readonly Peer[]; readonly hasList: boolean }
    | undefined;
  readonly isWitness: boolean;
  readonly zone: string | undefined;
  readonly tls: OpenOptions["tls"];
  /** For joining a cluster that has native authentication. */
  readonly token: string | undefined;
  readonly failoverTimeoutMs: number | undefined;
  readonly logLevel: OpenOptions["logLevel"];
}

/** A member cannot start until the operator intervenes. The process exits with code 2. */
export class StartRefusal extends Error {}

/** Derives a valid node name from a member's name, which can be any text. The result is stored, so it must not change. */
export function nodeNameOf(name: string): string {
  if (/^[a-z\d][\w.-]{0,63}$/i.test(name)) return name;
  const stem = name.replaceAll(/[^\w.-]+/g, "-").replace(/^[_.-]+/, "");
  return `${stem.slice(0, 51) || "member"}-${hash("sha256", name).slice(0, 12)}`;
}

/** Returns the spelling under which a peer URL is stored, or undefined if the URL is invalid. */
export function normalizePeerUrl(text: string): string | undefined {
  const [, port] = /^https?:\/\/[^/@?#]+:(\d+)\/?$/.exec(text) ?? [];
  const url = URL.parse(text);
  if (url === null || !Number(port) || ["0.0.0.0", "[::]"].includes(url.hostname)) return undefined;
  return `${url.protocol}//${url.hostname}:${Number(port)}`;
}

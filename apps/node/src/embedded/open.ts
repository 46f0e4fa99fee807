import { setTimeout as sleep } from "node:timers/promises";
import type { CallOptions, Client, Health, NodeStatus } from "@quorate/client";
import { connectLocally } from "@quorate/client/local";
import type { Logger } from "../base/log.ts";
import { processClock } from "../base/clock.ts";
import { guardedClock } from "../base/guarded-clock.ts";
import { checkReady, readyMsMax } from "@quorate/services/cluster/status";
import type { Parts } from "../start/compose.ts";
import { live } from "../start/live.ts";
import { type RunningNode, assemble, openNode } from "../start/open.ts";
import { type NodeUrl, formatUrl, isWildcard } from "@quorate/services/base/url";
import { Ending } from "./ending.ts";
import { localNode } from "./local-node.ts";
import { embeddedLogger } from "./log.ts";
import { type OpenOptions, type Opening, readOpenOptions } from "./options.ts";
import { refusalOf } from "./refusal.ts";
import { embeddedTransport } from "./transport.ts";
import { withCaller } from "@quorate/services/auth/context";
import { system } from "@quorate/services/auth/caller";

/** How a node ended: it was closed, its cluster removed it, or it failed and nothing it keeps is used any more. */
export type End = { readonly reason: "closed" | "removed" } | { readonly reason: "failed"; readonly error: unknown };

/** A member of a cluster in this process, and a client of it: its operations on keys and machines need no connection. */
export interface OpenNode extends Omit<Client, "status" | "health" | "close">, AsyncDisposable {
  readonly name: string;
  /** Where other nodes and clients reach it. */
  readonly url: string;
  /** Where it serves HTTP; undefined if it does not. */
  readonly httpUrl: string | undefined;
  /** Resolves when the node has ended, however that came. Operations reject from then on, if not before. */
  readonly closed: Promise<End>;
  /** The same as a client's, of this node unless another one is named. */
  status(endpoint?: string, options?: CallOptions): Promise<NodeStatus>;
  health(endpoint?: string, options?: CallOptions): Promise<Health>;
  /** Answers what was begun, leaves the other nodes and closes the store; resolves when nothing is left open. */
  close(): Promise<void>;
}

/** How often a member looks whether a quorum answers, before anybody uses it. */
const lookMs = 50;

/**
 * Opens a node in this process. Resolves when it is a member and a quorum answers. Rejects, with everything closed again,
 * with a TypeError for options that cannot be, a QuorateError if this node cannot run, or the reason of the signal.
 */
export async function open(options: OpenOptions = {}): Promise<OpenNode> {
  const opening = checked(options);
  const { wanted, definitions, signal } = opening;
  const log = embeddedLogger(wanted.name, opening);
  const ending = new Ending();
  const clock = guardedClock(processClock, (error) => parts.exits.fail(error));
  const parts: Parts = await assemble(wanted, { host: ending, log, clock, definitions }).catch((error: unknown) => {
    throw refusalOf(error);
  });
  const giveUp = (): void => void parts.exits.halt();
  signal?.addEventListener("abort", giveUp);
  try {
    signal?.throwIfAborted();
    const node = await openNode(parts, wanted, () => Promise.resolve());
    await becomeUseful(node, parts, log);
    return clientOf(node, parts, ending, opening);
  } catch (error) {
    await parts.exits.halt();
    throw signal?.aborted === true ? signal.reason : refusalOf(ending.failure?.error ?? error);
  } finally {
    signal?.removeEventListener("abort", giveUp);
  }
}

function checked(options: OpenOptions): Opening {
  try {
    return readOpenOptions(options);
  } catch (error) {
    throw refusalOf(error);
  }
}

/** Resolves when the node is a member and reaches a quorum. What it does as a member goes on. */
async function becomeUseful(node: RunningNode, { exits, node: shared }: Parts, log: Logger): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    let isMember = false;
    const joined = (): void => {
      isMember = true;
      resolve();
    };
    const failed = (error: Error): void => (isMember ? exits.fail(error) : reject(error));
    live(node, log, joined).then(() => reject(node.stopping.reason as Error), failed);
  });
  const isReady = (): Promise<boolean> =>
    checkReady(shared, shared.clock.now() + readyMsMax).then(
      () => true,
      () => false,
    );
  while (!(await isReady())) await sleep(lookMs, undefined, { signal: node.stopping });
}

function clientOf(node: RunningNode, parts: Parts, ending: Ending, { timeoutMs }: Opening): OpenNode {
  const { exits, node: shared } = parts;
  const { replica, address, httpUrl, options } = node;
  // A certificate is for the address that others use.
  const own = options.listen.secure === true ? address : formatUrl(reachable(options.listen));
  const transport = embeddedTransport(parts, [own, address]);
  const connection = connectLocally(localNode(withCaller(shared, system), own), timeoutMs, undefined, transport);
  const { client } = connection;
  ending.onFailure = (error) => connection.close(error);
  const closed = ending.over.then((failure): End => {
    connection.close(failure?.error);
    if (failure !== undefined) return { reason: "failed", ...failure };
    const { stage } = replica.status();
    return { reason: stage.kind === "retired" && stage.removed ? "removed" : "closed" };
  });
  const close = async (): Promise<void> => {
    ending.begun = connection.drain();
    exits.stop();
    await closed;
  };
  return {
    ...client,
    get endpoints() {
      return client.endpoints;
    },
    name: options.name,
    url: address,
    httpUrl,
    closed,
    status: (endpoint = own, given) => client.status(endpoint, given),
    health: (endpoint = own, given) => client.health(endpoint, given),
    close,
    [Symbol.asyncDispose]: close,
  };
}

/** Every address of this machine is none to connect to. */
function reachable({ host, port }: NodeUrl): NodeUrl {
  if (!isWildcard({ host, port })) return { host, port };
  return { host: host === "0.0.0.0" ? "127.0.0.1" : "[::1]", port };
}

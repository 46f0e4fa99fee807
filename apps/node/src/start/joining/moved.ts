import { setTimeout as sleep } from "node:timers/promises";
import { memberWith } from "@quorate/membership";
import { OperationError, type Replica } from "@quorate/replica";
import type { Encrypt } from "@quorate/transport-grpc";
import { passIn } from "../security/member-token.ts";
import type { Logger } from "../../base/log.ts";
import { standingIn } from "./identity.ts";
import { AskError, type Neighbour, neighbourAt } from "./peer-client.ts";
import type { StartOptions } from "../settings/options.ts";
import type { Word } from "../settings/bootstrap-mode.ts";

const retryMinMs = 250;
const retryMaxMs = 5_000;
/** For the change of a cluster of one, which has nobody to wait for. */
const aloneMs = 10_000;

export interface Moved {
  readonly replica: Replica;
  readonly options: StartOptions;
  /** Where others reach this node. */
  readonly address: string;
  readonly signal: AbortSignal;
  readonly encrypt: Encrypt | undefined;
  readonly log: Logger;
}

/**
 * Has the configuration follow a member that was started at another address than it names. Another member makes the
 * change, because it finds out whether it reaches this store there. Resolves when there is nothing left to follow.
 */
export async function followAddress(moved: Moved): Promise<void> {
  const { replica, options, address, signal, log } = moved;
  const known = knownAddress(replica);
  if (known === undefined || known === address || (await leadsHere(known, moved))) return;
  log.info({ from: known, to: address }, `${options.name} has moved: its cluster is asked to look for it there`);
  const neighbours = new Map<string, Neighbour>();
  let said: string | undefined;
  try {
    for (let attempt = 0; ; attempt++) {
      const obstacle = await askAll(moved, neighbours);
      signal.throwIfAborted();
      if (obstacle === undefined) {
        log.info({ address }, `${options.name} is a member at its new address`);
        return;
      }
      // The same obstacle is worth one line, not one for every attempt.
      if (obstacle !== said) log.warn(`${known} is still where the cluster looks for ${options.name}: ${obstacle}`);
      said = obstacle;
      const delayMs = Math.min(retryMaxMs, retryMinMs * 2 ** Math.min(attempt, 8));
      await sleep(delayMs * (0.75 + Math.random() / 2), undefined, { signal });
    }
  } finally {
    for (const neighbour of neighbours.values()) neighbour.close();
  }
}

/** Whether the known address is that of a proxy, say, which an operator gave the member and the command line does not. */
async function leadsHere(known: string, { replica, options, signal, encrypt }: Moved): Promise<boolean> {
  if (options.advertiseUrl !== undefined) return false;
  // Without TLS the known address leads nowhere any more, though this very node listens there.
  const neighbour = neighbourAt(
    known,
    signal,
    known.startsWith("https:") ? encrypt : undefined,
    await passIn(options.dataDirectory),
  );
  try {
    const { header } = await neighbour.members();
    return header?.clusterId === replica.status().cluster && header?.member === options.name;
  } catch (error) {
    if (error instanceof AskError) return false;
    throw error;
  } finally {
    neighbour.close();
  }
}

function knownAddress(replica: Replica): string | undefined {
  const { configuration, store } = replica.status();
  return configuration === undefined ? undefined : memberWith(configuration, store)?.address;
}

/** Undefined once the configuration names the address, or names this store no more; else why it does not. */
async function askAll(moved: Moved, neighbours: Map<string, Neighbour>): Promise<string | undefined> {
  const { replica, options, address, signal, encrypt } = moved;
  const { configuration, store } = replica.status();
  const known = knownAddress(replica);
  if (configuration === undefined || known === undefined || known === address) return undefined;
  if (configuration.kind === "joint") return "a change of the members is in progress";
  const others = configuration.members.filter((member) => member.store !== store);
  if (others.length === 0) return await moveAlone(moved);
  const obstacles: string[] = [];
  // Where all have moved, those that the command line names are the only ones to be found.
  for (const url of new Set([...others.map((member) => member.address), ...urlsIn(options.word)])) {
    if (url === address) continue;
    const neighbour = neighbours.get(url) ?? neighbourAt(url, signal, encrypt, await passIn(options.dataDirectory));
    neighbours.set(url, neighbour);
    const obstacle = await askOnce(neighbour, moved);
    signal.throwIfAborted();
    if (obstacle === undefined) return undefined;
    obstacles.push(obstacle);
  }
  return obstacles.join("; ");
}

async function askOnce(neighbour: Neighbour, { replica, options, address }: Moved): Promise<string | undefined> {
  const { store, cluster } = replica.status();
  const self = { name: options.name, store, address };
  try {
    const list = await neighbour.members();
    const { header } = list;
    if (header === null || header.clusterId !== cluster) return `another cluster is found there: ${header?.clusterId}`;
    if (standingIn(list, self).kind !== "listed") return "a member does not know this store";
    const members = list.members.map(({ name, peerUrl, storeId }) => ({
      name,
      peerUrl: storeId === store ? address : peerUrl,
    }));
    await neighbour.reconfigure(members, header.epoch);
    return undefined;
  } catch (error) {
    if (error instanceof AskError) return error.message;
    throw error;
  }
}

/** The only member has nobody to ask. */
async function moveAlone({ replica, options, address }: Moved): Promise<string | undefined> {
  const target = [{ node: replica.status().node, address }];
  const request = { target, replace: [], expectedEpoch: undefined, dryRun: false };
  try {
    await replica.reconfigure(
      request,
      () => undefined,
      performance.now() + Math.max(aloneMs, options.requestTimeoutMs),
    );
    return undefined;
  } catch (error) {
    if (error instanceof OperationError) return error.message;
    throw error;
  }
}

function urlsIn(word: Word): readonly string[] {
  if (word.kind === "join") return word.urls;
  return word.kind === "initial-cluster" ? word.members.map((member) => member.address) : [];
}

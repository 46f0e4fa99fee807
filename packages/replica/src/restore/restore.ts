import { type ConfigurationId, type NodeId, initialConfiguration } from "@quorate/membership";
import { type StoreId, zeroBallot } from "@quorate/synod";
import { adopt } from "../acceptor/adoption.ts";
import { Ballots } from "../acceptor/ballots.ts";
import { RegisterCache } from "../cache/register-cache.ts";
import { PendingBatch } from "../acceptor/pending-batch.ts";
import { notAppliedError } from "../api/error.ts";
import type { AcceptorStore, Random } from "../api/ports.ts";
import {
  type DurableState,
  createBlankState,
  encodeIdentityMeta,
  readDurableState,
  stageOf,
} from "../encoding/durable-state.ts";
import { absentEnvelope, encodeEnvelope } from "../encoding/envelope.ts";
import { newId } from "../encoding/ids.ts";
import { configurationKey } from "../encoding/keys.ts";
import type { BackupEntry } from "./backup-entry.ts";

/** Options for {@link restoreCluster}. */
export interface RestoreClusterOptions {
  /** The name of the cluster's first member. */
  readonly node: NodeId;
  /** The URL at which peers reach this node. */
  readonly address: string;
  /** An empty store that is not open yet. It is closed afterwards, even on failure. */
  readonly store: AcceptorStore;
  /** The source of randomness for ids. */
  readonly random: Random;
  /** The cluster's initial format level (R26). Default: the newest level. */
  readonly firstLevel?: number;
  /** A hook that is awaited after all data is written, and before the cluster's configuration is written. */
  readonly beforeBirth?: () => Promise<void>;
}

/** The result of {@link restoreCluster}. */
export interface RestoredCluster {
  /** The new cluster's id. */
  readonly cluster: string;
  /** The number of registers restored. */
  readonly registers: number;
}

/**
 * Creates a single-member cluster that contains the given data, as when restoring a backup (R25). Every value gets a
 * new revision in the first epoch. Each key must appear only once in `pages`. A crash leaves the store blank.
 *
 * Rejects with STORE_MISMATCH if the store is not blank, with NOSPACE if the disk is too full, and with any error that
 * `pages` throws.
 */
export async function restoreCluster(
  options: RestoreClusterOptions,
  pages: AsyncIterable<readonly BackupEntry[]>,
): Promise<RestoredCluster> {
  const { store } = options;
  try {
    const head = await store.open();
    const state = readDurableState(head) ?? createBlankState(newId(options.random) as StoreId);
    if (stageOf(state).kind !== "blank" || state.identity.reservation !== undefined || head.registers > 0) {
      throw notAppliedError("STORE_MISMATCH", "the store must be empty to create a cluster in it");
    }
    const ballots = new Ballots(newId(options.random) as Ballots["proposer"], head.counter, () => {});
    const registers = await writeRegisters(store, state, ballots, pages);
    await options.beforeBirth?.();
    return { cluster: await writeInitialConfiguration(options, state, ballots, registers), registers };
  } finally {
    await store.close();
  }
}

/** Writes the restored registers. The store remains blank until the final batch, which writes the configuration. */
async function writeRegisters(
  store: AcceptorStore,
  { identity }: DurableState,
  ballots: Ballots,
  pages: AsyncIterable<readonly BackupEntry[]>,
): Promise<number> {
  const { forgotten } = absentEnvelope({ floor: zeroBallot, epoch: firstEpoch });
  const meta = [encodeIdentityMeta(identity)];
  let registersTotal = 0;
  for await (const page of pages) {
    if ((store.room?.() ?? "ample") !== "ample") {
      throw notAppliedError("NOSPACE", "not enough disk space to restore the data");
    }
    const ballot = ballots.draw(firstEpoch);
    registersTotal += page.length;
    const registers = page.map(({ key, payload, version, tag }) => {
      const value = encodeEnvelope({ ballot, index: 0, version, payload, tag, entries: [], forgotten });
      return [key, { promised: ballot, accepted: ballot, value }] as const;
    });
    await store.write({ registers, meta, counter: ballots.counter, registersTotal, isUnfinished: true });
  }
  return registersTotal;
}

const firstEpoch = 1;

/** Creates the cluster by writing its first configuration in one atomic batch, and returns its id. */
async function writeInitialConfiguration(
  { node, address, store, random, firstLevel }: RestoreClusterOptions,
  state: DurableState,
  ballots: Ballots,
  registers: number,
): Promise<string> {
  const cluster = newId(random);
  const self = { node, store: state.identity.store, address };
  const configuration = initialConfiguration(self, newId(random) as ConfigurationId, firstLevel);
  const entries = [{ configuration, ballot: ballots.draw(0) }];
  const pending = new PendingBatch(new RegisterCache(0), new Map([[configurationKey, undefined]]), zeroBallot);
  const { answer, state: after } = adopt(pending, { ballots, observe: () => {} }, state, { cluster, entries });
  if (answer.kind !== "adopted")
    throw new Error(`internal error: the store rejected the configuration of the new cluster: ${answer.kind}`);
  await store.write({
    ...pending.toStoreBatch(),
    counter: ballots.counter,
    registersTotal: registers + pending.growth,
    level: after.level,
    isUnfinished: false,
  });
  return cluster;
}

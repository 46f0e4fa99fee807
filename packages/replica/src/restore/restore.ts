import { type ConfigurationId, type NodeId, type Stable, initialConfiguration } from "@quorate/membership";
import { type StoreId, zeroBallot } from "@quorate/synod";
import { adopt } from "../acceptor/adoption.ts";
import { Ballots } from "../acceptor/ballots.ts";
import { RegisterCache } from "../cache/register-cache.ts";
import { PendingBatch } from "../acceptor/pending-batch.ts";
import { notAppliedError } from "../api/error.ts";
import type { AcceptorStore, Random } from "../api/ports.ts";
import type { RestoreOrigin } from "../api/replica.ts";
import {
  type DurableState,
  createBlankState,
  encodeIdentityMeta,
  readDurableState,
  stageOf,
} from "../encoding/durable-state.ts";
import { newId } from "../encoding/ids.ts";
import { configurationKey } from "../encoding/keys.ts";
import type { BackupEntry } from "./backup-entry.ts";
import { type StagedRegisters, Staging } from "./staging.ts";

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
  /**
   * Returns the cluster's first epoch, once the store is known to be blank.
   * Default: 1.
   */
  readonly firstEpoch?: () => Promise<number>;
  /**
   * Returns where the data came from, after all pages are written. The store records it, and reports it in its status.
   */
  readonly origin?: () => RestoreOrigin | undefined;
  /** Edits the registers after all pages are written. */
  readonly repair?: (registers: StagedRegisters) => Promise<void>;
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
    const epoch = (await options.firstEpoch?.()) ?? 1;
    const staging = new Staging(store, [encodeIdentityMeta(state.identity)], ballots, epoch);
    for await (const page of pages) await staging.add(page);
    await options.repair?.(staging);
    await staging.flush();
    const registers = staging.count;
    await options.beforeBirth?.();
    const origin = options.origin?.();
    const restored = { ...state, identity: { ...state.identity, ...(origin && { origin }) } };
    return { cluster: await writeInitialConfiguration(options, restored, ballots, registers, epoch), registers };
  } finally {
    await store.close();
  }
}

/** A cluster that starts after epoch 1 looks like one whose earlier configurations were truncated (T4). */
function startingAt(epoch: number, initial: Stable, random: Random): Stable {
  if (epoch === 1) return initial;
  return { ...initial, epoch, parent: newId(random) as ConfigurationId, since: epoch, joined: [epoch] };
}

/** Creates the cluster by writing its first configuration in one atomic batch, and returns its id. */
async function writeInitialConfiguration(
  { node, address, store, random, firstLevel }: RestoreClusterOptions,
  state: DurableState,
  ballots: Ballots,
  registers: number,
  epoch: number,
): Promise<string> {
  const cluster = newId(random);
  const self = { node, store: state.identity.store, address };
  const initial = initialConfiguration(self, newId(random) as ConfigurationId, firstLevel);
  const entries = [{ configuration: startingAt(epoch, initial, random), ballot: ballots.draw(epoch - 1) }];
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

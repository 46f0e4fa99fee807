import {
  type BackupEntry,
  BackupResolver,
  type RestoreClusterOptions,
  type RestoredCluster,
  type StagedRegisters,
  mergeStoreRegisters,
  restoreCluster,
} from "@quorate/replica/internal";
import { machinePrefix } from "../store/base/instance-register.ts";
import { keyPrefix } from "../store/kv/list.ts";
import { RestoredFences } from "../store/locks/fencing-tokens.ts";
import { repairFailures, repairInstances } from "../actors/restore/pending-work.ts";
import { repairDeployments } from "../actors/restore/deployments.ts";
import { repairLeasedKeys, repairLocks } from "../store/restore/leases.ts";
import { type KeyRepair, keysOf } from "../store/restore/key-repair.ts";
import { RepairReport } from "../store/restore/report.ts";
import { type StoppedStore, countdownsOfStores } from "../store/restore/stored-countdowns.ts";
import { settlePage, withStoredExpiryTimes, withTtlLeft } from "../store/restore/ttls.ts";

/** The data from which a cluster is restored. */
export interface RestoreSource {
  /** The newest known epoch of the original cluster. */
  readonly epoch: number;
  /** Whether writes may be missing, so that each register may be of a different age (R45). */
  readonly isPartial: boolean;
  /** The time from which the TTLs of keys count. Default: the time of the restore. */
  readonly takenAtMs?: number;
  /** The registers in key order. */
  readonly pages: AsyncIterable<readonly BackupEntry[]> | Iterable<readonly BackupEntry[]>;
}

export interface RestoreResult extends RestoredCluster {
  /** What was changed to make partial data consistent. */
  readonly repairs: readonly string[];
  /** The number of keys that were omitted because their TTL has elapsed. */
  readonly expiredKeys: number;
  /** Whether the clock was behind that of an earlier restore. */
  readonly isClockBehind: boolean;
}

/** Each reads one page of registers at a time, and looks up the others that it needs. */
const repairs = [repairDeployments, repairLeasedKeys, repairLocks, repairFailures, repairInstances];

/**
 * A revision starts with its epoch, and the original cluster may have reached epochs that the source does not know. A
 * restored cluster therefore starts at the number of milliseconds since 2020, or this far above the source if that is
 * higher. The clock passes this gap within a second, so a later restore of an older backup still starts above it.
 */
const epochGap = 1_000;
const epochOriginMs = 1_577_836_800_000;

/**
 * Creates a single-member cluster whose revisions and fencing tokens exceed those of the original (R25), and repairs
 * partial data (R45). `open` is called once the store is known to be blank. Rejects like `restoreCluster`.
 */
export async function restoreFrom(
  open: () => Promise<RestoreSource>,
  { keyRepair, ...options }: Omit<RestoreClusterOptions, "firstEpoch" | "repair"> & { readonly keyRepair: KeyRepair },
  wallMs: number,
): Promise<RestoreResult> {
  const [fences, report] = [new RestoredFences(wallMs), new RepairReport()];
  let opened: Promise<RestoreSource> | undefined;
  const source = (): Promise<RestoreSource> => (opened ??= open());
  const firstEpoch = async (): Promise<number> =>
    Math.max((await source()).epoch + epochGap, Math.floor(wallMs - epochOriginMs));
  let expiredKeys = 0;
  async function* pages(): AsyncGenerator<readonly BackupEntry[], void, void> {
    const { takenAtMs = wallMs, pages: saved } = await source();
    for await (const page of saved) {
      const live = page.flatMap((entry) => withTtlLeft(entry, takenAtMs, wallMs) ?? []);
      expiredKeys += page.length - live.length;
      yield live.map((entry) => fences.restoreRegister(entry));
    }
    yield fences.additionalRegisters();
  }
  const repair = async (registers: StagedRegisters): Promise<void> => {
    if (!(await source()).isPartial) return;
    for (const each of repairs) await each(registers, report);
    await keyRepair.run(keysOf(registers), report);
  };
  const restored = await restoreCluster({ ...options, firstEpoch, repair }, pages());
  return { ...restored, repairs: report.lines, expiredKeys, isClockBehind: fences.isClockBehind };
}

/**
 * Yields the newest value of each register in the stores of stopped voters, with their transactions resolved. The TTLs
 * of keys count from `takenAtMs`, which must not precede the last write to a store.
 */
export async function* rescueRegisters(
  stores: readonly StoppedStore[],
  takenAtMs: number,
  resolver: BackupResolver = new BackupResolver(),
): AsyncGenerator<readonly BackupEntry[], void, void> {
  const countdowns = countdownsOfStores(stores, takenAtMs);
  for await (const page of mergeStoreRegisters(stores))
    yield await withStoredExpiryTimes(settlePage(page, resolver), countdowns);
}

/** Omits the bytes that no repair reads, so that a trial restore needs little space. */
export function abridgeForRepair(entry: BackupEntry, keyRepair: KeyRepair): BackupEntry {
  const { key, payload } = entry;
  // Of the state of an instance, the repairs need to know only whether it is empty.
  if (key.startsWith(machinePrefix)) return { ...entry, payload: payload.subarray(0, 1) };
  if (!key.startsWith(keyPrefix)) return entry;
  return { ...entry, payload: payload.subarray(0, keyRepair.bytesRead(key.slice(keyPrefix.length))) };
}

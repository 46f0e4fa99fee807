import { mapConcurrently } from "@quorate/primitives";
import type { Current } from "@quorate/replica";
import { awaitLocalRead } from "../base/context.ts";
import { ttlMsMax } from "../base/limits.ts";
import { parseTtlTag } from "../kv/ttl-tag.ts";
import { ttlRenewalOf } from "../kv/ttl.ts";
import { leasePrefix, parseLease, renewalOf } from "./content.ts";
import { countdownOf } from "./countdown.ts";
import { lastRenewal } from "./ended-countdowns.ts";
import type { LeaseContext } from "./permissions.ts";
import { readInBatches } from "./read-each.ts";

// When the keys of a snapshot expire, for lists, backups and rescues (R80).

/** A key as a snapshot shows it. Its revision is empty if it is not known. */
export interface SnapshotKey extends Pick<Current, "tag" | "revision"> {
  readonly key: string;
}

/** What a running node or a set of stopped stores knows about countdowns. All times are on one clock. */
export interface Countdowns {
  /** A time that no write in the snapshot follows. */
  readonly takenByMs: number;
  /** When the countdown from this renewal ends; undefined if it is not known. */
  endOf(register: string, renewal: string): Promise<number | undefined>;
  /** Reads the present value of a register. Absent if nothing can have been written since the snapshot. */
  readonly read?: (register: string) => Promise<Current | undefined>;
}

/** The maximum number of concurrent reads of an index. */
const readsMax = 64;

/**
 * Returns when each key expires, even if it has been overwritten or deleted since the snapshot. The time may have passed.
 * A key whose countdown is not known may have been live, and gets the latest time at which it can expire.
 * It is undefined for a permanent key, and for a leased key unless its lease can be read.
 */
export async function findExpiryTimes(
  keys: readonly SnapshotKey[],
  countdowns: Countdowns,
): Promise<readonly (number | undefined)[]> {
  const counted = await mapConcurrently(keys, readsMax, async (each) =>
    parseTtlTag(each.tag) === undefined ? undefined : await countdowns.endOf(each.key, ttlRenewalOf(each)),
  );
  const uncounted = keys.filter(({ tag }, at) => tag !== undefined && counted[at] === undefined);
  const present = await readPresentEnds(uncounted, countdowns);
  return keys.map(({ key, tag }, at) => {
    const [ttlMs, endsAtMs] = [parseTtlTag(tag), counted[at] ?? present.get(key)];
    return ttlMs === undefined ? endsAtMs : Math.min(endsAtMs ?? Infinity, countdowns.takenByMs + ttlMs);
  });
}

/** Returns the ends of these keys, as far as the present values of their registers or leases tell. */
async function readPresentEnds(
  keys: readonly SnapshotKey[],
  countdowns: Countdowns,
): Promise<ReadonlyMap<string, number | undefined>> {
  const { read } = countdowns;
  if (read === undefined) return new Map();
  const byRegister = Map.groupBy(keys, ({ key, tag }) => (parseTtlTag(tag) === undefined ? leasePrefix + tag : key));
  const readEnds = async (register: string) => {
    const current = await read(register);
    const ends: readonly (readonly [string, number | undefined])[] = register.startsWith(leasePrefix)
      ? await endsOfLeasedKeys(register, current, byRegister.get(register) ?? [], countdowns)
      : [[register, current && (await countdowns.endOf(register, ttlRenewalOf(current)))]];
    return { ends, bytes: current?.payload.length ?? 0 };
  };
  const batches = await Array.fromAsync(readInBatches([...byRegister.keys()], readEnds));
  return new Map(batches.flatMap(({ ends }) => ends));
}

async function endsOfLeasedKeys(
  register: string,
  current: Current | undefined,
  keys: readonly SnapshotKey[],
  countdowns: Countdowns,
): Promise<readonly (readonly [string, number])[]> {
  const lease = current && parseLease(current);
  const endedAtMs = (await countdowns.endOf(register, lastRenewal)) ?? countdowns.takenByMs + ttlMsMax;
  if (current === undefined || lease === undefined || lease.isEnding === true)
    return keys.map(({ key }) => [key, endedAtMs]);
  const endsAtMs = (await countdowns.endOf(register, renewalOf(current, lease))) ?? countdowns.takenByMs + lease.ttlMs;
  // A later lease with the same id does not list the key.
  const attached = new Set(lease.registers);
  return keys.map(({ key }) => [key, attached.has(key) ? endsAtMs : endedAtMs]);
}

/** The countdowns of a running node, on its monotonic clock. */
function countdownsOfNode(node: LeaseContext, takenByMs: number, deadline: number): Countdowns {
  const { clock, leaseExpiry, ttlExpiry } = node;
  return {
    takenByMs,
    async endOf(register, renewal) {
      const leftMs = register.startsWith(leasePrefix)
        ? leaseExpiry.leftMs(register, renewal)
        : await ttlExpiry.leftMs(register, renewal);
      return leftMs === undefined ? leaseExpiry.ended.get(register, renewal) : clock.now() + leftMs;
    },
    async read(register) {
      const current = await node.replica().read(register, deadline);
      // The local store may not have the end of a lease yet.
      leaseExpiry.recordIfEnded(register, countdownOf(register, current));
      return current;
    },
  };
}

/** {@link findExpiryTimes} for a page of a snapshot on a running node. */
export function findExpiryTimesOnNode(
  node: LeaseContext,
  keys: readonly SnapshotKey[],
  takenByMs: number,
  deadline: number,
): Promise<readonly (number | undefined)[]> {
  return awaitLocalRead(node, findExpiryTimes(keys, countdownsOfNode(node, takenByMs, deadline)), deadline);
}

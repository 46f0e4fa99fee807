import type { Register } from "@quorate/synod";
import { type ReadLimits, unsizedReadsMax } from "../api/unsized-reads.ts";
import { reservedEnd } from "../encoding/keys.ts";
import { keyAfter } from "../encoding/ranges.ts";
import type { BuildOptions } from "./build.ts";
import { decodeEntry, spanOf } from "./positions.ts";

export interface StartupReportOptions extends Omit<BuildOptions, "host"> {
  readonly limits: BuildOptions["limits"] & ReadLimits;
  /** Called for each register found, unless a write of it has been reported since it was read. */
  readonly onFound: (key: string, register: Register) => void;
}

type Found = readonly (readonly [key: string, register: Register | undefined])[];

/** The maximum number of registers that are read at once by key. */
const keysPerReadMax = 32;

/** Reports every register of the store. */
export async function reportStore(options: StartupReportOptions): Promise<void> {
  const { store, limits, isStopped } = options;
  for (let after: string | undefined = reservedEnd; after !== undefined && !isStopped(); ) {
    await report(options, async () => {
      const { entries, last } = await store.list(after, limits.pageEntriesMax, limits.pageBytesMax);
      after = last ? undefined : entries.at(-1)?.[0];
      return entries;
    });
  }
}

/** Reports the registers that have an entry in a queue. */
export async function reportQueue(options: StartupReportOptions, queue: string): Promise<void> {
  const { store, stored, isStopped } = options;
  const keysPerRead = unsizedReadsMax(options.limits, keysPerReadMax);
  const span = spanOf({ queue });
  for (let { from } = span; !isStopped(); ) {
    const records = await stored.records.listIndex(from, span.end, keysPerRead);
    const keys = records.map((record) => decodeEntry(record).key);
    await report(options, async () => (await store.get(keys)).map((register, at) => [keys[at] as string, register]));
    if (records.length < keysPerRead) return;
    from = keyAfter(records.at(-1)?.[0] ?? from);
  }
}

async function report(options: StartupReportOptions, read: () => Promise<Found>): Promise<void> {
  const { stored, clock, onFound, isStopped } = options;
  // A store in memory would otherwise never yield to the event loop.
  await new Promise<void>((resolve) => clock.defer(resolve));
  await stored.observeWrites(async (written) => {
    for (const [key, register] of await read()) {
      if (register !== undefined && !written.has(key) && !isStopped()) onFound(key, register);
    }
  });
}

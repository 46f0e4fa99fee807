import { sleep } from "@quorate/primitives";
import type { AcceptorHost } from "../acceptor/acceptor-host.ts";
import type { AcceptorStore, Clock } from "../api/ports.ts";
import type { ReplicaLimits } from "../api/replica.ts";
import { keyAfter } from "../encoding/keys.ts";
import { type BuildState, buildStart, isCovered, storesIndex } from "./state.ts";
import type { BuildStep, StoredIndex } from "./stored-index.ts";

export interface BuildOptions {
  readonly stored: StoredIndex;
  readonly store: AcceptorStore;
  readonly host: Pick<AcceptorHost, "runInBatch">;
  readonly clock: Clock;
  readonly limits: Pick<ReplicaLimits, "pageEntriesMax" | "pageBytesMax" | "roundMs">;
  readonly isStopped: () => boolean;
}

/** A page without entries needs no sync, so the progress is also saved after this many pages. */
const pagesPerCheckpoint = 64;

/**
 * Builds the rest of the index while the store votes (R46). Each page joins one of the acceptor's batches, so votes wait
 * for at most one page. Rejects if the acceptor stops.
 */
export async function buildIndex(options: BuildOptions): Promise<void> {
  const { stored } = options;
  if (stored.build.phase === "clearing") await clearRecords(options);
  for (let pages = 1; stored.build.phase === "building"; pages++) {
    await addPage(options, stored.build, pages % pagesPerCheckpoint === 0);
  }
}

async function clearRecords(options: BuildOptions): Promise<void> {
  const { stored, limits } = options;
  for (let from = ""; stored.build.phase === "clearing";) {
    await waitForSpace(options);
    const keys = (await stored.records.listIndex(from, undefined, limits.pageEntriesMax)).map(([key]) => key);
    const next = keys.length < limits.pageEntriesMax ? buildStart : stored.build;
    const isDone = await tryStep(options, () => ({ next, outdatedRecords: keys, isCheckpoint: false }));
    if (isDone) from = keyAfter(keys.at(-1) ?? "");
  }
}

async function addPage(
  options: BuildOptions,
  build: Extract<BuildState, { phase: "building" }>,
  isCheckpoint: boolean,
): Promise<void> {
  const { stored, store, limits } = options;
  await waitForSpace(options);
  await stored.observeWrites(async (written) => {
    const { entries, last } = await store.list(build.upTo, limits.pageEntriesMax, limits.pageBytesMax);
    const [upTo, done] = [entries.at(-1)?.[0] ?? build.upTo, build.done + entries.length];
    const next: BuildState = last ? { phase: "complete" } : { phase: "building", upTo, done };
    await tryStep(options, () => {
      const newer = [...written].filter(([key]) => isCovered(next, key) && !isCovered(build, key));
      return { next, registers: new Map([...entries, ...newer]), isCheckpoint: isCheckpoint || last };
    });
  });
}

/** Resolves with false if the disk has filled up, in which case a write would make the store fail. */
function tryStep({ host, stored, store }: BuildOptions, createStep: () => BuildStep): Promise<boolean> {
  return host.runInBatch((pending) => {
    if (lacksSpace(store)) return false;
    stored.advance(pending, createStep());
    return true;
  });
}

async function waitForSpace({ store, clock, limits, isStopped }: BuildOptions): Promise<void> {
  while (!isStopped() && lacksSpace(store)) await sleep(clock, limits.roundMs);
}

function lacksSpace(store: AcceptorStore): boolean {
  return storesIndex(store) && store.room?.() === "none";
}

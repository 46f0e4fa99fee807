import type { AcceptorStore, StorePage, StoreSnapshot } from "@quorate/replica";
import type { Random } from "../chaos/random.ts";
import {
  type Comparison,
  type PageRequest,
  compareGet,
  compareIndexPage,
  compareLastKeys,
  comparePage,
  requireMatch,
} from "./compare.ts";
import type { History, State } from "./model.ts";
import { Violation } from "./violation.ts";
import type { Workload } from "./workload.ts";

export type Store = Required<AcceptorStore>;

/** An open store and its model. */
export interface ModeledStore {
  readonly store: Store;
  readonly history: History;
}

/** A snapshot of the store and the state that it must keep. */
export interface ModeledSnapshot {
  readonly snapshot: StoreSnapshot;
  readonly state: State;
  /** Whether something has happened after which the store may drop the snapshot. */
  mayBeLost: boolean;
}

/** Runs a read, whose result must match one state that the store was in meanwhile. */
async function checkRead<Result>(
  history: History,
  read: () => Promise<Result>,
  compare: (result: Result) => Comparison,
): Promise<Result> {
  const statesSince = history.startRead();
  const result = await read();
  requireMatch(statesSince(), compare(result));
  return result;
}

export async function checkGet({ store, history }: ModeledStore, keys: readonly string[]): Promise<void> {
  await checkRead(
    history,
    () => store.get(keys),
    (found) => compareGet("registers", keys, found),
  );
}

export async function checkGetIndex({ store, history }: ModeledStore, keys: readonly string[]): Promise<void> {
  await checkRead(
    history,
    () => store.getIndex(keys),
    (found) => compareGet("index", keys, found),
  );
}

function checkList({ store, history }: ModeledStore, request: PageRequest): Promise<StorePage> {
  return checkRead(
    history,
    () => store.list(...request),
    (page) => comparePage(request, page),
  );
}

/** Checks one read of a random kind. It draws everything before it first waits. */
export function checkRandomRead(modeled: ModeledStore, workload: Workload, random: Random): Promise<unknown> {
  const { store, history } = modeled;
  const range = workload.drawRangeRequest(random);
  return random.pick<() => Promise<unknown>>([
    () => checkGet(modeled, workload.drawKeys(random)),
    () => checkGetIndex(modeled, workload.drawKeys(random)),
    () => checkList(modeled, workload.drawPageRequest(random)),
    () =>
      checkRead(
        history,
        () => store.lastKeys(...range),
        (keys) => compareLastKeys(range, keys),
      ),
    () =>
      checkRead(
        history,
        () => store.listIndex(...range),
        (entries) => compareIndexPage(range, entries),
      ),
  ])();
}

/** Checks the listings of all registers and index records. */
export async function checkScans(modeled: ModeledStore): Promise<void> {
  await readAllPages(25, (request) => checkList(modeled, request));
  const all = ["", undefined, 1_000] as const;
  await checkRead(
    modeled.history,
    () => modeled.store.listIndex(...all),
    (entries) => compareIndexPage(all, entries),
  );
}

/** Checks one page of a snapshot. Resolves with undefined if the snapshot is lost. */
export async function checkSnapshotPage(
  modeled: ModeledSnapshot,
  request: PageRequest,
): Promise<StorePage | undefined> {
  const page = await modeled.snapshot.list(...request);
  if (page !== undefined) requireMatch([modeled.state], comparePage(request, page));
  else if (!modeled.mayBeLost)
    throw new Violation("lost snapshot", `it was taken at sequence ${modeled.state.sequence}`);
  return page;
}

/** Reads pages from the first key on. Resolves with whether it reached the last one. */
export async function readAllPages(
  entriesMax: number,
  read: (request: PageRequest) => Promise<StorePage | undefined>,
): Promise<boolean> {
  for (let after: string | undefined; ;) {
    const page = await read([after, entriesMax, 4 * 1024 ** 2]);
    if (page === undefined || page.last) return page !== undefined;
    after = page.entries.at(-1)![0];
  }
}

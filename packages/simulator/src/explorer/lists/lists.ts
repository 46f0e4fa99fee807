import { UnsettledKeys } from "@quorate/replica/internal";
import type { ProposerId, StoreId } from "@quorate/synod";
import { type Accept, type Key, type Registers, ballotAt, keys, locked, nameOf, valueOf } from "./registers.ts";

// Store a serves the list. By symmetry, its quorum is the first `members` stores. A failed attempt has no effect, so it
// has no step. The pause is left out, because it only removes schedules.

/** A rule that a test removes, to show that it is needed. */
export type Flaw = "subscribes late" | "ignores locks" | "skips confirmation" | "ignores local writes" | "scans once";

/** One way to take a snapshot, as a transition system beside the registers. */
export interface ListModel<List> {
  readonly initial: List;
  readonly isCalled: (list: List) => boolean;
  readonly onAccept: (list: List, accept: Accept, registers: Registers) => List;
  readonly expand: (list: List, registers: Registers, emit: (next: List, label: string) => void) => void;
  /** The values that the list returns in this state, if it may return. */
  readonly resultOf: (list: List, registers: Registers) => readonly string[] | undefined;
}

/** The highest reported ballot of an unsettled key, and the stores that hold it. */
type Unsettled = readonly [ballot: number, ...holders: number[]] | null;

interface Comparing {
  readonly isCalled: boolean;
  readonly unsettled: readonly Unsettled[];
  /** The reports of each store that have not arrived. */
  readonly reports: readonly (readonly Accept[])[];
  /** The number of keys scanned. Each is a page. */
  readonly scanned: number;
  /** The ballots that the stores have supplied for the next page. */
  readonly page: readonly number[];
  readonly view?: readonly string[];
  /** The stores that have not confirmed the view. */
  readonly silent?: readonly number[];
}

/** Applies a report with the replica's own {@link UnsettledKeys}. */
function report(list: Comparing, key: Key, ballot: number, holders: readonly number[]): Comparing {
  const unsettled = new UnsettledKeys({ stores: list.reports.length, isTrusted: () => true, memory: { bytes: 0 } });
  for (const [counter, ...stores] of [list.unsettled[key], [ballot, ...holders] as const].filter(
    (each) => each !== null && each !== undefined,
  ))
    unsettled.report("", { epoch: 1, counter, proposer: "" as ProposerId }, stores.map(String) as StoreId[], 0);
  const entry = unsettled.get("");
  const next: Unsettled = entry ? [entry.ballot.counter, ...entry.holders.map(Number).toSorted((a, b) => a - b)] : null;
  return { ...list, unsettled: list.unsettled.with(key, next) };
}

/** L1 to L4: subscribe, compare, fix the view, and confirm it. */
export function comparison(members: number, flaw?: Flaw): ListModel<Comparing> {
  const stores = Array.from({ length: members }, (_, store) => store);
  const counts = (registers: Registers, key: Key, ballot: number) => (store: number) =>
    store > 0 || flaw === "ignores locks" || valueOf(registers, ballot, key) !== locked;
  const learn = (list: Comparing, { store, keys: written, ballot }: Accept, registers: Registers) =>
    written.reduce((next, key) => report(next, key, ballot, [store].filter(counts(registers, key, ballot))), list);
  const scan: ListModel<Comparing>["expand"] = (list, registers, emit) => {
    const [key, { page }] = [list.scanned as Key, list];
    if (page.length < members)
      return emit(
        { ...list, page: [...page, ballotAt(registers, page.length, key)] },
        `${nameOf(page.length)} reads ${"xy"[key]}`,
      );
    const ballot = Math.max(...page);
    const holders = stores.filter((store) => page[store] === ballot).filter(counts(registers, key, ballot));
    emit({ ...report(list, key, ballot, holders), scanned: key + 1, page: [] }, `the page of ${"xy"[key]} arrives`);
  };
  return {
    initial: { isCalled: false, unsettled: [null, null], reports: stores.map(() => []), scanned: 0, page: [] },
    isCalled: (list) => list.isCalled,
    onAccept(list, accept, registers) {
      const { store } = accept;
      if (!list.isCalled || store >= members || (flaw === "subscribes late" && list.scanned < keys.length)) return list;
      if (store === 0) return list.view ? list : learn(list, accept, registers);
      return { ...list, reports: list.reports.with(store, [...(list.reports[store] ?? []), accept]) };
    },
    expand(list, registers, emit) {
      const { reports, silent } = list;
      if (!list.isCalled) return emit({ ...list, isCalled: true }, "the list subscribes");
      // A store answers behind its earlier reports, and any of those discards the view.
      for (const store of silent ?? []) {
        if (reports[store]?.length === 0)
          emit({ ...list, silent: silent?.filter((other) => other !== store) ?? [] }, `${nameOf(store)} confirms`);
      }
      if (silent !== undefined) return;
      for (const [store, [first, ...rest]] of reports.entries()) {
        if (first !== undefined)
          emit(
            learn({ ...list, reports: reports.with(store, rest) }, first, registers),
            `a report of ${nameOf(store)} arrives`,
          );
      }
      if (list.scanned < keys.length) return scan(list, registers, emit);
      if (list.unsettled.some((each) => each !== null)) return;
      const view = localValuesOf(registers);
      emit({ ...list, view, silent: flaw === "skips confirmation" ? [] : stores.slice(1) }, "the list fixes its view");
    },
    resultOf: ({ view, silent }) => (silent?.length === 0 ? view : undefined),
  };
}

interface Scanning {
  readonly pass: number;
  /** The local store's ballots, and those of the earlier pass. */
  readonly page?: readonly number[];
  readonly earlier?: readonly number[];
  readonly silent: readonly number[];
  readonly isChanged: boolean;
}

/** L5: one scan. With more than one peer, an earlier list must have found the same page. */
export function singleScan(members: number, flaw?: Flaw): ListModel<Scanning> {
  const peers = Array.from({ length: members - 1 }, (_, index) => index + 1);
  const passes = members > 2 && flaw !== "scans once" ? 2 : 1;
  const pageAt = (registers: Registers, store: number) => keys.map((key) => ballotAt(registers, store, key));
  return {
    initial: { pass: 1, silent: [], isChanged: false },
    isCalled: ({ pass, page }) => pass === passes && page !== undefined,
    onAccept: (list, { store }) =>
      store === 0 && list.page !== undefined && flaw !== "ignores local writes" ? { ...list, isChanged: true } : list,
    expand(list, registers, emit) {
      const { pass, page, earlier, silent, isChanged } = list;
      if (isChanged) return;
      if (page === undefined) {
        const local = pageAt(registers, 0);
        if (earlier === undefined || earlier.join() === local.join())
          emit({ pass, page: local, silent: peers, isChanged }, "a reads the page");
      } else if (silent.length === 0 && pass < passes) {
        emit({ pass: pass + 1, earlier: page, silent, isChanged }, "the earlier list ends");
      }
      for (const store of silent) {
        if (pageAt(registers, store).join() === page?.join())
          emit(
            { ...list, silent: silent.filter((other) => other !== store) },
            `${nameOf(store)} has the same checksum`,
          );
      }
    },
    resultOf({ pass, page, silent, isChanged }, registers) {
      if (page === undefined || pass < passes || silent.length > 0 || isChanged) return undefined;
      const values = keys.map((key) => valueOf(registers, page[key] as number, key));
      return values.includes(locked) ? undefined : values;
    },
  };
}

function localValuesOf(registers: Registers): readonly string[] {
  return keys.map((key) => valueOf(registers, ballotAt(registers, 0, key), key).replace(locked, ""));
}

import { type StoreId, isQuorum, quorumOf } from "@quorate/synod";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { ChangeEvent, ChangeLimits, ChangeResult, Effect } from "../change.ts";
import { type ChangeState, stepName } from "./change-state.ts";
import { type Joint, type ConfigurationEntry, storesIn } from "../configuration.ts";
import { type ChangeStep, beginChange, resumeChange, stepChange } from "./coordinator.ts";
import {
  FakeCluster,
  ballot,
  cluster,
  configurationIds,
  limits,
  member,
  members,
  createChangeRequest,
  createStableEntry,
} from "./fake-cluster.test-support.ts";

const seed = Number(process.env["SEED"]);

const shapes = [
  ["1", "2", "1 2"],
  ["1 2 3", "4", "1 2 4"],
  ["1 2 3", "4 5", "1 2 3 4 5"],
  ["1 2 3", "4 5 6", "4 5 6"],
  ["1 2 3 4", "", "2 3 4"],
] as const;

const universe = ["a", "b", "c", "d", "e", "f", "g", "h", "\u{1f600}", "\uff5e"];

interface Action {
  readonly kind: "carry" | "deliver" | "lose" | "repeat" | "tick" | "toggle" | "stray" | "abort" | "crash";
  readonly pick: number;
}

const weights = [
  ["carry", 400],
  ["deliver", 600],
  ["lose", 30],
  ["repeat", 50],
  ["tick", 60],
  ["toggle", 10],
  ["stray", 40],
  ["abort", 2],
  ["crash", 6],
] as const;

const actions: fc.Arbitrary<readonly Action[]> = fc.array(
  fc.record({
    kind: fc.oneof(...weights.map(([kind, weight]) => ({ weight, arbitrary: fc.constant(kind) }))),
    pick: fc.nat(2 ** 16),
  }),
  { maxLength: 400, size: "max" },
);

/** The keys that a store reported for the range from `after`, exclusive, to `end`. Undefined bounds are open. */
interface ReportedRange {
  readonly store: StoreId;
  readonly after: string | undefined;
  readonly end: string | undefined;
  readonly keys: readonly string[];
}

/**
 * Runs successive coordinators against a simulated cluster, and checks their effects against the events they received.
 */
class CoordinatorChecker {
  readonly #world: FakeCluster;
  readonly #limits: ChangeLimits;
  #state: ChangeState;
  #nowMs = 0;
  #effects: Effect[] = [];
  #events: ChangeEvent[] = [];
  #coordinators = 0;
  #joint: Joint | undefined;
  #emittedMs = new Map<string, number>();
  // The events that the current coordinator has received. A coordinator that takes over after a crash starts without
  // them (R9).
  #pages: ReportedRange[] = [];
  /** The keys of each batch that was sent, by "STORE BATCH". */
  #sent = new Map<string, readonly string[]>();
  #filled: Pick<ReportedRange, "store" | "keys">[] = [];
  #copied = new Set<string>();
  #installed = new Set<StoreId>();
  #adopted = new Set<StoreId>();
  result: ChangeResult | undefined;

  constructor(world: FakeCluster, target: string, catchUp: ChangeLimits["catchUp"]) {
    this.#world = world;
    this.#limits = { ...limits, catchUp };
    const self = "s1" as StoreId;
    const current = world.register;
    const step = beginChange({
      current,
      self,
      cluster,
      limits: this.#limits,
      request: createChangeRequest(target),
      version: 1,
      ids: configurationIds("0"),
      now: 0,
    });
    this.#state = step.state;
    this.#recordStep(step);
  }

  performAction({ kind, pick }: Action): void {
    const effect = this.#effects[pick % Math.max(this.#effects.length, 1)];
    const event = this.#events[pick % Math.max(this.#events.length, 1)];
    switch (kind) {
      case "carry":
        if (effect !== undefined) this.#performEffect(effect);
        return;
      case "deliver":
        if (event !== undefined) this.#deliver(event);
        return;
      case "repeat":
        if (event !== undefined) this.#events.push(event);
        return;
      case "lose":
        this.#events = this.#events.filter((each) => each !== event);
        this.#effects = this.#effects.filter((each) => each !== effect);
        return;
      case "tick":
        this.tick(pick % (2 * limits.retryMs));
        return;
      case "toggle": {
        const store = pickItem([...this.#world.stores.values()], pick);
        store.isUp = !store.isUp;
        return;
      }
      case "stray":
        return this.#step(pickItem(strayEvents, pick));
      case "abort":
        return this.#step({ kind: "abort" });
      case "crash":
        return this.#crash(pick);
    }
  }

  /** Brings all stores up and runs the change to its end without further faults. */
  finish(): void {
    for (const store of this.#world.stores.values()) store.isUp = true;
    for (let round = 0; round < 200 && this.result === undefined; round++) {
      for (let event = this.#nextEvent(); event !== undefined; event = this.#nextEvent()) this.#deliver(event);
      this.tick(limits.retryMs);
    }
  }

  tick(ms: number): void {
    this.#nowMs += ms;
    this.#step({ kind: "tick" });
  }

  #nextEvent(): ChangeEvent | undefined {
    while (this.#events.length === 0) {
      const effect = this.#effects[0];
      if (effect === undefined) return undefined;
      this.#performEffect(effect);
    }
    return this.#events[0];
  }

  #performEffect(effect: Effect): void {
    this.#effects = this.#effects.filter((each) => each !== effect);
    this.#events.push(...this.#world.perform(effect));
  }

  #deliver(event: ChangeEvent): void {
    const index = this.#events.indexOf(event);
    this.#events.splice(index, 1);
    if (event.kind === "paged") {
      const { keys, last } = event.page;
      this.#pages.push({ ...event, keys, end: last ? undefined : keys.at(-1) });
    }
    if (event.kind === "scanned") this.#pages.push({ ...event, ...event.page });
    if (event.kind === "filled") {
      const sent = this.#sent.get(`${event.store} ${event.batch}`) ?? [];
      this.#filled.push({ store: event.store, keys: sent.filter((key) => !event.refused.includes(key)) });
    }
    if (event.kind === "copied") this.#copied.add(event.key);
    if (event.kind === "installed") this.#installed.add(event.store);
    if (event.kind === "adopted" && event.epoch === 9) this.#adopted.add(event.store);
    this.#step(event);
  }

  #crash(pick: number): void {
    if (this.#joint === undefined || this.result !== undefined) return;
    this.#effects = [];
    this.#events = [];
    this.#pages = [];
    this.#sent.clear();
    this.#filled = [];
    this.#copied.clear();
    this.#installed.clear();
    this.#adopted.clear();
    this.#emittedMs.clear();
    this.#coordinators++;
    const stores = [...this.#world.stores.keys()];
    const step = resumeChange({
      joint: { configuration: this.#joint, ballot: ballot(7, 2) },
      self: pickItem(stores, pick),
      ids: configurationIds(String(this.#coordinators)),
      limits: this.#limits,
      now: this.#nowMs,
      abort: pick % 7 === 0,
    });
    this.#recordStep(step);
  }

  #step(event: ChangeEvent): void {
    const step = stepChange(this.#state, event, this.#nowMs);
    if (this.result !== undefined) expect(step.effects).toEqual([]);
    this.#recordStep(step);
  }

  #recordStep({ state, effects }: ChangeStep): void {
    const entered = stepName(state) !== stepName(this.#state);
    this.#state = state;
    for (const effect of effects) this.#checkEffect(effect, entered);
    this.#effects.push(...effects);
    const { configuration } = this.#world.register;
    // A member can resume a change only after it has learned that the joint configuration was chosen.
    if (configuration.kind === "joint") this.#joint = configuration;
  }

  #checkEffect(effect: Effect, entered: boolean): void {
    if (effect.kind === "adopt" || effect.kind === "install" || effect.kind === "probe") {
      const to =
        effect.kind === "probe" ? effect.target.address : `${effect.member.store} ${effect.link.configuration.id}`;
      const identity = `${effect.kind} ${to}`;
      const lastMs = this.#emittedMs.get(identity) ?? Number.NEGATIVE_INFINITY;
      if (!entered)
        expect(this.#nowMs - lastMs, `${identity} is repeated too early`).toBeGreaterThanOrEqual(limits.retryMs);
      this.#emittedMs.set(identity, this.#nowMs);
    }
    if (effect.kind === "fill") this.#sent.set(`${effect.member.store} ${effect.batch}`, effect.copies.keys);
    if (effect.kind === "decide" && effect.to.id.startsWith("stable")) this.#checkCommit();
    if (effect.kind === "adopt" && effect.link.configuration.epoch === 9) this.#checkSuccessor(effect.link);
    if (effect.kind === "finish") {
      this.result = effect.result;
      if (effect.result.kind === "done" && effect.result.link.configuration.epoch === 9) {
        const stores = this.#newStores();
        expect(isQuorum(quorumOf(stores), [...this.#adopted]), "a majority adopted before success (R11)").toBe(true);
      }
    }
  }

  /**
   * Checks the catch-up independently: a majority of the old set listed each key's range, and each chosen key was
   * rewritten by a round or is on a majority of the new set.
   */
  #checkCommit(): void {
    const old = storesIn(this.#joint!.old);
    for (const key of universe) {
      const covering = this.#pages.filter(
        ({ store, after, end }) =>
          old.includes(store) &&
          (after === undefined || toUtf8Hex(after) < toUtf8Hex(key)) &&
          (end === undefined || toUtf8Hex(end) >= toUtf8Hex(key)),
      );
      expect(
        new Set(covering.map(({ store }) => store)).size,
        `old stores that listed the range of ${key} (R5)`,
      ).toBeGreaterThan(old.length / 2);
      const holders = old.filter((store) => this.#world.stores.get(store)!.keys.includes(key));
      const isChosen = holders.length > old.length / 2;
      // Only a scan reports ballots, which prove that a store has the value (R6).
      const proofs = this.#limits.catchUp === "copy" ? [...this.#pages, ...this.#filled] : [];
      const having = proofs.filter(({ keys }) => keys.includes(key)).map(({ store }) => store);
      const isCopied = this.#copied.has(key) || isQuorum(quorumOf(this.#newStores()), [...new Set(having)]);
      expect(!isChosen || isCopied, `${key} is copied before the commit`).toBe(true);
    }
  }

  #checkSuccessor({ configuration }: ConfigurationEntry): void {
    if (configuration.id.startsWith("aborted")) return;
    const notified = [...this.#installed, ...this.#adopted];
    expect(isQuorum(quorumOf(this.#newStores()), notified), "installed on a majority before adopted (R10)").toBe(true);
  }

  #newStores(): readonly StoreId[] {
    return storesIn(this.#joint!.new);
  }
}

function pickItem<Item>(items: readonly Item[], pick: number): Item {
  const item = items[pick % items.length];
  if (item === undefined) throw new Error("nothing to pick");
  return item;
}

function toUtf8Hex(key: string): string {
  return Buffer.from(key).toString("hex");
}

const unknownStore = "s99" as StoreId;
const emptyScan = { keys: [], ballots: [], values: [], end: undefined, total: 0 };
const strayEvents: readonly ChangeEvent[] = [
  { kind: "scanned", store: unknownStore, after: undefined, page: emptyScan },
  { kind: "scanned", store: "s1" as StoreId, after: "zz", page: emptyScan },
  { kind: "scanned", store: "s1" as StoreId, after: undefined, page: { ...emptyScan, keys: ["h"] } },
  { kind: "filled", store: unknownStore, batch: 0, refused: [] },
  { kind: "filled", store: "s4" as StoreId, batch: 1_000, refused: ["a"] },
  { kind: "reached", store: unknownStore },
  { kind: "installed", store: unknownStore },
  { kind: "adopted", store: unknownStore, epoch: 9 },
  { kind: "adopted", store: "s1" as StoreId, epoch: 3 },
  { kind: "paged", store: unknownStore, after: undefined, page: { keys: [], last: true, total: 0 } },
  { kind: "paged", store: "s1" as StoreId, after: undefined, page: { keys: [], last: false, total: 0 } },
  { kind: "paged", store: "s1" as StoreId, after: undefined, page: { keys: ["h", "a"], last: true, total: 2 } },
  { kind: "paged", store: "s1" as StoreId, after: "b", page: { keys: ["b"], last: true, total: Number.NaN } },
  { kind: "paged", store: "s1" as StoreId, after: "zz", page: { keys: [], last: true, total: 0 } },
  { kind: "copied", key: "never listed" },
  { kind: "undecided", detail: "stray" },
  { kind: "unreachable", address: "http://n99", detail: "stray" },
  { kind: "decided", link: createStableEntry("1 2 3") },
  {
    kind: "decided",
    link: { ...createStableEntry("1"), configuration: { ...createStableEntry("1").configuration, epoch: Number.NaN } },
  },
  {
    kind: "probed",
    address: "http://n99",
    answer: { node: member("9").node, store: unknownStore, stage: "blank", cluster: undefined, version: 1 },
  },
];

describe(`coordinator under random reordering, loss, duplication and crashes (seed ${seed})`, () => {
  it.each(["copy", "identity"] as const)(
    "never throws, commits only after a complete catch-up by %s, and then finishes",
    async (catchUp) => {
      const outcomes = new Map<string, number>();
      const property = fc.property(
        fc.constantFrom(...shapes),
        fc.array(fc.subarray(universe), { minLength: 4, maxLength: 4 }),
        fc.integer({ min: 1, max: 4 }),
        fc.subarray(universe, { maxLength: 3 }),
        actions,
        ([present, newcomers, target], keys, pageKeysMax, busyKeys, steps) => {
          const world = new FakeCluster(
            createStableEntry(present),
            newcomers === "" ? [] : members(newcomers),
            [],
            pageKeysMax,
          );
          for (const [index, store] of [...world.stores.values()].entries()) store.keys = keys[index] ?? [];
          world.busyKeys = busyKeys;
          const checker = new CoordinatorChecker(world, target, catchUp);
          for (const step of steps) checker.performAction(step);
          checker.finish();
          expect(checker.result, "the change ends").toBeDefined();
          const { result } = checker;
          const end = result?.kind === "refused" ? result.refusal.reason : (result?.kind ?? "");
          outcomes.set(end, (outcomes.get(end) ?? 0) + 1);
        },
      );
      await fc.assert(property, { seed, numRuns: 1_000 });
      // Guards against a vacuous test: the runs must include both commits and aborts.
      expect([...outcomes.keys()].toSorted()).toEqual(expect.arrayContaining(["aborted", "done"]));
    },
  );
});

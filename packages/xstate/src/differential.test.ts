// @isolated: replaces globals
import * as fc from "fast-check";
import { expect, it, onTestFinished, vi } from "vitest";
import { type AnyStateMachine, assign, cancel, createMachine, enqueueActions, raise, stateIn } from "xstate";
import { type TestStep, expectSameAsActor } from "./actor.test-support.ts";

interface Context {
  /** Each raised event, and each transition that needs no event from outside, uses one unit, so that no generated machine loops forever. */
  readonly fuel: number;
  /** The events that `assign` saw, with the state that `self` was in. */
  readonly seen: readonly string[];
}

type Args = { readonly context: Context };

const events = ["A", "B", "C", "D"];
const delays = [10, 20, 35];
const spend = assign(({ context }: Args) => ({ fuel: context.fuel - 1 }));
const hasFuel = ({ context }: Args) => context.fuel > 0;

/** Builds a statechart from a list of numbers. */
class Builder {
  readonly #actions: Record<string, () => void> = {};
  readonly #choices: readonly number[];
  readonly #ids: string[] = [];
  /** Transitions are added when all targets exist. */
  readonly #sources: Record<string, unknown>[] = [];
  #used = 0;

  constructor(choices: readonly number[]) {
    this.#choices = choices;
  }

  build(): AnyStateMachine {
    const root = this.#generateState("m", 0, this.#pick(["compound", "compound", "parallel"]));
    for (const source of this.#sources) this.#addTransitions(source, source === root);
    const output = ({ context }: Args) => context.fuel;
    return createMachine({ ...root, context: { fuel: 12, seen: [] }, output } as never, { actions: this.#actions });
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items.at((this.#choices[this.#used++] ?? 0) % items.length)!;
  }

  #generateList<Item>(counts: readonly number[], make: () => Item): Item[] {
    return Array.from({ length: this.#pick(counts) }, make);
  }

  #generateState(id: string, depth: number, type: string): Record<string, unknown> {
    const state: Record<string, unknown> = {
      id,
      type,
      entry: this.#generateActions(),
      exit: this.#generateActions(),
    };
    if (depth > 0) this.#ids.push(id);
    if (type !== "final") this.#sources.push(state);
    if (type === "atomic" || type === "final") return state;
    const states: Record<string, unknown> = {};
    for (const key of ["a", "b", "c"].slice(0, this.#pick([2, 3]))) {
      const nested = depth < 2 ? ["compound", "parallel"] : [];
      const final = type === "compound" && key !== "a" ? ["final"] : [];
      states[key] = this.#generateState(id + key, depth + 1, this.#pick(["atomic", "atomic", ...nested, ...final]));
    }
    const history = this.#pick([undefined, "shallow", "deep"]);
    if (history !== undefined && type === "compound" && depth > 0) {
      states["h"] = { id: `${id}h`, type: "history", history };
      this.#ids.push(`${id}h`);
    }
    return Object.assign(state, { states }, type === "compound" ? { initial: "a" } : {});
  }

  #addTransitions(state: Record<string, unknown>, isRoot: boolean): void {
    const fuelLimitedTransition = () => ({
      target: this.#pickTarget(),
      guard: hasFuel,
      actions: [spend, ...this.#generateActions()],
    });
    state["on"] = Object.fromEntries(
      this.#generateList([1, 2, 3], () => [this.#pick(events), this.#generateTransition()]),
    );
    // A wildcard also matches the done events that its own transition may cause.
    if (this.#pick([false, false, false, true])) Object.assign(state["on"] as object, { "*": fuelLimitedTransition() });
    state["after"] = Object.fromEntries(
      this.#generateList([0, 0, 1], () => [this.#pick(delays), this.#generateTransition()]),
    );
    if (state["type"] === "atomic") state["always"] = this.#generateList([0, 0, 0, 0, 0, 1], fuelLimitedTransition);
    else if (!isRoot) state["onDone"] = this.#generateList([0, 1], fuelLimitedTransition);
  }

  #pickTarget(): string {
    return `#${this.#pick(this.#ids)}`;
  }

  #generateTransition(): object {
    const isEven = ({ context }: Args) => context.seen.length % 2 === 0;
    return {
      target: this.#pick([this.#pickTarget(), this.#pickTarget(), undefined]),
      guard: this.#pick([undefined, undefined, isEven, stateIn(this.#pickTarget())]),
      reenter: this.#pick([false, true]),
      actions: this.#generateActions(),
    };
  }

  #addAction(): string {
    this.#actions[`action${this.#used}`] = () => undefined;
    return `action${this.#used}`;
  }

  #generateActions(): readonly unknown[] {
    return this.#generateList([0, 1, 2], () => {
      const [event, id, delay] = [{ type: this.#pick(events) }, this.#pick(["x", "y"]), this.#pick(delays)];
      const options = this.#pick([undefined, { delay }, { delay, id }, { delay, id }]);
      return this.#pick([
        { type: this.#addAction(), params: ({ context }: Args) => context.seen.length },
        assign(({ context, event: { type, ...rest }, self }) => {
          // An actor has no snapshot while it starts, so only events from outside read it.
          const from = "value" in rest ? self.getSnapshot().value : undefined;
          return { seen: [...context["seen"], JSON.stringify([type, Object.keys(rest), from])] };
        }),
        enqueueActions(({ context, enqueue }) => {
          if (context["fuel"] <= 0) return;
          enqueue.assign({ fuel: context["fuel"] - 1 });
          enqueue(raise(event, options));
        }),
        cancel(id),
      ]);
    });
  }
}

/** Compares a machine with its actor, apart from the two differences that the README lists. */
function compareWithActor(machine: AnyStateMachine, steps: readonly TestStep[]) {
  let isSetTwice = false;
  try {
    return expectSameAsActor(machine, steps, (actor) => {
      // XState tries eventless transitions in the order in which it entered the states, and does not persist that order.
      actor.subscribe((snapshot) => {
        const persisted = { ...machine.getPersistedSnapshot(snapshot), historyValue: {} };
        snapshot._nodes = machine.restoreSnapshot(persisted, {} as never)._nodes;
      });
      const { system } = actor;
      const schedule = system.scheduler.schedule.bind(system.scheduler);
      system.scheduler.schedule = (source, target, event, delay, id) => {
        const pending = Object.values(system.getSnapshot()._scheduledEvents);
        isSetTwice ||= event.type.startsWith("xstate.after.") && pending.some((timer) => timer.id === id);
        schedule(source, target, event, delay, id);
      };
    });
  } catch (error) {
    fc.pre(!isSetTwice);
    throw error;
  }
}

const choices = fc.array(fc.noBias(fc.nat(59)), { minLength: 1_500, maxLength: 1_500 });
const anyStep: fc.Arbitrary<TestStep> = fc.constantFrom<TestStep>(
  ...events.map((type) => ({ type, value: "sent" })),
  5,
  30,
);

it("random statecharts behave like their XState actors", async () => {
  // XState warns when a timer fires after its actor is done.
  const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  const reached = { done: 0, history: 0, timers: 0 };
  await fc.assert(
    fc.property(choices, fc.array(anyStep, { minLength: 20, maxLength: 20 }), (chosen, steps) => {
      const { state } = compareWithActor(new Builder(chosen).build(), steps);
      if (state.status === "done") reached.done++;
      if (Object.keys(state.historyValue ?? {}).length > 0) reached.history++;
      if ("timers" in state) reached.timers++;
    }),
    { numRuns: 200, endOnFailure: true },
  );
  // Guards against a generator that no longer reaches these cases.
  for (const count of Object.values(reached)) expect(count).toBeGreaterThan(0);
});

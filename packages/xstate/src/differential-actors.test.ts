// @isolated: replaces globals
import * as fc from "fast-check";
import { expect, it, onTestFinished, vi } from "vitest";
import {
  type AnyEventObject,
  type AnyStateMachine,
  assign,
  cancel,
  createMachine,
  enqueueActions,
  raise,
  sendTo,
} from "xstate";
import { type Step, type TestEnvironment, expectSameWithWorker } from "./world.test-support.ts";

interface Context {
  /** The path of the actor, which makes the inputs of its promises unique. */
  readonly name: string;
  /** Each event that the machine sends and each transition use one unit, so that no generated system loops forever. */
  readonly fuel: number;
  readonly parent?: unknown;
  readonly last?: unknown;
}

type Args = { readonly context: Context; readonly self: unknown };

const events = ["A", "B", "C"];
const delays = [10, 20, 35];
const keys = ["a", "b", "c"];
const spend = assign(({ context }: Args) => ({ fuel: context.fuel - 1 }));
const hasFuel = ({ context }: Args) => context.fuel > 0;

/** Builds a tree of machines that invoke and spawn promises and each other, from a list of numbers. */
class Builder {
  readonly #choices: readonly number[];
  readonly #world: TestEnvironment;
  #used = 0;

  constructor(choices: readonly number[], world: TestEnvironment) {
    this.#choices = choices;
    this.#world = world;
  }

  generateMachine(depth: number): AnyStateMachine {
    const actors = { promise: this.#world.promise(), ...(depth < 2 ? { child: this.generateMachine(depth + 1) } : {}) };
    const regions = ["left", "right"].slice(0, this.#pick([1, 1, 2])).map((region) => {
      const states = Object.fromEntries(keys.map((key) => [key, this.#generateState(`${region}-${key}`, depth)]));
      return [region, { initial: "a", states: { ...states, end: { type: "final" } } }];
    });
    const config = {
      type: "parallel",
      context: ({ input }: { readonly input: object }) => ({ fuel: depth === 0 ? 40 : 6, ...input }),
      states: Object.fromEntries(regions),
      output: ({ context }: Args) => context.fuel,
      // XState leaves the children of a machine that fails running in some versions, so errors are always handled.
      on: { "xstate.error.actor.*": { actions: this.#world.recordingAction("unhandled") } },
    };
    return createMachine(config as never, { actors, actions: { named: this.#world.recordingAction("named") } });
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items.at((this.#choices[this.#used++ % this.#choices.length] ?? 0) % items.length)!;
  }

  #generateList<Item>(counts: readonly number[], make: (index: number) => Item): Item[] {
    return Array.from({ length: this.#pick(counts) }, (_, index) => make(index));
  }

  #generateState(id: string, depth: number): object {
    const invoke = this.#generateList([0, 1, 1, 2], (index) => this.#generateInvoke(`${id}-${index}`, depth));
    const children = invoke.map((invoked) => invoked.id);
    const generateTransition = () => this.#generateTransition(depth, children);
    return {
      invoke,
      entry: this.#generateActions(depth, children),
      exit: this.#generateActions(depth, []),
      on: Object.fromEntries(this.#generateList([1, 2, 3], () => [this.#pick(events), generateTransition()])),
      after: Object.fromEntries(this.#generateList([0, 1], () => [this.#pick(delays), generateTransition()])),
    };
  }

  #generateInvoke(id: string, depth: number) {
    const kind = this.#pick(depth < 2 ? ["promise", "inline", "child", "child"] : ["promise", "inline"]);
    const isChild = kind === "child";
    const snapshots = isChild && this.#pick([false, true]) ? { onSnapshot: this.#generateTransition(depth, []) } : {};
    return {
      id,
      src: kind === "inline" ? this.#world.promise() : kind,
      input: inputOf(id, isChild),
      onDone: this.#generateTransition(depth, []),
      onError: [this.#generateTransition(depth, []), {}],
      ...snapshots,
    };
  }

  #generateTransition(depth: number, children: readonly string[]): object {
    const target = this.#pick([...keys, undefined, undefined, ...(depth > 0 ? ["end"] : [])]);
    return {
      target,
      reenter: this.#pick([false, true]),
      guard: hasFuel,
      actions: [spend, ...this.#generateActions(depth, target === undefined ? children : [])],
    };
  }

  #generateActions(depth: number, children: readonly string[]): readonly unknown[] {
    return this.#generateList([0, 1, 2], () => {
      const [event, id, delay] = [{ type: this.#pick(events) }, this.#pick(["x", "y"]), this.#pick(delays)];
      const options = this.#pick([undefined, undefined, { delay }, { delay, id }]);
      const child = this.#pick([...children, ...children, undefined]);
      const kind = this.#pick(depth < 2 ? ["promise", "child"] : ["promise"]);
      return this.#pick([
        this.#world.recordingAction(`inline${this.#used}`),
        { type: "named", params: this.#used },
        assign(({ event: seen }: { readonly event: AnyEventObject }) => ({
          last: seen["error"] ?? seen["output"] ?? seen.type,
        })),
        limitByFuel(raise(event, options)),
        limitByFuel(sendTo(({ context, self }) => context["parent"] ?? self, event, options)),
        child === undefined ? cancel(id) : limitByFuel(sendTo(child, event, options)),
        enqueueActions(({ context, enqueue }) => {
          if (context["fuel"] <= 0) return;
          enqueue.assign({ fuel: context["fuel"] - 1 });
          enqueue.stopChild("spawned");
          enqueue.spawnChild(kind, { id: "spawned", input: inputOf("spawned", kind === "child") });
        }),
        cancel(id),
      ]);
    });
  }
}

function inputOf(id: string, isChild: boolean) {
  return ({ context, self }: Args) => {
    const name = `${context.name}/${id}`;
    return isChild ? { name, parent: self } : name;
  };
}

function limitByFuel(action: unknown) {
  return enqueueActions(({ context, enqueue }) => {
    if (context["fuel"] <= 0) return;
    enqueue.assign({ fuel: context["fuel"] - 1 });
    enqueue(action as never);
  });
}

const choices = fc.array(fc.noBias(fc.nat(839)), { minLength: 997, maxLength: 997 });
const step: fc.Arbitrary<Step> = fc.oneof(
  fc.constantFrom<Step>(...events.map((type) => ({ type })), 5, 30),
  fc.record({ settle: fc.nat(9), output: fc.nat(9) }),
  fc.record({ settle: fc.nat(9), error: fc.constantFrom("down", new RangeError("too far")) }),
);

it("randomly generated actor systems behave the same through the adapter as under XState's createActor", async () => {
  // XState warns about events for actors that have stopped.
  const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  const marks = [
    '"alarms"',
    '"spawned"',
    "xstate.snapshot.",
    "xstate.error.actor.",
    '"name":"root/left-a-0/',
    '"timers"',
  ];
  const reached = new Set<string>();
  await fc.assert(
    fc.property(choices, fc.array(step, { minLength: 20, maxLength: 20 }), async (chosen, steps) => {
      const build = (world: TestEnvironment) => new Builder(chosen, world).generateMachine(0);
      const { instance, world } = await expectSameWithWorker(build, steps, {
        input: { name: "root" },
        actions: "worker",
        unhandledErrors: "end",
      });
      const text = JSON.stringify([instance.state, world.notes]);
      for (const mark of marks) if (text.includes(mark)) reached.add(mark);
    }),
    { numRuns: 100, endOnFailure: true },
  );
  // Guards against a generator that no longer reaches these cases.
  expect(marks.filter((mark) => !reached.has(mark))).toEqual([]);
});

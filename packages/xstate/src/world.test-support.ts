import { setImmediate as nextTurn } from "node:timers/promises";
import { expect } from "vitest";
import { type AnyStateMachine, createActor, fromPromise } from "xstate";
import { HostedInstance, virtualClock, applyStep } from "./hosted.test-support.ts";
import { type FromXStateOptions, fromXState } from "./xstate.ts";

/** Settles a pending promise, chosen by its input or by its index among the sorted inputs. */
export type Settlement = { readonly settle: string | number; readonly output?: unknown; readonly error?: unknown };

/** An event to send, a number of milliseconds by which to advance the clock, or the settlement of a promise. */
export type Step = { readonly type: string; readonly [field: string]: unknown } | number | Settlement;

type Args = { readonly context: unknown; readonly event: unknown };

/** Everything outside a machine: what its actions did, and its promises, which the test settles. */
export class TestEnvironment {
  readonly notes: unknown[] = [];
  readonly #pending: { input: string; signal: AbortSignal; settle: (settling: Settlement) => void }[] = [];

  /** A new promise actor. Its input must be unique among those pending. */
  promise() {
    // oxlint-disable-next-line typescript/no-explicit-any -- each test machine expects its own output
    return fromPromise<any, string>(
      ({ input, signal }) =>
        new Promise((resolve, reject) => {
          const settle = (settling: Settlement) =>
            // oxlint-disable-next-line typescript/prefer-promise-reject-errors -- users' promises reject with any value
            "error" in settling ? reject(settling.error) : resolve(settling.output);
          this.#pending.push({ input, signal, settle });
        }),
    );
  }

  /** A new anonymous action that records its arguments. */
  recordingAction(label: string) {
    return ({ context, event }: Args, params?: unknown): void => {
      this.notes.push(normalize({ label, context, event, params }));
    };
  }

  /** The inputs of the promises that are neither settled nor aborted. */
  get pending(): string[] {
    return this.#pending.flatMap(({ input, signal }) => (signal.aborted ? [] : [input])).toSorted();
  }

  settle(settling: Settlement): void {
    const { pending } = this;
    const input = typeof settling.settle === "string" ? settling.settle : pending[settling.settle % pending.length];
    // An aborted promise can be settled too, if it is selected by its input.
    const index = this.#pending.findIndex(
      (found) => found.input === input && (typeof settling.settle === "string" || !found.signal.aborted),
    );
    if (index < 0 && typeof settling.settle === "string") throw new Error(`no promise has the input ${input}`);
    if (index >= 0) this.#pending.splice(index, 1)[0]?.settle(settling);
  }
}

/** Converts live and stored values to a common form for comparison. */
function normalize(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(normalize);
  const fields = value as Readonly<Record<string, unknown>>;
  if ("quorate.actor" in fields || "send" in fields) return `actor ${String(fields["id"])}`;
  if (value instanceof Error || "quorate.error" in fields) {
    return `${String(fields["name"])}: ${String(fields["message"])} (${String(fields["code"])})`;
  }
  if ("status" in fields && "value" in fields) return normalize([fields["status"], fields["value"], fields["context"]]);
  return Object.fromEntries(Object.entries(fields).map(([key, field]) => [key, normalize(field)]));
}

/** A live or stored snapshot with those of its children. */
function snapshotTree(snapshot: object): unknown {
  const { status, value, context, output, error, children = {} } = snapshot as Record<string, unknown>;
  const below = Object.entries(children as Record<string, { snapshot?: object; getSnapshot?: () => object }>)
    .map(([id, child]) => [id, child.snapshot ?? child.getSnapshot?.() ?? {}] as const)
    .filter(([, child]) => status === "active" && !("status" in child && child.status === "stopped"));
  return {
    status,
    value,
    values: normalize({ context, output, error }),
    children: Object.fromEntries(below.map(([id, child]) => [id, snapshotTree(child)])),
  };
}

/**
 * Runs a machine as an XState actor and through the adapter, and compares snapshots, executed actions and pending
 * promises after each step. The node and the worker each build their own machine, as separate processes do.
 */
export async function expectSameWithWorker(
  build: (world: TestEnvironment) => AnyStateMachine,
  steps: readonly Step[],
  { input, ...options }: FromXStateOptions<AnyStateMachine> = {},
): Promise<{ instance: HostedInstance; world: TestEnvironment }> {
  const [reference, onNode, world] = [new TestEnvironment(), new TestEnvironment(), new TestEnvironment()];
  const { clock, schedule } = virtualClock();
  const actor = createActor(build(reference), { id: "instance", clock, input });
  actor.subscribe({ error: () => undefined });
  actor.start();
  const instance = new HostedInstance(fromXState(build(onNode), options)).run("start", input);
  const worker = fromXState(build(world), options);
  for (const step of [0, ...steps]) {
    if (typeof step === "number" || "type" in step) applyStep(step, instance, actor, schedule);
    else for (const side of [reference, world]) side.settle(step);
    await Promise.all([instance.runEffects(worker), nextTurn()]);
    const { status } = actor.getSnapshot();
    expect({ step, tree: snapshotTree(instance.state), notes: world.notes, pending: world.pending }).toEqual({
      step,
      tree: snapshotTree(actor.getSnapshot()),
      notes: reference.notes,
      // XState 5.19 leaves the children of a failed actor running.
      pending: status === "error" ? [] : reference.pending,
    });
    if (status === "error") break;
  }
  expect([onNode.notes, onNode.pending, instance.failures]).toEqual([[], [], []]);
  return { instance, world };
}

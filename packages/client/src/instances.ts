import type { AnyMachine, InstanceHistory, Json, StateOf } from "@quorate/machine";
import { services } from "@quorate/protos/calls";
import type {
  DescribeInstanceResponseReceived,
  ListedInstanceReceived,
  RepairResponseReceived,
} from "@quorate/protos/contract";
import type { Method } from "./connection/method.ts";
import { parseUint64 } from "./input/integer.ts";
import { decodeJson, encodeInput } from "./input/json.ts";
import { invalidArgument, requireInstance, requireLimit, requireOptions, requireText } from "./input/validate.ts";
import { pageMax } from "./limits.ts";
import type { MachineState } from "./machines.ts";
import type { CallOptions, Runner } from "./operations/runner.ts";
import { type PendingWork, decodePendingWork } from "./pending.ts";

/** An instance at one moment. `state` is the stored, final or initial state, according to `status`. */
export interface InstanceDescription<State = Json> extends MachineState<State>, PendingWork {
  /** A live instance has a stored state, and a finished one only a final result. */
  readonly status: InstanceHistory["status"];
  /** The output of the last transition of a finished instance. */
  readonly output?: Json;
  /** Since when the instance is paused. */
  readonly pausedAt?: Date;
  /** Why the state could not be migrated. `state` is then the stored one, which may not have the declared type. */
  readonly migrationError?: string;
}

/** Options for {@link Instances.list}. `timeoutMs` applies to each page, not to the whole listing. */
export interface ListInstancesOptions extends CallOptions {
  /** A retrying instance has a pending effect with a failed attempt. A failed one has an entry in `client.failures`. */
  readonly condition: "retrying" | "failed" | "paused" | "finished";
  /** Lists only the instances of this state machine. */
  readonly machine?: AnyMachine | string | undefined;
  /** The maximum number of entries. Default: no limit. */
  readonly limit?: number | undefined;
}

/** An entry of {@link Instances.list}. */
export interface ListedInstance {
  readonly machine: string;
  readonly id: string;
  /** The name of the first retrying effect. */
  readonly effect?: string;
  /** The error of that effect, or of the first failure. */
  readonly error?: string;
  /** The innermost cause of that error. */
  readonly cause?: string;
  /** The time of the next attempt, of the failure or of the pause. */
  readonly at?: Date;
}

/** Options for {@link Instances.replaceState}. */
export interface ReplaceStateOptions extends CallOptions {
  /** Rejects with `REVISION_MISMATCH` unless the instance has this revision. */
  readonly ifRevision: string;
}

/** The result of a repair. */
export interface RepairResult {
  /** False if there was nothing to do, as for an instance that is already paused. */
  readonly changed: boolean;
  /** The revision of the instance directly after the repair. */
  readonly revision: string;
}

/**
 * Inspects and repairs the instances of state machines. Each repair is one atomic write, needs the admin permission on
 * the instance, and rejects with `KEY_NOT_FOUND` unless the instance is live.
 */
export interface Instances {
  /** Atomically reads the status, the state and the pending work of an instance. */
  describe<Machine extends AnyMachine | string>(
    machine: Machine,
    id: string,
    options?: CallOptions,
  ): Promise<InstanceDescription<Machine extends AnyMachine ? StateOf<Machine> : Json>>;
  /** Reads the last transitions and repairs of an instance, in the form that `replay` of `@quorate/testing` accepts. */
  history(machine: AnyMachine | string, id: string, options?: CallOptions): Promise<InstanceHistory>;
  /** Iterates over the readable instances that have a condition. One that has just entered it may be missing. */
  list(options: ListInstancesOptions): AsyncIterableIterator<ListedInstance>;
  /** Ends the backoff of the effect with this ID or name. Rejects with `NAME_NOT_FOUND` if it is not pending. */
  retryEffect(machine: AnyMachine | string, id: string, effect: string, options?: CallOptions): Promise<RepairResult>;
  /**
   * Ends the effect with this ID or name, and runs its `onError` transition with the code `EFFECT_CANCELLED`. The result
   * of a running attempt is ignored. Rejects with `NAME_NOT_FOUND` if the effect is not pending.
   */
  cancelEffect(machine: AnyMachine | string, id: string, effect: string, options?: CallOptions): Promise<RepairResult>;
  /**
   * Holds the alarms, outgoing messages and waiting effects. Once an alarm is due, calls reject with `LOCKED`, and incoming
   * messages and effect results wait.
   */
  pause(machine: AnyMachine | string, id: string, options?: CallOptions): Promise<RepairResult>;
  /** Ends a pause, also that of a deleted instance whose messages are still held. */
  resume(machine: AnyMachine | string, id: string, options?: CallOptions): Promise<RepairResult>;
  /** Replaces the state without running a transition, and keeps the pending work. */
  replaceState<Machine extends AnyMachine | string>(
    machine: Machine,
    id: string,
    state: Machine extends AnyMachine ? StateOf<Machine> : unknown,
    options: ReplaceStateOptions,
  ): Promise<RepairResult>;
}

export function createInstancesApi(runner: Runner): Instances {
  const rpcs = services.Instance;
  const write = async <Request>(
    name: string,
    method: Method<Request, RepairResponseReceived>,
    request: Request,
    options: CallOptions,
  ) => {
    const { changed, revision } = await runner.runUnary(`instances.${name}`, "write", method, request, options);
    return { changed, revision };
  };
  const repairInstance =
    (name: string, rpc: "Pause" | "Resume"): Instances["pause"] =>
    async (machine, id, options = {}) => {
      requireOptions(options);
      return await write(name, rpcs[rpc], requireInstance(nameOf(machine), id), options);
    };
  const repairEffect =
    (name: string, rpc: "RetryEffect" | "CancelEffect"): Instances["retryEffect"] =>
    async (machine, id, effect, options = {}) => {
      requireOptions(options);
      const request = { ...requireInstance(nameOf(machine), id), effect: requireText("effect", effect) };
      return await write(name, rpcs[rpc], request, options);
    };
  return {
    async describe(machine, id, options = {}) {
      requireOptions(options);
      const request = requireInstance(nameOf(machine), id);
      return decodeDescription(await runner.runUnary("instances.describe", "read", rpcs.Describe, request, options));
    },
    async history(machine, id, options = {}) {
      requireOptions(options);
      const request = requireInstance(nameOf(machine), id);
      const { historyJson } = await runner.runUnary("instances.history", "read", rpcs.History, request, options);
      return decodeJson(historyJson, "not-applied") as InstanceHistory;
    },
    list: (options) => listInstances(runner, options),
    retryEffect: repairEffect("retryEffect", "RetryEffect"),
    cancelEffect: repairEffect("cancelEffect", "CancelEffect"),
    pause: repairInstance("pause", "Pause"),
    resume: repairInstance("resume", "Resume"),
    async replaceState(machine, id, state, options) {
      requireOptions(options, { ifRevision: true });
      const ifRevision = requireText("ifRevision", options?.ifRevision);
      if (state === undefined) throw invalidArgument("state must be JSON-serializable, got undefined");
      const request = { ...requireInstance(nameOf(machine), id), stateJson: encodeInput(state, "state"), ifRevision };
      return await write("replaceState", rpcs.ReplaceState, request, options);
    },
  };
}

async function* listInstances(runner: Runner, options: ListInstancesOptions): AsyncGenerator<ListedInstance, void> {
  requireOptions(options, { condition: true, machine: true, limit: true });
  const condition = requireText("condition", options?.condition);
  const { limit = Number.POSITIVE_INFINITY } = options;
  requireLimit(limit);
  const machine = options.machine === undefined ? "" : requireText("machine name", nameOf(options.machine));
  for (let left = limit, after = ""; left > 0;) {
    const request = { condition, machine, after, limit: left < pageMax ? left : 0 };
    const page = await runner.runUnary("instances.list", "read", services.Instance.List, request, options);
    yield* page.instances.map(decodeListed);
    if (page.next === "") return;
    left -= page.instances.length;
    after = page.next;
  }
}

function nameOf(machine: AnyMachine | string): string {
  return typeof machine === "string" ? machine : machine?.name;
}

function decodeDescription<State>(described: DescribeInstanceResponseReceived): InstanceDescription<State> {
  const { status, stateJson, outputJson, revision, version, pausedAtMs, migrationError } = described;
  return {
    status: status as InstanceDescription["status"],
    state: decodeJson(stateJson, "not-applied") as State,
    ...(outputJson && { output: decodeJson(outputJson, "not-applied") as Json }),
    revision: revision || undefined,
    version: parseUint64(version),
    ...(pausedAtMs !== undefined && { pausedAt: new Date(Number(pausedAtMs)) }),
    ...(migrationError && { migrationError }),
    ...decodePendingWork(described),
  };
}

function decodeListed({ machine, id, effect, error, cause, atMs }: ListedInstanceReceived): ListedInstance {
  return {
    machine,
    id,
    ...(effect && { effect }),
    ...(error && { error }),
    ...(cause && { cause }),
    ...(atMs !== undefined && { at: new Date(Number(atMs)) }),
  };
}

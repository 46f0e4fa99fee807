import type { AnyMachine, InputOf, Json, OutputOf, StateOf, TransitionName } from "@quorate/machine";
import { services } from "@quorate/protos/calls";
import type { PendingAlarmReceived, SessionAnswer } from "@quorate/protos/contract";
import { decodeJson, encodeInput } from "./input/json.ts";
import { requireInstance, requireOptions, requireText } from "./input/validate.ts";
import { type DeleteOptions, parseIfRevision } from "./kv.ts";
import type { CallOptions, Operator, Runner } from "./operations/runner.ts";
import { type OnceOptions, runDelete, runStepAsTxn } from "./operations/idempotency.ts";
import type { Waitable } from "./watching/wait-for.ts";

/** Options for a transition. */
export interface ExecuteOptions extends CallOptions, OnceOptions {
  /** Rejects with `REVISION_MISMATCH` unless the state has this revision. The result then has no revision. */
  readonly ifRevision?: string | undefined;
}

/** The result of a transition. */
export interface Executed<Output> {
  /** The value that the transition returned. */
  readonly output: Output;
  /** The revision of the state after the transition. Empty if the instance has no stored state. */
  readonly revision: string;
  /** The version of the state after the transition. */
  readonly version: number;
}

/** The state of a state machine instance. */
export interface MachineState<State> {
  readonly state: State;
  /** An opaque identifier of the last write. Undefined if the instance has no stored state. */
  readonly revision: string | undefined;
  /** The number of writes to the state. 0 if the instance has no stored state. */
  readonly version: number;
}

/**
 * The arguments of `execute` after the transition name: the input, which is optional if its type allows undefined, and
 * the options.
 */
export type ExecuteArguments<Input> = undefined extends Input
  ? [input?: Input, options?: ExecuteOptions]
  : [input: Input, options?: ExecuteOptions];

/** A handle for one state machine instance, typed by the machine's definition. */
export interface TypedMachine<Machine extends AnyMachine> extends Waitable<StateOf<Machine>> {
  /**
   * Atomically runs a transition. Rejects with `REJECTED_BY_TRANSITION` if the machine rejects it (see the error's
   * `refusal`), or with `TRANSITION_FAILED` if the machine's code fails. In both cases the state is unchanged.
   */
  execute<Name extends TransitionName<Machine>>(
    transition: Name,
    ...rest: ExecuteArguments<InputOf<Machine, Name>>
  ): Promise<Executed<OutputOf<Machine, Name>>>;
  /** Reads the state. Returns the machine's initial state if the instance has no stored state. */
  get(options?: CallOptions): Promise<MachineState<StateOf<Machine>>>;
  /**
   * Deletes the stored state or the final result, resetting the instance to the initial state. `deleted` is 0 if there
   * was neither.
   */
  delete(options?: DeleteOptions): Promise<{ readonly deleted: number }>;
}

/** A handle for one state machine instance whose inputs, outputs and state are untyped JSON. */
export interface UntypedMachine extends Waitable<Json> {
  /** Atomically runs a transition; see {@link TypedMachine.execute}. */
  execute(transition: string, input?: unknown, options?: ExecuteOptions): Promise<Executed<Json>>;
  /** Reads the state. Returns the machine's initial state if the instance has no stored state. */
  get(options?: CallOptions): Promise<MachineState<Json>>;
  /** Deletes the stored state, resetting the instance to the initial state. */
  delete(options?: DeleteOptions): Promise<{ readonly deleted: number }>;
}

/** A scheduled transition of a state machine instance. */
export interface PendingAlarm {
  readonly name: string;
  /** The time at which the transition is due. */
  readonly at: Date;
  readonly transition: string;
  readonly input: Json | undefined;
  /** The interval of a recurring alarm. */
  readonly everyMs?: number;
  /** The cron expression of a recurring alarm. */
  readonly cron?: string;
  /** The time zone of `cron`. */
  readonly timeZone?: string;
}

/** Lists the pending alarms of an instance, ordered by due time. */
export async function fetchAlarms(
  runner: Runner,
  machine: string,
  id: string,
  options: CallOptions = {},
): Promise<readonly PendingAlarm[]> {
  requireOptions(options);
  const request = requireInstance(machine, id);
  const { alarms } = await runner.runUnary("alarms", "read", services.Machine.Alarms, request, options);
  return alarms.map(decodeAlarm);
}

/** Converts an alarm from its wire form. */
export function decodeAlarm(alarm: PendingAlarmReceived): PendingAlarm {
  const { name, atMs, transition, inputJson, everyMs, cron, timeZone } = alarm;
  return {
    name,
    at: new Date(Number(atMs)),
    transition,
    input: decodeInput(inputJson),
    ...(Number(everyMs) > 0 && { everyMs: Number(everyMs) }),
    ...(cron !== "" && { cron, timeZone }),
  };
}

type StateResponse = Extract<SessionAnswer, { readonly kind: "readState" }>;

/** Converts the state of an instance from its wire form. */
export function decodeState({ stateJson, revision, version }: StateResponse): MachineState<Json> {
  const state = decodeJson(stateJson, "not-applied") as Json;
  return { state, revision: revision === "" ? undefined : revision, version };
}

/** Parses a stored input. The empty string means that there is none. */
export function decodeInput(inputJson: string): Json | undefined {
  return inputJson === "" ? undefined : (decodeJson(inputJson, "not-applied") as Json);
}

/** Creates a handle for the instance `id` of the named state machine. */
export function createMachineHandle(
  operator: Operator,
  name: string,
  id: string,
  waitFor: UntypedMachine["waitFor"],
): UntypedMachine {
  return {
    waitFor,
    async execute(transition, input, options = {}) {
      requireOptions(options, { ifRevision: true, idempotencyKey: true });
      const expected = parseIfRevision(options.ifRevision);
      const operation = {
        kind: "execute",
        ...requireInstance(name, id),
        transition: requireText("transition", transition),
        inputJson: encodeInput(input),
      } as const;
      const { outputJson, revision, version } =
        options.idempotencyKey === undefined && expected === undefined
          ? await operator.operate("execute", "write", operation, options)
          : await runStepAsTxn(operator, "execute", operation, options, expected);
      return { output: decodeJson(outputJson, "applied") as Json, revision, version };
    },
    async get(options = {}) {
      requireOptions(options);
      const operation = { kind: "readState", ...requireInstance(name, id) } as const;
      return decodeState(await operator.operate("get", "read", operation, options));
    },
    async delete(options = {}) {
      requireOptions(options, { ifRevision: true, idempotencyKey: true });
      const operation = { kind: "deleteState", ...requireInstance(name, id), ifRevision: options.ifRevision } as const;
      const { deleted } = await runDelete(operator, operation, options);
      return { deleted };
    },
  };
}

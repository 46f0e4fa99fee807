import type { AnyMachine, InputOf, Json, OutputOf, StateOf, TransitionName } from "@quorate/machine";
import { services } from "@quorate/protos/calls";
import { decodeJson, encodeInput } from "./input/json.ts";
import type { DeleteOptions } from "./kv.ts";
import type { CallOptions, Operator, Runner } from "./operations/runner.ts";
import { requireText, requireOptions } from "./input/validate.ts";
import { type OnceOptions, deleteOnce, stepOnce } from "./transactions/once.ts";

/** What a transition answered, and the register after it. The revision is empty if nothing was ever stored. */
export interface Executed<Output> {
  readonly output: Output;
  readonly revision: string;
  readonly version: number;
}

/** The state of a machine. The revision is undefined and the version 0 if nothing was ever stored. */
export interface MachineState<State> {
  readonly state: State;
  readonly revision: string | undefined;
  readonly version: number;
}

/** The arguments after a transition's name: its input, which may be left out if it may be undefined, and options. */
export type ExecuteArguments<Input> = undefined extends Input
  ? [input?: Input, options?: CallOptions & OnceOptions]
  : [input: Input, options?: CallOptions & OnceOptions];

/** One instance of a machine whose definition is known. */
export interface TypedMachine<Machine extends AnyMachine> {
  /**
   * Runs a transition. Rejects with REJECTED_BY_TRANSITION if the machine says no, whose code and details are the error's
   * `refusal`, and with TRANSITION_FAILED if its code is wrong. Either way nothing is changed.
   */
  execute<Name extends TransitionName<Machine>>(
    transition: Name,
    ...rest: ExecuteArguments<InputOf<Machine, Name>>
  ): Promise<Executed<OutputOf<Machine, Name>>>;
  /** Reads the state, the initial one if nothing was executed yet. */
  get(options?: CallOptions): Promise<MachineState<StateOf<Machine>>>;
  /** Deletes the state, so that the machine has its initial one again; resolves with 0 if nothing was ever stored. */
  delete(options?: DeleteOptions): Promise<{ readonly deleted: number }>;
}

/** One instance of a machine of which only the name is known. */
export interface UntypedMachine {
  execute(transition: string, input?: unknown, options?: CallOptions & OnceOptions): Promise<Executed<Json>>;
  get(options?: CallOptions): Promise<MachineState<Json>>;
  delete(options?: DeleteOptions): Promise<{ readonly deleted: number }>;
}

/** What an instance has set an alarm for. */
export interface PendingAlarm {
  readonly name: string;
  readonly at: Date;
  readonly transition: string;
  readonly input: Json | undefined;
}

/** The alarms of an instance, in the order of their time. */
export async function alarmsOf(
  runner: Runner,
  machine: string,
  id: string,
  options: CallOptions = {},
): Promise<readonly PendingAlarm[]> {
  requireOptions(options);
  const request = { machine: requireText("the machine's name", machine), id: requireText("the machine's id", id) };
  const method = services.Machine.Alarms;
  const { alarms } = await runner.unary({ name: "alarms", kind: "read", method, request }, options);
  return alarms.map(({ name, atMs, transition, inputJson }) => ({
    name,
    at: new Date(Number(atMs)),
    transition,
    input: inputJson === "" ? undefined : (decodeJson(inputJson, "not-applied") as Json),
  }));
}

/** The instance `id` of the machine with this name. */
export function untypedMachine(operator: Operator, name: string, id: string, runner: Runner): UntypedMachine {
  return {
    async execute(transition, input, options = {}) {
      requireOptions(options, "idempotencyKey");
      const operation = {
        kind: "execute",
        machine: requireText("the machine's name", name),
        id: requireText("the machine's id", id),
        transition: requireText("the transition", transition),
        inputJson: encodeInput(input),
      } as const;
      const { outputJson, revision, version } =
        options.idempotencyKey === undefined
          ? await operator.operate("execute", "write", operation, options)
          : await stepOnce(runner, "execute", operation, options);
      return { output: decodeJson(outputJson, "applied") as Json, revision, version };
    },
    async get(options = {}) {
      requireOptions(options);
      const operation = {
        kind: "readState",
        machine: requireText("the machine's name", name),
        id: requireText("the machine's id", id),
      } as const;
      const { stateJson, revision, version } = await operator.operate("get", "read", operation, options);
      const state = decodeJson(stateJson, "not-applied") as Json;
      return { state, revision: revision === "" ? undefined : revision, version };
    },
    async delete(options = {}) {
      requireOptions(options, "ifRevision", "idempotencyKey");
      const { ifRevision } = options;
      const operation = {
        kind: "deleteState",
        machine: requireText("the machine's name", name),
        id: requireText("the machine's id", id),
        ifRevision: ifRevision === undefined ? undefined : requireText("ifRevision", ifRevision),
      } as const;
      const { deleted } =
        options.idempotencyKey === undefined
          ? await operator.operate("delete", "write", operation, options)
          : await deleteOnce(runner, operation, options);
      return { deleted };
    },
  };
}

import { type Moment, decodeState } from "@quorate/machine";
import type { Current, ListedEntry } from "@quorate/replica";
import { sampleTimeAndSeed } from "../../store/base/cluster-time.ts";
import { keyBytesMax } from "../../store/base/context.ts";
import { ServiceError, invalidArgument } from "../../store/base/error.ts";
import { type InstanceName, instancePrefix, instanceRegister } from "../../store/base/instance-register.ts";
import { parseJson } from "../../store/base/parse-json.ts";
import { checkSize, checkText } from "../../store/kv/kv.ts";
import { type Page, type PageQuery, listPage } from "../../store/kv/list.ts";
import { AlarmsDue, runAfterDueAlarms } from "../alarms/catch-up.ts";
import type { EffectContext } from "../effects/context.ts";
import { changeWithHandoff } from "../effects/handoff.ts";
import { transitionCommand } from "../transitions/commands.ts";
import type { MachineContext } from "../transitions/context.ts";
import { unlessAlarmDue } from "../transitions/due-alarm.ts";
import type { TransitionSite } from "../transitions/failure-log.ts";
import { type HostedMachine, withTrace } from "../transitions/hosted-machine.ts";
import { describeInvalidCall } from "../transitions/internal-call.ts";
import { type Step, stepOf } from "../transitions/job.ts";
import { isStateless, parseMachineVersion, unlessStateless } from "../transitions/tag.ts";
import { runnerBusyError, toTransitionError } from "../transitions/transition-error.ts";
import { outdatedRejection } from "../transitions/transition-result.ts";

const nameBytesMax = 512;

/** The result of a transition. `revision` is undefined if the instance has no stored state. */
export interface ExecutionResult {
  readonly output: unknown;
  readonly revision: string | undefined;
  readonly version: number;
}

export interface MachineState {
  readonly state: unknown;
  readonly revision: string | undefined;
  readonly version: number;
}

export interface Execution extends InstanceName {
  readonly transition: string;
  /** JSON; undefined for a transition without input. */
  readonly input: unknown;
  /** The time and random seed to replay. By default the transition gets new ones. */
  readonly moment?: Moment | undefined;
}

/** A transition with validated input, and the register that it changes. */
export interface PreparedTransition {
  readonly machine: HostedMachine;
  readonly register: string;
  readonly place: TransitionSite;
  readonly step: Step;
}

/** Runs one transition of one instance, after its due alarms. */
export async function execute(node: EffectContext, execution: Execution, deadline: number): Promise<ExecutionResult> {
  const { machine, register, place, step } = await prepareTransition(node, execution, deadline);
  return await runAfterDueAlarms(node, deadline, async (dueByOf) => {
    const dueBy = dueByOf(register);
    const change = unlessAlarmDue(machine.change(place.id, step, node), dueBy);
    const command = machine.mayTravel(place.id, step) ? transitionCommand(machine, place.id, step, dueBy) : undefined;
    const { output, revision, version } = await changeWithHandoff(node, register, change, deadline, command);
    if (output.kind === "alarm-due") throw new AlarmsDue(new Map([[register, output.alarm]]));
    if (output.kind === "rejected") throw toTransitionError(node, place, output);
    if (output.isAbsent === true) return { output: JSON.parse(output.output), revision: undefined, version: 0 };
    return { output: JSON.parse(output.output), revision, version };
  });
}

/** Validates everything about a transition that does not depend on the state. Throws a ServiceError. */
export async function prepareTransition(
  node: MachineContext,
  { machine: name, id, transition, input, moment }: Execution,
  deadline: number,
): Promise<PreparedTransition> {
  const machine = requireMachine(node, name);
  const register = registerOfInstance(machine, id);
  checkText("transition", transition, nameBytesMax);
  const place = { machine: name, transition, id };
  if (machine.internal?.includes(transition) === true) {
    const why = "is internal; only alarms, messages and effect results can call it";
    throw unknownTransitionError(machine, `transition ${JSON.stringify(transition)} of state machine ${name} ${why}`);
  }
  // The validation may stay queued beyond the deadline. Nothing has been proposed by then, so the request fails as not
  // applied.
  const check = await node.deadlines.within(deadline, machine.check(id, transition, input), runnerBusyError);
  if (check.kind === "rejected") throw toTransitionError(node, place, check);
  if (check.kind !== "ok") {
    const message = describeInvalidCall(name, transition, check);
    throw check.kind === "invalid-input" ? invalidArgument("input", message) : unknownTransitionError(machine, message);
  }
  const step = stepOf(transition, check.input, moment ?? (await sampleTimeAndSeed(node, deadline)), node.caller.actor);
  return { machine, register, place, step: withTrace(step, node.tracing?.current?.()) };
}

function unknownTransitionError({ transitions, internal = [] }: HostedMachine, message: string): ServiceError {
  const known = Object.keys(transitions).filter((name) => !internal.includes(name));
  return new ServiceError("UNKNOWN_TRANSITION", message, { known: known.join(",") });
}

/** Reads the state of an instance, which is the initial state if none is stored. */
export async function readState(
  node: MachineContext,
  name: string,
  id: string,
  deadline: number,
): Promise<MachineState> {
  const machine = requireMachine(node, name);
  const register = registerOfInstance(machine, id);
  const current = unlessStateless(await node.replica().read(register, deadline));
  const state = decodeState(machine, await migratedPayload(node, machine, id, current));
  return { state, revision: current?.revision, version: current?.version ?? 0 };
}

/** The stored state of an instance, migrated if an earlier machine version wrote it (R30). */
export async function migratedPayload(
  node: MachineContext,
  knownMachine: HostedMachine,
  id: string,
  current: Pick<Current, "payload" | "tag"> | undefined,
): Promise<Uint8Array | undefined> {
  // A watch keeps its machine for its whole lifetime, and a reload may replace the code meanwhile.
  const loaded = node.machines.get(knownMachine.name) ?? knownMachine;
  const version = parseMachineVersion(current?.tag);
  if (current === undefined || version === loaded.version) return current?.payload;
  if (version > loaded.version) await node.code.waitForUpgrade(loaded.name);
  const machine = requireMachine(node, loaded.name);
  if (version === machine.version) return current.payload;
  const site = { machine: machine.name, transition: "migrate", id };
  if (version > machine.version) throw toTransitionError(node, site, outdatedRejection(version, machine.version));
  const result = await machine.migrated(id, { state: Buffer.from(current.payload).toString(), version });
  if (result?.kind === "applied" && result.state !== undefined) return Buffer.from(result.state);
  if (result?.kind !== "rejected") throw runnerBusyError();
  const { reason, message, metadata } = toTransitionError(node, site, result);
  // The instance may be one of many in a listing, so the error names it.
  throw new ServiceError(reason, `${message} (instance ${JSON.stringify(id)})`, { ...metadata, id });
}

/** Parses the JSON input of a transition; the empty string means none. Throws a ServiceError. */
export function parseInput(node: MachineContext, machine: string, text: string): unknown {
  if (text === "") return undefined;
  checkSize("input", Buffer.byteLength(text), node.valueBytesMax);
  // Parsing can take 20 times the size of the text, which only a node with state machines has the memory for.
  requireMachine(node, machine);
  return parseJson("input", text);
}

/** Looks up a machine. Throws UNKNOWN_MACHINE with the names of the available ones. */
export function requireMachine(node: Omit<MachineContext, "caller">, name: string): HostedMachine {
  checkText("machine", name, nameBytesMax);
  const machine = node.machines.get(name);
  if (machine !== undefined) return machine;
  const { withheld, isBrieflyWithheld } = node.code;
  if (withheld !== undefined) {
    const metadata = isBrieflyWithheld ? { unconfirmedCode: "true" } : {};
    const lacksQuorum = isBrieflyWithheld && node.replica().status().role === "voter";
    throw new ServiceError(
      lacksQuorum ? "NO_QUORUM" : "NOT_READY",
      `${node.name} serves no state machines, because ${withheld}`,
      metadata,
    );
  }
  const message = `state machine ${JSON.stringify(name)} is not loaded on this node`;
  throw new ServiceError("UNKNOWN_MACHINE", message, { known: [...node.machines.keys()].join(",") });
}

/** The register of an instance. */
export function registerOfInstance(machine: HostedMachine, id: string): string {
  checkText("id", id, keyBytesMax);
  return instanceRegister(machine.name, id);
}

export interface StateEntry extends MachineState {
  readonly id: string;
  readonly revision: string;
  readonly tag: string | undefined;
}

/** Lists the instances of a machine that hold a state. */
export function listStates(
  node: MachineContext,
  { machine: name, ...query }: PageQuery & { readonly machine: string },
  deadline: number,
): Promise<Page<StateEntry>> {
  const machine = requireMachine(node, name);
  const namespace = instancePrefix(name);
  const toStateEntry = async ({ key, current }: ListedEntry): Promise<StateEntry> => {
    const id = key.slice(namespace.length);
    const { revision, version, tag } = current;
    const state = decodeState(machine, await migratedPayload(node, machine, id, current));
    return { id, state, revision, version, tag };
  };
  const selects = (current: Current) => !isStateless(current);
  return listPage(node, { ...query, keysOnly: false, namespace, selects }, deadline, (entries) =>
    Promise.all(entries.map(toStateEntry)),
  );
}

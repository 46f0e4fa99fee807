import { mapConcurrently } from "@quorate/primitives";
import { instanceOf, machinePrefix } from "../../store/base/instance-register.ts";
import { decodeStamp } from "./code-stamp.ts";
import { finalResultOf } from "./final-result.ts";
import type { HostedMachine, Machines } from "./hosted-machine.ts";
import { type InternalCall, checkCallInput, describeInvalidCall } from "./internal-call.ts";
import type { PendingCall, StoredCheck } from "./stored-check.ts";
import { type PendingEffect, isStateless, parseTag } from "./tag.ts";

/** The number of instances that are checked concurrently. */
const concurrency = 16;

/** Stored state or pending work that new state machine code cannot use. */
export interface Incompatibility {
  /** The instance that stores it. For a message, this is the sender. */
  readonly machine: string;
  readonly id: string;
  readonly kind: "state" | "result" | "alarm" | "message" | "effect";
  /** The name of the alarm or effect, or the receiver of the message as `MACHINE/ID`. Empty for a state or a final result. */
  readonly name: string;
  readonly message: string;
}

/** Returns why the stored state cannot take a call that is due at `now`. */
type CheckInState = (call: PendingCall, now: number) => Promise<string | undefined>;

interface Entry {
  readonly key: string;
  readonly value: Uint8Array;
  readonly tag?: string | undefined;
}

/**
 * Checks the instances of a backup against `machines`, one batch at a time, and reports each problem. It runs
 * migrations, input schemas and checkers. Of other machines' instances, only the messages to `machines` are
 * checked. Resolves with the number of stored instances by machine, including those that have only a final result.
 */
export async function checkCompatibility(
  machines: Machines,
  batches: AsyncIterable<readonly Entry[]>,
  report: (problem: Incompatibility) => void,
): Promise<ReadonlyMap<string, number>> {
  const counts = new Map<string, number>();
  for await (const batch of batches) {
    const instances = batch.filter(({ key }) => key.startsWith(machinePrefix));
    const problems = await mapConcurrently(instances, concurrency, (entry) => checkInstance(machines, entry));
    for (const problem of problems.flat()) report(problem);
    for (const { key, value, tag } of instances) {
      const { machine } = instanceOf(key);
      const isStored = !isStateless({ payload: value }) || finalResultOf({ payload: value, tag }) !== undefined;
      if (isStored) counts.set(machine, (counts.get(machine) ?? 0) + 1);
    }
  }
  return counts;
}

async function checkInstance(machines: Machines, { key, value, tag }: Entry): Promise<readonly Incompatibility[]> {
  const instance = instanceOf(key);
  const { version = 1, alarms = {}, outbox = [], effects = [] } = parseTag(tag);
  const problems: Incompatibility[] = [];
  const add = (kind: Incompatibility["kind"], name: string, message: string | undefined): void => {
    if (message !== undefined) problems.push({ ...instance, kind, name, message });
  };
  const machine = machines.get(instance.machine);
  if (machine !== undefined && !isStateless({ payload: value })) {
    const { id } = instance;
    const runChecker = (check: StoredCheck) => checkState(machine, id, value, version, check);
    const stateProblem = await runChecker({ id, now: 0 });
    add("state", "", stateProblem);
    // The problem of an unusable state is not repeated for each of its calls.
    const checkInState: CheckInState = async (call, now) =>
      machine.hasChecker && stateProblem === undefined ? await runChecker({ id, now, call }) : undefined;
    for (const [name, alarm] of Object.entries(alarms)) {
      add("alarm", name, await checkCall(machine, machine, { ...alarm, ...instance }, checkInState));
    }
    for (const effect of effects) {
      const { name, onDone: transition, at } = effect;
      const problem = await checkEffect(machine, id, effect);
      add("effect", name, problem ?? (transition && (await checkInState({ transition, effect: name }, at))));
    }
  }
  const result = finalResultOf({ payload: value, tag });
  if (machine !== undefined && result !== undefined) {
    add("result", "", await checkState(machine, instance.id, Buffer.from(result.state), result.version));
  }
  for (const message of outbox) {
    const receiver = machines.get(message.machine);
    add("message", `${message.machine}/${message.id}`, receiver && (await checkCall(machine, receiver, message)));
  }
  return problems;
}

async function checkState(
  machine: HostedMachine,
  id: string,
  payload: Uint8Array,
  version: number,
  check?: StoredCheck,
): Promise<string | undefined> {
  if (version > machine.version) return checkVersion(machine, version);
  if (version === machine.version && !(check && machine.hasChecker)) return undefined;
  const result = await machine.migrated(id, { state: Buffer.from(payload).toString(), version }, check);
  return result?.kind === "applied" ? undefined : (result?.message ?? "migrate did not finish");
}

async function checkEffect(machine: HostedMachine, id: string, effect: PendingEffect): Promise<string | undefined> {
  const { result, code, at, onDone, onError } = effect;
  if (result !== undefined) {
    const { transition, input } = result;
    return (
      transition &&
      (await checkCall(machine, machine, { transition, input, machine: machine.name, id, code, at, effect }))
    );
  }
  const outdated = checkVersion(machine, decodeStamp(code, machine).version);
  if (outdated !== undefined) return outdated;
  const missing = [onDone, onError].find((name) => name !== undefined && !Object.hasOwn(machine.transitions, name));
  return missing && describeInvalidCall(machine.name, missing, { kind: "unknown-transition", known: [] });
}

async function checkCall(
  creator: HostedMachine | undefined,
  receiver: HostedMachine,
  call: InternalCall,
  checkInState?: CheckInState,
): Promise<string | undefined> {
  const stamp = decodeStamp(call.code, creator, receiver);
  const outdated = (creator && checkVersion(creator, stamp.version)) ?? checkVersion(receiver, stamp.inputVersion);
  if (outdated !== undefined) return outdated;
  const check = await checkCallInput(receiver, call, stamp);
  if (check.kind === "ok") return await checkInState?.({ transition: call.transition, input: check.input }, call.at);
  if (check.kind === "rejected") return `${receiver.name}.${call.transition} failed: ${check.message}`;
  return describeInvalidCall(receiver.name, call.transition, check);
}

function checkVersion({ name, version }: HostedMachine, needed: number): string | undefined {
  return needed > version ? `needs version ${needed} of state machine ${name}, got version ${version}` : undefined;
}

/** Whether the problem is that a higher version of a machine wrote the state or the work. */
export function needsHigherVersion({ message }: Incompatibility): boolean {
  return /^needs version \d+ of state machine /.test(message);
}

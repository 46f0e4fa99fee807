import { type Change, type Current, type Decision, Unready } from "@quorate/replica";
import { stepOf } from "../transitions/job.ts";
import type { HostedMachine } from "../transitions/hosted-machine.ts";
import type { Ran } from "../transitions/transition-result.ts";
import { isSameAlarm, withoutAlarm, type NamedAlarm } from "../transitions/tag.ts";
import { ServiceError } from "../base/error.ts";
import { readRegister } from "../kv/kv.ts";
import { agreedTime, momentAt } from "../base/agreed-time.ts";
import { alarmsInOrder } from "../transitions/due-alarm.ts";
import type { MachineContext } from "../transitions/context.ts";

export const machinePrefix = "machine/";

/** The retry delay for a transition that was not attempted because similar ones had to be killed. */
const untriedMs = 3_000;
/** The retry delay for an alarm that only another node may have the code for. */
export const elsewhereMs = 10_000;
/** The longest expected rolling update. After it, no other node is assumed to have code that this node lacks. */
const updateMsMax = 60 * 60_000;

/** An instance of a machine that runs on this node, and the deadline for firing its alarms. */
interface Instance {
  readonly machine: HostedMachine;
  readonly id: string;
  readonly register: string;
  readonly deadline: number;
}

type Alarms = readonly NamedAlarm[];

/** The result of firing an alarm, with the alarms that the instance has afterwards. */
interface Fired {
  /** The delay before a retry; undefined if the alarm is finished. */
  readonly retryMs: number | undefined;
  readonly left: Alarms;
}

/**
 * Fires an alarm, unless it is no longer set, and then the other due alarms of its instance. Resolves with the delay
 * before a retry, if one is needed. An alarm that must be retried does not block the others.
 */
export async function fireAlarm(
  node: MachineContext,
  register: string,
  alarm: NamedAlarm,
): Promise<number | undefined> {
  const [name = "", ...rest] = register.slice(machinePrefix.length).split("/");
  const machine = node.machines.get(name);
  if (machine === undefined) return elsewhereMs;
  const instance = { machine, id: rest.join("/"), register, deadline: node.clock.now() + node.requestTimeoutMs };
  const { retryMs, left } = await fire(node, instance, alarm, await callOf(node, instance, alarm));
  const now = agreedTime(node);
  // Alarms set from now on wait for the next call. Otherwise one that keeps rescheduling itself would never return.
  const due = left.filter((each) => each.at <= now && (each.name !== alarm.name || !isSameAlarm(each, alarm)));
  const calls = await Promise.all(due.map((each) => callOf(node, instance, each)));
  // They are submitted in order and share a consensus round.
  const behind = await Promise.all(due.map((each, index) => fire(node, instance, each, calls[index])));
  return retryMs ?? behind.find((each) => each.retryMs !== undefined)?.retryMs;
}

/** Runs the transition of an alarm and clears the alarm in one change, so that it fires exactly once (R24). */
async function fire(
  node: MachineContext,
  { machine, id, register, deadline }: Instance,
  alarm: NamedAlarm,
  call: Change<Ran> | number | undefined,
): Promise<Fired> {
  if (typeof call === "number") {
    return { retryMs: call, left: alarmsInOrder((await readRegister(node, register, deadline))?.tag) };
  }
  const { output } = await node.replica().change(register, firing(alarm, call), deadline);
  const { ran, left } = output;
  if (ran?.kind !== "rejected") return { retryMs: undefined, left };
  if ("isOutdated" in ran) return { retryMs: elsewhereMs, left: [] };
  if ("isFinal" in ran) return { retryMs: ran.isUntried ? untriedMs : undefined, left };
  node.failureLog.report({ machine: machine.name, id, transition: alarm.transition }, ran);
  return { retryMs: undefined, left };
}

/** Returns the transition of an alarm, a retry delay, or undefined if the alarm must be dropped. */
async function callOf(
  node: MachineContext,
  { machine, id, register, deadline }: Instance,
  alarm: NamedAlarm,
): Promise<Change<Ran> | number | undefined> {
  const { transition, input, name, at, code, by } = alarm;
  if (by !== undefined && !(await node.access.mayExecute(by, register))) {
    node.access.audit.refused({ user: by, from: "an alarm", call: transition, on: register }, "PERMISSION_DENIED");
    return undefined;
  }
  const now = agreedTime(node);
  const given = input === undefined ? undefined : (JSON.parse(input) as unknown);
  const tooBusy = (): ServiceError =>
    new ServiceError(
      "OVERLOADED",
      "timed out running an alarm (a scheduled transition), because the process that runs state machines is overloaded",
    );
  const check = await node.deadlines.within(deadline, machine.check(id, transition, given), tooBusy);
  if (check.kind === "ok") {
    return machine.change(id, stepOf(transition, check.input, await momentAt(node, deadline), by));
  }
  if (check.kind === "rejected") return check.isUntried ? untriedMs : undefined;
  // During a rolling update, only some nodes have the code that set the alarm.
  if (code !== machine.fingerprint && now < at + updateMsMax) return elsewhereMs;
  const why = check.kind === "invalid-input" ? check.message : "the state machine has no such transition";
  node.log.error(
    { machine: machine.name, id, transition, alarm: name },
    `dropped a scheduled transition (alarm) that its state machine cannot run: ${why}`,
  );
  return undefined;
}

/** Whether the alarm stays set because the transition was not attempted, or a newer machine version wrote the state. */
function isStillSet(output: Ran): boolean {
  return "isOutdated" in output || ("isUntried" in output && output.isUntried);
}

interface Made {
  readonly ran: Ran | undefined;
  readonly left: Alarms;
}

function firing(alarm: NamedAlarm, change: Change<Ran> | undefined): Change<Made> {
  return (current) => {
    if (current instanceof Unready) return (change?.(current) ?? current) as Unready<Made>;
    const cleared = withoutAlarm(current?.tag, alarm.name, alarm);
    if (current === undefined || cleared === undefined) return keeping(current, undefined);
    const { payload, revision, version } = current;
    const before: Current = { payload, revision, version, tag: cleared.tag };
    const decision = change?.(before);
    if (decision instanceof Unready) return decision as Unready<never>;
    const ran = decision?.output;
    if (decision?.kind === "write") return { ...decision, output: { ran, left: alarmsInOrder(decision.tag) } };
    if (ran !== undefined && isStillSet(ran)) return keeping(current, ran);
    // The alarm is cleared even if the transition rejected it or left the state unchanged.
    return { kind: "write", payload, tag: cleared.tag, output: { ran, left: alarmsInOrder(cleared.tag) } };
  };
}

function keeping(current: Current | undefined, ran: Ran | undefined): Decision<Made> {
  return { kind: "keep", output: { ran, left: alarmsInOrder(current?.tag) } };
}

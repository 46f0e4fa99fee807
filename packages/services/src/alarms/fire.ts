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

/** What could not be tried, because others like it had to be stopped, is tried again after this long. */
const untriedMs = 3_000;
/** What other nodes may know better is left to them for this long at a time. */
export const elsewhereMs = 10_000;
/** No update of the nodes takes longer: then nobody knows an alarm any more that this node does not know. */
const updateMsMax = 60 * 60_000;

/** An instance of a machine that runs here, and until when it can be rung. */
interface Instance {
  readonly machine: HostedMachine;
  readonly id: string;
  readonly register: string;
  readonly deadline: number;
}

type Alarms = readonly NamedAlarm[];

/** What came of an alarm, and the alarms that its instance has then. */
interface Rung {
  /** After how long it is tried again; undefined if it is over. */
  readonly againMs: number | undefined;
  readonly left: Alarms;
}

/**
 * Calls the machine, unless the alarm is over, and for all that is due behind it. Resolves with after how long it is to be tried
 * again, if anything is. What has to wait holds up the others no longer than that.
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
  const { againMs, left } = await ring(node, instance, alarm, await callOf(node, instance, alarm));
  const now = agreedTime(node);
  // Those that are set from here on have their own turn: one that is always due would never let go.
  const due = left.filter((each) => each.at <= now && (each.name !== alarm.name || !isSameAlarm(each, alarm)));
  const calls = await Promise.all(due.map((each) => callOf(node, instance, each)));
  // They are asked for in their order, and share a round.
  const behind = await Promise.all(due.map((each, index) => ring(node, instance, each, calls[index])));
  return againMs ?? behind.find((each) => each.againMs !== undefined)?.againMs;
}

/** Runs the transition of an alarm, and clears the alarm, in one change: so it happens once (R24). */
async function ring(
  node: MachineContext,
  { machine, id, register, deadline }: Instance,
  alarm: NamedAlarm,
  call: Change<Ran> | number | undefined,
): Promise<Rung> {
  if (typeof call === "number") {
    return { againMs: call, left: alarmsInOrder((await readRegister(node, register, deadline))?.tag) };
  }
  const { output } = await node.replica().change(register, ringing(alarm, call), deadline);
  const { ran, left } = output;
  if (ran?.kind !== "rejected") return { againMs: undefined, left };
  if ("isOutdated" in ran) return { againMs: elsewhereMs, left: [] };
  if ("isFinal" in ran) return { againMs: ran.isUntried ? untriedMs : undefined, left };
  node.failureLog.hear({ machine: machine.name, id, transition: alarm.transition }, ran);
  return { againMs: undefined, left };
}

/** The transition of an alarm; undefined if nobody will ever take it, or after how long it is tried again. */
async function callOf(
  node: MachineContext,
  { machine, id, register, deadline }: Instance,
  alarm: NamedAlarm,
): Promise<Change<Ran> | number | undefined> {
  const { transition, input, name, at, code, by } = alarm;
  if (by !== undefined && !(await node.access.mayStill(by, register))) {
    node.access.audit.refused({ user: by, from: "an alarm", call: transition, on: register }, "PERMISSION_DENIED");
    return undefined;
  }
  const now = agreedTime(node);
  const given = input === undefined ? undefined : (JSON.parse(input) as unknown);
  const tooBusy = (): ServiceError =>
    new ServiceError("OVERLOADED", "the machines of this node were too busy to ring an alarm");
  const check = await node.deadlines.within(deadline, machine.check(id, transition, given), tooBusy);
  if (check.kind === "ok") {
    return machine.change(id, stepOf(transition, check.input, await momentAt(node, deadline), by));
  }
  if (check.kind === "rejected") return check.isUntried ? untriedMs : undefined;
  // While the nodes are updated one after the other, some have the code that set it, and others do not.
  if (code !== machine.fingerprint && now < at + updateMsMax) return elsewhereMs;
  const why = check.kind === "invalid-input" ? check.message : "there is no such transition";
  node.log.error(
    { machine: machine.name, id, transition, alarm: name },
    `an alarm is dropped, which its machine does not take: ${why}`,
  );
  return undefined;
}

/** Whether the machine had no time to run, or a newer one wrote its state: it is called later, or by another node. */
function isStillSet(output: Ran): boolean {
  return "isOutdated" in output || ("isUntried" in output && output.isUntried);
}

interface Made {
  readonly ran: Ran | undefined;
  readonly left: Alarms;
}

function ringing(alarm: NamedAlarm, change: Change<Ran> | undefined): Change<Made> {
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
    // The state stays, or the machine said no: the alarm is over all the same.
    return { kind: "write", payload, tag: cleared.tag, output: { ran, left: alarmsInOrder(cleared.tag) } };
  };
}

function keeping(current: Current | undefined, ran: Ran | undefined): Decision<Made> {
  return { kind: "keep", output: { ran, left: alarmsInOrder(current?.tag) } };
}

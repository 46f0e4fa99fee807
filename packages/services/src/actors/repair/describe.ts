import type { InstanceHistory } from "@quorate/machine";
import type { Current } from "@quorate/replica";
import { ServiceError } from "../../store/base/error.ts";
import { decodeCrashes } from "../history/crash-record.ts";
import { decodeHistory, incarnationOf } from "../history/format.ts";
import { redactionOf } from "../history/redact.ts";
import { withChartNames } from "../history/xstate.ts";
import { migratedPayload, registerOfInstance, requireMachine } from "../instances/execute.ts";
import { type PendingWork, pendingWorkOf } from "../instances/pending-work.ts";
import type { MachineContext } from "../transitions/context.ts";
import { finalResultOf } from "../transitions/final-result.ts";
import type { HostedMachine } from "../transitions/hosted-machine.ts";
import { historyOptionsOf, storedStateOf } from "../transitions/record-history.ts";
import { encodeTag, parseTag, unlessStateless } from "../transitions/tag.ts";

export interface InstanceDescription {
  readonly status: InstanceHistory["status"];
  readonly stateJson: string;
  readonly outputJson: string | undefined;
  readonly revision: string;
  readonly version: number;
  readonly pausedAtMs: number | undefined;
  readonly migrationError?: string;
  readonly work: PendingWork;
}

/** Reads everything about an instance, except its history, from one value of its register. */
export async function describeInstance(
  node: MachineContext,
  name: string,
  id: string,
  deadline: number,
): Promise<InstanceDescription> {
  const machine = requireMachine(node, name);
  const current = await node.replica().read(registerOfInstance(machine, id), deadline);
  const { revision = "", version = 0 } = unlessStateless(current) ?? {};
  return {
    status: statusOf(current),
    ...(await migratedState(node, machine, id, current)),
    outputJson: finalResultOf(current)?.output,
    revision,
    version,
    pausedAtMs: parseTag(current?.tag).pausedAt,
    work: await pendingWorkOf(node, name, current?.tag, deadline),
  };
}

export async function readHistory(
  node: MachineContext,
  name: string,
  id: string,
  deadline: number,
): Promise<InstanceHistory> {
  const machine = requireMachine(node, name);
  const register = registerOfInstance(machine, id);
  const isRecording = historyOptionsOf(machine, node) !== undefined;
  const [current, crashed] = await Promise.all([
    node.replica().read(register, deadline),
    isRecording ? node.crashLog.read(node, name, id, deadline) : undefined,
  ]);
  const nameOfUser = (user: string): string => node.access.userIndex.ofId(user)?.name ?? `deleted user ${user}`;
  const options = { ...redactionOf(machine.history), nameOfUser };
  const stored = parseTag(current?.tag).history;
  const { labels, ...decoded } = decodeHistory(stored, storedStateOf(current)?.state, options);
  const history = { machine: name, id, status: statusOf(current), isRecording, ...decoded };
  const crashes = decodeCrashes(crashed, incarnationOf(stored), options).filter(
    ({ wasAbsent }) => wasAbsent || history.status !== "absent",
  );
  return withChartNames(crashes.length === 0 ? history : { ...history, crashes }, machine.transitions, labels);
}

function statusOf(current: Current | undefined): InstanceHistory["status"] {
  if (unlessStateless(current) !== undefined) return "live";
  return finalResultOf(current) === undefined ? "absent" : "finished";
}

/** A state for which `migrate` fails is returned as it is stored, so that an administrator can replace it. */
async function migratedState(
  node: MachineContext,
  machine: HostedMachine,
  id: string,
  current: Current | undefined,
): Promise<Pick<InstanceDescription, "stateJson" | "migrationError">> {
  const stored = storedStateOf(current);
  if (stored === undefined) return { stateJson: JSON.stringify(machine.initial) };
  const content = { payload: Buffer.from(stored.state), tag: encodeTag({ version: stored.version }) };
  try {
    return {
      stateJson: Buffer.from((await migratedPayload(node, machine, id, content)) ?? content.payload).toString(),
    };
  } catch (error) {
    if (!(error instanceof ServiceError) || error.reason !== "TRANSITION_FAILED") throw error;
    return { stateJson: stored.state, migrationError: error.message };
  }
}

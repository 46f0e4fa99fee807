import { type Configuration, type Progress, levelOf } from "@quorate/membership";
import { OperationError } from "../api/error.ts";
import { changeOnce } from "./change-once.ts";
import {
  type AdminHost,
  type Header,
  type ResponseStream,
  type WireMember,
  type WirePreview,
  describeMembers,
  membershipOf,
  previewChange,
  requireMembership,
  toWireMembers,
} from "./host.ts";
import { type ChangeOptions, type MembershipChange, buildReconfigureRequest } from "./requests.ts";
import { type ChangeReport, type WireProgress, reportChanges, runningProgress, toWireProgress } from "./results.ts";

/** A membership change takes as long as copying the data does, so only the client's deadline and this limit bound it. */
export const changeMsMax: number = 24 * 60 * 60 * 1000;

/** Progress messages are dropped while this many wait for a slow client. */
const unsentMax = 64;

/** The maximum number of attempts. Each uses this node's configuration, which a rejected attempt brings up to date. */
const attemptsMax = 5;

/** The status needs no quorum, so it waits only this long for one. */
const confirmMsMax = 500;

/** A message of a membership change's stream. */
export interface ChangeMessage extends WireProgress {
  readonly silent?: readonly string[];
  readonly level?: number;
  readonly preview?: WirePreview;
  readonly result?: ChangeReport;
}

/** The part of the member list that every program reports. */
export interface MemberList extends ReturnType<typeof describeMembers> {
  readonly failuresTolerated: number | undefined;
  readonly unreachable: readonly string[];
  readonly diskFull: readonly string[];
}

/** The response of `Cluster.ReconfigurationStatus`. */
export interface ChangeStatus {
  readonly inProgress: boolean;
  readonly progress?: WireProgress;
  readonly old?: readonly WireMember[];
  readonly new?: readonly WireMember[];
  readonly lastEnd: string;
  readonly changes: readonly ChangeReport[];
}

/** Serves `Cluster.MemberList`. */
export function listMembers(host: AdminHost): MemberList {
  const { failuresTolerated, unreachable } = host.health();
  return { ...describeMembers(host), failuresTolerated, unreachable, diskFull: host.replica().status().full ?? [] };
}

/** Serves `Cluster.ReconfigurationStatus`. */
export async function readChangeStatus(host: AdminHost, deadline: number): Promise<ChangeStatus> {
  const replica = host.replica();
  const before = replica.status();
  if (before.progress === undefined && reportChanges(before).at(-1)?.state === "COMMITTED")
    await replica.internal.refreshConfiguration(Math.min(deadline, host.clock.now() + confirmMsMax));
  const status = replica.status();
  const results = { lastEnd: status.lastChange ?? "", changes: reportChanges(status) };
  const progress = runningProgress(status);
  if (progress === undefined) return { inProgress: false, ...results };
  const { members, joining } = membershipOf(status.configuration);
  const sets = { old: toWireMembers(host, members), new: toWireMembers(host, joining) };
  return { inProgress: true, progress: toWireProgress(progress), ...sets, ...results };
}

/** Serves `Cluster.Abort`. */
export async function abortChange(
  host: AdminHost,
  deadline: number,
): Promise<{ header: Header; members: WireMember[] }> {
  const { configuration } = await host.replica().abort(deadline);
  const members = toWireMembers(host, membershipOf(configuration).members);
  // This node may not have adopted the epoch yet: a joining node that the abort excludes learns of it last.
  return { header: { ...host.header(), epoch: configuration.epoch }, members };
}

/** Serves a membership change, and streams its progress. Cancelling the call ends the stream, not the change. */
export async function streamChange(
  host: AdminHost,
  change: MembershipChange,
  options: ChangeOptions,
  stream: ResponseStream<ChangeMessage>,
  deadline: number,
): Promise<void> {
  const [replica, { clock }, { identity }] = [host.replica(), host, options];
  let last: Progress | undefined;
  const onProgress = (progress: Progress): void => {
    last = progress;
    // The last phase is sent when the change has returned, so that it arrives exactly once, and with the result.
    const hasEnded = progress.phase === "DONE" || progress.phase === "ABORTED";
    if (!hasEnded && stream.unsent < unsentMax) stream.write(toWireProgress(progress));
  };
  const resultIn = (status: Parameters<typeof reportChanges>[0]) => {
    const result = reportChanges(status).find(({ id, state }) => id === last?.changeId && state === last.phase);
    return result && { result };
  };
  const start = () => changeMembers(host, change, options, onProgress, deadline);
  const call = identity && { replica, clock, identity, deadline, onProgress, isClosed: () => stream.isClosed() };
  try {
    const configuration = await (call === undefined ? start() : changeOnce(call, start));
    const preview = options.dryRun && change.kind !== "upgrade" && (await previewChange(host, last?.preview));
    const result = resultIn({ ...replica.status(), configuration });
    stream.write({ ...doneMessage(configuration, last), ...result, ...(preview && { preview }) });
  } catch (error) {
    if (last?.phase === "ABORTED") stream.write({ ...toWireProgress(last), ...resultIn(replica.status()) });
    throw error;
  }
}

/** The last message of a change that has resulted in this configuration. */
export function doneMessage(configuration: Configuration, last?: Progress): ChangeMessage {
  const { keysDone = 0, keysTotal = 0, bytesDone = 0, silent = [], changeId } = last ?? {};
  const reached = { epoch: configuration.epoch, level: levelOf(configuration), silent };
  return { phase: "DONE", keysDone, keysTotal, bytesDone, ...reached, ...(changeId !== undefined && { changeId }) };
}

/** Changes the membership. Resolves with the stable configuration that results. */
async function changeMembers(
  host: AdminHost,
  change: MembershipChange,
  options: ChangeOptions,
  onProgress: (progress: Progress) => void,
  deadline: number,
): Promise<Configuration> {
  for (let attempt = 1; ; attempt++) {
    const current = requireMembership(host);
    const request = buildReconfigureRequest(host, change, options, current);
    try {
      return (await host.replica().reconfigure(request, onProgress, deadline)).configuration;
    } catch (error) {
      if (!(error instanceof OperationError)) throw error;
      const { epoch, joint } = host.membership();
      // This node lagged, so the change that came first may have ended, or the caller may know more than it did.
      const hasCaughtUp = current.epoch < epoch && !joint;
      const mayMatch = options.expectedEpoch === undefined || (hasCaughtUp && current.epoch < options.expectedEpoch);
      const isRace = error.reason === "EPOCH_MISMATCH" || (error.reason === "RECONFIG_IN_PROGRESS" && hasCaughtUp);
      if (isRace && mayMatch && attempt < attemptsMax) continue;
      if (error.reason !== "EPOCH_MISMATCH") throw error;
      throw new OperationError(error.reason, error.outcome, error.message, { ...error.metadata, epoch: String(epoch) });
    }
  }
}

import type { AbortReason, ChangeRecord, Progress } from "@quorate/membership";
import { changeOf } from "@quorate/membership/internal";
import type { ReplicaStatus } from "../api/replica.ts";

/** A membership change and its state, as the API reports it. */
export interface ChangeReport extends Omit<ChangeRecord, "digest" | "abort"> {
  /** A change is COMMITTED until this node knows that a majority of the new members has adopted it (R11). */
  readonly state: "RUNNING" | "COMMITTED" | "DONE" | "ABORTED";
  readonly abortCause?: AbortReason["cause"];
  readonly detail?: string;
}

type Status = Pick<ReplicaStatus, "configuration" | "confirmedEpoch" | "progress">;

/** Returns the last membership changes that a replica knows of, oldest first (R57). */
export function reportChanges({ configuration, confirmedEpoch = 0 }: Status): ChangeReport[] {
  const { changes = [], epoch: current = 0 } = configuration ?? {};
  return changes.map(({ id, epoch, members, added, removed, moved, abort }): ChangeReport => {
    const change = { id, epoch, members, added, removed, moved };
    if (abort !== undefined) {
      const detail = `the membership change was aborted ${abort.detail}`;
      return { ...change, state: "ABORTED", abortCause: abort.cause, detail };
    }
    if (current === epoch) return { ...change, state: "RUNNING" };
    // The successor of the commit was chosen by a majority that had adopted the commit.
    return { ...change, state: Math.max(confirmedEpoch, current - 1) > epoch ? "DONE" : "COMMITTED" };
  });
}

/** Returns the progress of the running change, if there is one. Its counters are 0 until its coordinator is heard. */
export function runningProgress({ configuration, progress }: Status): Progress | undefined {
  const running = progress?.phase === "DONE" || progress?.phase === "ABORTED" ? undefined : progress;
  if (configuration?.kind !== "joint") return running;
  const { epoch, new: members } = configuration;
  const target = members.map(({ node }) => node);
  const change = changeOf(configuration);
  const start = { phase: "JOINT", epoch, keysDone: 0, keysTotal: 0, bytesDone: 0, target } as const;
  return { ...(change && { changeId: change.id }), ...(running ?? start) };
}

/** The fields of a change's progress that every message has. */
export type WireProgress = Pick<Progress, "phase" | "keysDone" | "keysTotal" | "bytesDone" | "epoch"> & {
  readonly [Field in "bytesPerSecond" | "remainingMs" | "changeId"]?: Progress[Field] | undefined;
};

export function toWireProgress(progress: Progress): WireProgress {
  const { phase, keysDone, keysTotal, bytesDone, bytesPerSecond, remainingMs, epoch, changeId } = progress;
  return { phase, keysDone, keysTotal, bytesDone, bytesPerSecond, remainingMs, epoch, changeId };
}

import type { ChangeIdentity, Configuration, Progress } from "@quorate/membership";
import { findChange } from "@quorate/membership/internal";
import { sleep } from "@quorate/primitives";
import { OperationError, notAppliedError } from "../api/error.ts";
import type { Clock } from "../api/ports.ts";
import type { Replica } from "../api/replica.ts";
import { changeContinuesError } from "../membership/reconfiguration-failures.ts";
import { reportChanges, runningProgress } from "./results.ts";

/** How often a call that follows a change reads its state. */
const followMs = 100;

/** A call that requests a change under an id. */
export interface ChangeCall {
  readonly replica: Replica;
  readonly clock: Clock;
  readonly identity: ChangeIdentity;
  readonly deadline: number;
  readonly onProgress: (progress: Progress) => void;
  /** Whether nobody waits for the result any longer. */
  readonly isClosed: () => boolean;
}

/**
 * Runs `start`, which requests a change with the call's identity, unless that change has already begun on any member.
 * It then reports the progress and the result of that change instead (R57).
 */
export async function changeOnce(call: ChangeCall, start: () => Promise<Configuration>): Promise<Configuration> {
  const { replica, clock, identity, deadline } = call;
  const hasBegun = (): boolean => findChange(replica.status().configuration ?? {}, identity.id) !== undefined;
  while (!hasBegun()) {
    try {
      return await start();
    } catch (error) {
      if (!(error instanceof OperationError) || error.outcome !== "not-applied") throw error;
      if (error.reason === "RECONFIG_ABORTED") throw error;
      // An earlier attempt may have caused the rejection, for example by adding the node, without this node's knowledge.
      await replica.internal.refreshConfiguration(deadline);
      if (hasBegun()) break;
      // An earlier attempt is still probing on this node.
      if (error.metadata["changeId"] !== identity.id || call.isClosed() || clock.now() >= deadline) throw error;
      await sleep(clock, followMs);
    }
  }
  return followChange(call);
}

async function followChange(call: ChangeCall): Promise<Configuration> {
  const { replica, clock, identity, deadline, onProgress } = call;
  const { id } = identity;
  for (let sent: string | undefined; ; await sleep(clock, followMs)) {
    const status = replica.status();
    const { configuration } = status;
    const change = reportChanges(status).find((each) => each.id === id);
    if (change === undefined || configuration === undefined) throw lostTrackError(id);
    if (findChange(configuration, id)?.digest !== identity.digest) {
      const message = `change_id ${id} belongs to another request, for the members ${change.members.join(", ")}; use a new ID`;
      throw notAppliedError("INVALID_ARGUMENT", message, { field: "change_id" });
    }
    const counters = { keysDone: 0, keysTotal: 0, bytesDone: 0 };
    const ended = { ...counters, epoch: change.epoch + 1, target: change.members, changeId: id };
    if (change.state === "DONE" || change.state === "ABORTED") onProgress({ ...ended, phase: change.state });
    if (change.state === "DONE") return configuration;
    if (change.state === "ABORTED") throw notAppliedError("RECONFIG_ABORTED", change.detail ?? "");
    const progress = (change.state === "RUNNING" && runningProgress(status)) || { ...ended, phase: "ADOPTING" };
    const summary = `${progress.phase} ${progress.keysDone}`;
    if (summary !== sent) onProgress(progress);
    sent = summary;
    if (status.stage.kind === "retired") throw lostTrackError(id);
    if (call.isClosed() || clock.now() >= deadline) throw changeContinuesError();
    if (change.state === "COMMITTED") await replica.internal.refreshConfiguration(deadline);
  }
}

function lostTrackError(id: string): OperationError {
  const message = `this node can no longer follow the membership change ${id}; ask another member`;
  return new OperationError("OUTCOME_UNKNOWN", "unknown", message, { changeId: id });
}

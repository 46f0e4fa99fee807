import type { ChangeRejection, ChangeResult, Progress } from "../change.ts";
import type { Configuration, ConfigurationEntry, Member } from "../configuration.ts";
import { type ChangeState, type Finished, progressOf } from "./change-state.ts";

/** Returns the final stage of a change. A change that succeeded is in the phase DONE. */
export function createFinalStage(result: ChangeResult, progress: Progress): Finished {
  const phase = result.kind === "done" ? "DONE" : progress.phase;
  return { kind: "finished", result, progress: { ...progress, phase }, lastEffects: [] };
}

export function finishChange(state: ChangeState, result: ChangeResult): Finished {
  return createFinalStage(result, progressOf(state));
}

export function rejectChange(state: ChangeState, refusal: ChangeRejection): Finished {
  return finishChange(state, { kind: "refused", refusal });
}

/** Ends a change that was aborted on request before its joint configuration was chosen. */
export function finishUnchanged(state: ChangeState, link: ConfigurationEntry): Finished {
  return finishChange(state, { kind: "aborted", link, detail: "aborted on request; nothing was changed" });
}

/** Ends a change that a majority has adopted, and reports the `late` members that have not (R11). */
export function finishSuccessfully(state: ChangeState, link: ConfigurationEntry, late: readonly Member[]): Finished {
  const silent = late.length === 0 ? {} : { silent: late.map(({ node }) => node) };
  return createFinalStage({ kind: "done", link }, { ...progressOf(state), ...silent });
}

/** Ends a change whose outcome is unknown, because the cluster is already several epochs ahead. */
export function finishAsUnknown(state: ChangeState, { epoch }: Pick<Configuration, "epoch">): Finished {
  return finishChange(state, { kind: "unknown", detail: `the cluster has already advanced to epoch ${epoch}` });
}

/** Returns the rejection for a change that lost to a concurrent one. */
export function concurrentChangeRejection(configuration: Configuration): ChangeRejection {
  if (configuration.kind === "joint") {
    const target = configuration.new.map(({ node }) => node).join(", ");
    const detail = `a concurrent membership change to ${target} started first, at epoch ${configuration.epoch}`;
    return { reason: "RECONFIG_IN_PROGRESS", detail };
  }
  const detail = `a concurrent configuration change was committed first; the current epoch is ${configuration.epoch}`;
  return { reason: "EPOCH_MISMATCH", detail };
}

/** Lists nodes for a message, each with the last error at its address, if there is one. */
export function formatNodes(
  nodes: readonly Pick<Member, "node" | "address">[],
  errors?: ReadonlyMap<string, string>,
): string {
  const format = ({ node, address }: Pick<Member, "node" | "address">): string => {
    const lastError = errors?.get(address);
    return `${node} at ${address}${lastError === undefined ? "" : ` (${lastError})`}`;
  };
  return nodes.map(format).join(", ");
}

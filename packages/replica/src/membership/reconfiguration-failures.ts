import { type ChangeResult, type ConfigurationEntry, membersOf, type Configuration } from "@quorate/membership";
import { OperationError, notAppliedError } from "../api/error.ts";

/** Returns the configuration that a successful change ended with, and throws for any other result. */
export function unwrapChangeResult(result: ChangeResult): ConfigurationEntry {
  if (result.kind === "done") return result.link;
  throw changeFailureError(result);
}

/** The error for a change that did not complete as requested. */
export function changeFailureError(result: Exclude<ChangeResult, { readonly kind: "done" }>): OperationError {
  switch (result.kind) {
    case "refused":
      return notAppliedError(result.refusal.reason, result.refusal.detail);
    case "aborted":
      return notAppliedError("RECONFIG_ABORTED", result.detail);
    case "unknown":
      return new OperationError(
        "OUTCOME_UNKNOWN",
        "unknown",
        `${result.detail}; check the status of the membership change`,
      );
  }
}

/** Describes the result of a change, for logs and the node's status. */
export function describeChangeResult(result: ChangeResult): string {
  switch (result.kind) {
    case "done":
      return `the membership change is complete: the members are ${formatMemberNames(result.link.configuration)} as of epoch ${result.link.configuration.epoch}`;
    case "refused":
      return `the membership change was rejected with ${result.refusal.reason}: ${result.refusal.detail}`;
    case "aborted":
      return result.detail;
    case "unknown":
      return `the outcome of the membership change is unknown: ${result.detail}`;
  }
}

/**
 * The error for an abort when no change is in progress. Only a quorum can confirm that, so without one the abort may be
 * retried.
 */
export function nothingToAbortError(adopted: ConfigurationEntry | undefined, isKnown: boolean): OperationError {
  const epoch = adopted?.configuration.epoch ?? 0;
  if (isKnown || epoch === 0) {
    return notAppliedError("EPOCH_MISMATCH", `no membership change is in progress at epoch ${epoch}`);
  }
  const detail = `cannot tell whether a membership change is in progress: no majority of the members of epoch ${epoch} answered; try again`;
  return notAppliedError("NO_QUORUM", detail);
}

/** The error for an abort that lost the race against the commit (R9), and had no effect. */
export function abortTooLateError(entry: ConfigurationEntry): OperationError {
  const { epoch } = entry.configuration;
  const members = formatMemberNames(entry.configuration);
  const detail = `too late to abort: the membership change was committed, and the members are ${members} as of epoch ${epoch}`;
  const metadata = { epoch: String(epoch), members: members.replaceAll(", ", ",") };
  return notAppliedError("EPOCH_MISMATCH", detail, metadata);
}

export function formatMemberNames(configuration: Configuration): string {
  return membersOf(configuration)
    .map(({ node }) => node)
    .join(", ");
}

/** The error for a change that continues after the caller's deadline (R9, R16). */
export function changeContinuesError(): OperationError {
  const detail =
    "the membership change did not finish before the deadline and continues in the background; check the status of the membership change";
  return new OperationError("OUTCOME_UNKNOWN", "unknown", detail);
}

/** The error for a dry run that timed out. */
export function dryRunTimeoutError(): OperationError {
  const detail = "the dry run timed out waiting for the nodes to answer; nothing was changed";
  return notAppliedError("NO_QUORUM", detail);
}

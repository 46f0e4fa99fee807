import { type OperationError, notAppliedError } from "../api/error.ts";
import { contentionMetadata } from "../operations/errors.ts";

/** Returns the error of a list whose snapshot is gone. */
export function snapshotLostError(why = "its node has restarted, or has dropped it for lack of space"): OperationError {
  return notAppliedError("RANGE_CHANGED", `the snapshot of this list is lost: ${why}; start the list again`);
}

/** Returns the error of a list that has timed out beside a voter that cannot pause its writes. */
export function olderVoterError(node: string): OperationError {
  const why = `timed out waiting for a snapshot of a busy range, because ${node} runs an older release that does not pause its writes`;
  return notAppliedError("NO_QUORUM", `${why}; upgrade it, or list without a snapshot`, contentionMetadata);
}

export function tooManyListsError(): OperationError {
  return notAppliedError("OVERLOADED", "too many lists are open on this node; try again");
}

import { type OperationError, notAppliedError } from "../api/error.ts";

/** Returns the error of a list whose snapshot is gone. */
export function snapshotLostError(why = "its node has restarted, or has dropped it for lack of space"): OperationError {
  return notAppliedError("RANGE_CHANGED", `the snapshot of this list is lost: ${why}; start the list again`);
}

export function tooManyListsError(): OperationError {
  return notAppliedError("OVERLOADED", "too many lists are open on this node; try again");
}

import type { General } from "../world/index.ts";
import { labels } from "./labels.ts";

/** The reason why each button of a client process (general) is disabled; undefined if it is enabled. */
export interface DisabledReasons {
  readonly start: string | undefined;
  /** The reason for the "Step", "Step over" and "To next message" buttons. */
  readonly step: string | undefined;
  readonly run: string | undefined;
  readonly giveUp: string | undefined;
}

/** Returns the reasons why the actions of a client process are currently unavailable. */
export function disabledReasonsOf(general: General | undefined): DisabledReasons {
  const { reasons } = labels;
  switch (general?.phase) {
    case undefined:
    case "idle":
      return { start: undefined, step: reasons.notStarted, run: undefined, giveUp: reasons.waitsForNothing };
    case "ready":
      return { start: reasons.isRunning, step: undefined, run: undefined, giveUp: reasons.waitsForNothing };
    case "waiting":
      return { start: reasons.isRunning, step: reasons.waits, run: undefined, giveUp: undefined };
    case "ended":
    case "failed":
      return { start: undefined, step: reasons.ended, run: reasons.ended, giveUp: reasons.waitsForNothing };
    case "crashed":
      return { start: reasons.crashed, step: reasons.crashed, run: reasons.crashed, giveUp: reasons.crashed };
  }
}

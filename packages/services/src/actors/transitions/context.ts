import type { TaskErrors } from "../../store/base/task-errors.ts";
import type { Tracing } from "../../store/base/tracing.ts";
import type { WorkCounters } from "./work-counters.ts";
import type { KvContext } from "../../store/kv/kv.ts";
import type { AuthContext } from "../../store/auth/context.ts";
import type { Machines } from "./hosted-machine.ts";
import type { MachineCode } from "./machine-code.ts";
import type { CrashLog } from "./crash-log.ts";
import type { FailureLog } from "./failure-log.ts";

/** The dependencies of everything that runs transitions. */
export interface MachineContext extends KvContext, AuthContext {
  readonly machines: Machines;
  /** Replaces `machines` in a reload. */
  readonly code: MachineCode;
  /** Set if no other node can have different machine code, so that nothing waits for a rollout. */
  readonly isSoleCode?: boolean | undefined;
  readonly recordsHistory?: boolean | undefined;
  /** See `TransitionHost`. */
  readonly mayOverfill?: boolean | undefined;
  readonly tracing?: Tracing | undefined;
  readonly taskErrors: TaskErrors;
  readonly failureLog: FailureLog;
  readonly crashLog: CrashLog;
  readonly workCounters: WorkCounters;
  /** The instances whose due alarms could not fire at the last attempt. */
  readonly alarms: { isWaiting(register: string): boolean; setWaiting(register: string, isWaiting: boolean): void };
  /** The failures in the local store. */
  readonly failureIndex: {
    readonly hasOwned: boolean;
    failedAlarms(instance: string, entriesMax: number): Promise<readonly string[]>;
    ownedBy(instance: string): AsyncIterable<string>;
  };
}

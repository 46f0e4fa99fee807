import type { Clock, Replica, ReplicaOptions } from "@quorate/replica";

/** A service that runs in a process on top of its replica. */
export interface Guest
  extends Partial<Pick<ReplicaOptions, "clock" | "attention" | "commands" | "onRelay" | "changeAssessor" | "limits">> {
  readonly opened: (replica: Replica) => void;
}

/**
 * Creates the service that each new process of a node runs. `clock` is the clock that the process would use by default.
 */
export type GuestOf = (node: string, clock: Clock) => Guest;

import type { Clock, Replica, ReplicaOptions } from "@quorate/replica";

/** A service that runs in a process on top of its replica. */
export interface Guest extends Partial<Pick<ReplicaOptions, "clock" | "attention" | "commands">> {
  readonly opened: (replica: Replica) => void;
}

/** The guest of each new process of a node, with the clock that it has otherwise. */
export type GuestOf = (node: string, clock: Clock) => Guest;

import type { ClientProcess } from "../context.ts";

/** A workload that leaves work behind, which the cluster must finish once the faults have stopped. */
export interface Workload {
  /** The liveness invariant that is violated if `findUnfinishedWork` keeps finding work. */
  readonly invariant: string;
  /** Runs during the faults. The client faults apply to `processes`. */
  run(processes: readonly ClientProcess[]): Promise<void>;
  /** Checks the stored state. Describes the work that is left, or returns undefined if there is none. */
  findUnfinishedWork(auditor: ClientProcess): Promise<string | undefined>;
  /** Ends whatever `run` has left running. */
  stop(): Promise<void>;
}

import type { Change } from "@quorate/replica";
import type { CheckedText, MachineFacts, Step } from "./job.ts";
import type { Conviction, Ran, Ruling, Start } from "./transition-result.ts";

/** A machine that a node runs. */
export interface HostedMachine extends MachineFacts {
  /** Checks the name and the input of a transition, before anything is sent or stored. */
  check(id: string, transition: string, input: unknown): Promise<CheckedText | Conviction>;
  /** The transition as a change of the instance's register; the input is as the check answered it. */
  change(id: string, step: Step): Change<Ran>;
  /** Whether other nodes may be asked to make that change. */
  mayTravel(id: string, step: Step): boolean;
  /** The same for one that another node checked. Undefined where it had better be left to that node. */
  forwardedChange(id: string, step: Step): Change<Ran> | undefined;
  /** The state that an earlier version wrote, as one of this version. */
  migrated(id: string, start: Start): Promise<Ruling | undefined>;
}

/** The machines a node runs, by name. */
export type Machines = ReadonlyMap<string, HostedMachine>;

import type { TxnStep } from "@quorate/protos/codecs";
import type { Contents, Current, Transform } from "@quorate/replica";
import type { Caller } from "../auth/caller.ts";
import type { Operation, Plan } from "./plan.ts";

/** A step of a transaction that reads, changes or deletes an instance of a state machine. */
export type InstanceStep = Extract<TxnStep, { readonly machine: string }>;

/** Examines the registers that an attempt has read, before any step is evaluated. It throws to end the attempt. */
export type ContentsCheck = (contents: Contents) => void;

/** What a transaction needs in order to include instances of state machines. The actors implement it. */
export interface InstanceSteps {
  /** Validates a step, and returns its operation. Rejects with a ServiceError. */
  plan(caller: Caller, step: InstanceStep, isPreview: boolean, deadline: number): Promise<Operation>;
  /** Returns the register of an instance. Throws a ServiceError if the machine is unknown or the id is invalid. */
  registerOf(machine: string, id: string): string;
  /** Identifies the code of a machine, if this node has it. A coordinator must have the same code as the sender (R30). */
  fingerprintOf(machine: string): string | undefined;
  /** Returns the content of any register as clients see it. The register of a deleted instance can remain for a while. */
  visible(register: string, current: Current | undefined): Current | undefined;
  /** Runs a plan that may write. `attempt` is repeated if its check finds work that must be done first (R76). */
  runAttempts<Result>(
    caller: Caller,
    plan: Plan,
    deadline: number,
    attempt: (check: ContentsCheck) => Promise<Result>,
  ): Promise<Result>;
  /** Commits a transaction on instances. If it is too large, `commit` is repeated with less metadata (R40). */
  commit<Output>(
    transform: Transform<Output>,
    commit: (transform: Transform<Output>) => Promise<Output>,
  ): Promise<Output>;
}

/** Whether a step is on an instance rather than on a key. */
export function isInstanceStep(step: TxnStep | undefined): step is InstanceStep {
  return step?.kind === "execute" || step?.kind === "readState" || step?.kind === "deleteState";
}

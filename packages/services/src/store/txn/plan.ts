import type { Txn, TxnStep, TxnStepAnswer } from "@quorate/protos/codecs";
import type { Contents, Current, Transform } from "@quorate/replica";
import type { Caller } from "../auth/caller.ts";
import type { ServiceError } from "../base/error.ts";
import type { LeaseChanges } from "../leases/attach.ts";
import { leasePrefix } from "../leases/content.ts";

/** A fully validated transaction. */
export interface Plan {
  /**
   * Whether to withdraw the transaction after a conflict with another node, so that it can be forwarded. See
   * `Replica.transact`.
   */
  readonly shouldYield?: (() => boolean) | undefined;
  /** Whether the results of `success`, which must be puts of different keys, include their revisions. */
  readonly needsRevisions?: boolean | undefined;
  /** Whether the caller may write every compared register, so that a retry may delay all their writers. */
  readonly mayReserveReads?: boolean | undefined;
  /** When the first node received the request, on this node's clock. Default: when it starts to run. */
  readonly receivedAtMs?: number | undefined;
  /** The original request, if the plan corresponds to it exactly. Only then can another node run it. */
  readonly txn?: Txn<TxnStep>;
  readonly compare: readonly Comparison[];
  readonly success: readonly Operation[];
  readonly failure: readonly Operation[];
}

/** A comparison and the register that it reads. */
export interface Comparison {
  readonly register: string;
  readonly holds: (current: Current | undefined) => boolean;
}

export interface Operation {
  readonly register: string;
  readonly mayChange: boolean;
  readonly deletesInstance?: true;
  /** The lease that a put attaches its key to. The transaction must include its register. */
  readonly lease?: string | undefined;
  readonly evaluate: (current: Current | undefined, leases: LeaseChanges) => Evaluated | Promise<Evaluated>;
}

type Evaluated = StepOutcome | DeferredError;

/** The result of one operation. */
export interface StepOutcome {
  readonly answer: TxnStepAnswer;
  /** The new payload, which is undefined for a delete. Without `write` the register is unchanged. */
  readonly write?: { readonly payload: Uint8Array | undefined; readonly tag?: string | undefined };
}

/**
 * Creates the error of a rejected transaction. It is called only once the reads behind it are known to be consistent.
 */
export type DeferredError = () => ServiceError;

/** The registers of the keys and instances that a transaction names. */
export function registersOf({ compare, success, failure }: Plan): readonly string[] {
  return [...new Set([...compare, ...success, ...failure].map(({ register }) => register))];
}

/** The registers of the leases that a transaction attaches keys to. */
export function leaseRegistersOf({ success, failure }: Plan): readonly string[] {
  return [...new Set([...success, ...failure].flatMap(({ lease }) => (lease ? [leasePrefix + lease] : [])))];
}

/** The keys whose TTL or lease the puts of a branch keep, because the transaction compares or the branch reads them (R70). */
export function keysKeepingExpiry(
  compare: Txn<TxnStep>["compare"],
  branch: Txn<TxnStep>["success"],
): ReadonlySet<string> {
  const keys = new Set(compare.map(({ key }) => key));
  for (const step of branch) if (step?.kind === "get") keys.add(step.key);
  return keys;
}

/** The operations of both branches. */
export function operationsOf({ success, failure }: Plan): readonly Operation[] {
  return [...success, ...failure];
}

/** The revision and version of a register, as the result of an operation reports them. */
export function revisionAndVersionOf(current: Current | undefined): Pick<Current, "revision" | "version"> {
  return { revision: current?.revision ?? "", version: current?.version ?? 0 };
}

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

import type { Txn, TxnStep, TxnStepAnswer } from "@quorate/protos/codecs";
import type { Current } from "@quorate/replica";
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

/** Whether a step is a put that keeps its key's TTL or lease, because the transaction depends on that key (R70). */
export function keepsExpiry({ compare }: Txn<TxnStep>, step: TxnStep | undefined): boolean {
  return step?.kind === "put" && compare.some(({ key }) => key === step.key);
}

/** The operations of both branches. */
export function operationsOf({ success, failure }: Plan): readonly Operation[] {
  return [...success, ...failure];
}

/** The revision and version of a register, as the result of an operation reports them. */
export function revisionAndVersionOf(current: Current | undefined): {
  readonly revision: string;
  readonly version: number;
} {
  return { revision: current?.revision ?? "", version: current?.version ?? 0 };
}

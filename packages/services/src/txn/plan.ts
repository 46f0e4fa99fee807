import type { Txn, TxnComparison, TxnStep, TxnStepAnswer } from "@quorate/protos/codecs";
import { type Moment, decodeState } from "@quorate/machine";
import { getOrInsert } from "@quorate/primitives";
import type { Current } from "@quorate/replica";
import { unreachable } from "@quorate/synod";
import { momentOf } from "../actors/transitions/job.ts";
import { awaitDecision } from "../actors/transitions/preview.ts";
import { isDeletable } from "../actors/instances/delete-state.ts";
import { deletionWrite, parseTag, unlessStateless } from "../actors/transitions/tag.ts";
import { type ServiceError, invalidArgument } from "../base/error.ts";
import { checkText, validateAndCopyValue, registerOfKey } from "../kv/kv.ts";
import {
  type PreparedTransition,
  requireMachine,
  parseInput,
  prepareTransition,
  migratedPayload,
  registerOfInstance,
} from "../actors/instances/execute.ts";
import { toTransitionError } from "../actors/transitions/transition-error.ts";
import type { EffectContext } from "../actors/effects/context.ts";
import {
  type Expiry,
  type LeaseTarget,
  type LeaseChanges,
  pruneLease,
  resolveExpiry,
  leaseFullError,
} from "../leases/attach.ts";
import { leasePrefix } from "../leases/content.ts";
import type { RetryReservations } from "./reservations.ts";
import type { Router } from "./router.ts";

/** The dependencies of transactions. */
export interface TxnContext extends EffectContext {
  readonly router: Router;
  readonly reservations: RetryReservations;
}

/** The maximum number of comparisons, and of operations in each list. */
const partsMax = 128;

const retryIdBytesMax = 64;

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
  readonly lease?: LeaseTarget | undefined;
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

/** Validates a transaction, and frees space in the leases that it attaches keys to. Throws a ServiceError. */
export async function planTransaction(node: TxnContext, txn: Txn<TxnStep>, deadline: number): Promise<Plan> {
  const plan = await validateTransaction(node, txn, deadline);
  await Promise.all([plan.success, plan.failure].map((operations) => pruneLeases(node, operations, deadline)));
  return plan;
}

/** Validates everything that does not depend on stored values. Throws a ServiceError. */
export async function validateTransaction(node: TxnContext, txn: Txn<TxnStep>, deadline: number): Promise<Plan> {
  const lists = [["compare", txn.compare] as const, ["then", txn.success] as const, ["else", txn.failure] as const];
  for (const [name, parts] of lists) {
    if (parts.length <= partsMax) continue;
    const metadata = { limit: String(partsMax), actual: String(parts.length) };
    const hint =
      name === "compare" ? "; a transaction function needs one for each key and machine instance that it reads" : "";
    throw invalidArgument(
      name,
      `"${name}" must have at most ${partsMax} entries, got ${parts.length}${hint}`,
      metadata,
    );
  }
  if (txn.retry !== undefined) checkText("retry.id", txn.retry.id, retryIdBytesMax);
  const compare = txn.compare.map((comparison) => planComparison(node, comparison));
  const planOperations = (steps: Txn<TxnStep>["success"]): Promise<readonly Operation[]> =>
    Promise.all(steps.map((step) => planOperation(node, step, deadline, txn.preview)));
  const [success, failure] = await Promise.all([planOperations(txn.success), planOperations(txn.failure)]);
  return { txn, compare, success, failure, needsRevisions: isRetriedPut(txn) };
}

/** Whether a transaction takes the place of a compare-and-set, whose caller expects the new revision. */
function isRetriedPut({ retry, preview, success }: Txn<TxnStep>): boolean {
  const kind = success.length === 1 ? success[0]?.kind : undefined;
  return retry !== undefined && !preview && (kind === "put" || kind === "expiringPut");
}

/** The registers of the keys and instances that a transaction names. */
export function registersOf({ compare, success, failure }: Plan): readonly string[] {
  return [...new Set([...compare, ...success, ...failure].map(({ register }) => register))];
}

/** The registers of the leases that a transaction attaches keys to. */
export function leaseRegistersOf({ success, failure }: Plan): readonly string[] {
  return [...new Set([...success, ...failure].flatMap(({ lease }) => (lease ? [leasePrefix + lease.id] : [])))];
}

/** Frees space in each shared lease for the keys that these operations attach to it. */
async function pruneLeases(node: TxnContext, operations: readonly Operation[], deadline: number): Promise<void> {
  const wanted = new Map<string, string[]>();
  for (const { lease, register } of operations) {
    if (lease === undefined || lease.ttlMs !== undefined) continue;
    getOrInsert(wanted, lease.id, () => []).push(register);
  }
  await Promise.all([...wanted].map(([id, registers]) => pruneLease(node, id, registers, deadline)));
}

function planComparison(node: TxnContext, comparison: TxnComparison): Comparison {
  const { register, holds } = compareRegister(node, comparison);
  return { register, holds: comparison.key === "" ? (current) => holds(unlessStateless(current)) : holds };
}

function compareRegister(node: TxnContext, { key, machine, id, result, target }: TxnComparison): Comparison {
  if ((key === "") === (machine === "" && id === "")) {
    throw invalidArgument("compare", "a comparison must name either a key, or a state machine and an instance id");
  }
  const register = key === "" ? registerOfInstance(requireMachine(node, machine), id) : registerOfKey(key);
  if (result === undefined || target === undefined) {
    throw invalidArgument(
      "compare",
      "a comparison must set what to compare (such as the value or version) and an operator (`result`); one is missing or unknown to this release",
    );
  }
  const { kind } = target;
  if (kind === "revision" || kind === "absent") {
    if (result !== "EQUAL" && result !== "NOT_EQUAL") {
      throw invalidArgument("compare", `${kind} can only be compared with EQUAL or NOT_EQUAL, got ${result}`);
    }
    const matches = (current: Current | undefined): boolean =>
      kind === "absent" ? current === undefined : current?.revision === target.revision;
    return { register, holds: (current) => matches(current) === (result === "EQUAL") };
  }
  if (kind === "value" && key === "") {
    throw invalidArgument(
      "compare",
      "a state machine instance cannot be compared by value; compare its revision or version",
    );
  }
  const satisfiesOperator = operators[result];
  if (kind === "version")
    return { register, holds: (current) => satisfiesOperator((current?.version ?? 0) - target.version) };
  const value = validateAndCopyValue(node, target.value);
  return {
    register,
    holds: (current) => current !== undefined && satisfiesOperator(Buffer.compare(current.payload, value)),
  };
}

/** The comparison operators. Each takes the difference between the current value and the target. */
const operators = {
  EQUAL: (difference: number) => difference === 0,
  NOT_EQUAL: (difference: number) => difference !== 0,
  GREATER: (difference: number) => difference > 0,
  LESS: (difference: number) => difference < 0,
};

async function planOperation(
  node: TxnContext,
  step: TxnStep | undefined,
  deadline: number,
  isPreview: boolean,
): Promise<Operation> {
  switch (step?.kind) {
    case undefined:
      throw invalidArgument(
        "operation",
        "the transaction has an operation that is empty or that this node does not support",
      );
    case "get":
      return { register: registerOfKey(step.key), mayChange: false, evaluate: evaluateGet };
    case "put":
      return planPut(node, step.key, step.value, undefined);
    case "expiringPut":
      if (step.expiry === undefined) throw invalidArgument("expiry", "`expiring_put` must set `lease` or `ttl_ms`");
      return planPut(node, step.key, step.value, step.expiry);
    case "delete":
    case "deleteState": {
      if (step.ifRevision !== undefined) {
        throw invalidArgument(
          "ifRevision",
          "a delete in a transaction cannot have `if_revision`; add a comparison of the revision instead",
        );
      }
      if (step.kind === "deleteState")
        return planStateDeletion(registerOfInstance(requireMachine(node, step.machine), step.id));
      return {
        register: registerOfKey(step.key),
        mayChange: true,
        evaluate: (current) => ({
          answer: { kind: "delete", deleted: current === undefined ? 0 : 1 },
          write: { payload: undefined },
        }),
      };
    }
    case "readState": {
      const machine = requireMachine(node, step.machine);
      return {
        register: registerOfInstance(machine, step.id),
        mayChange: false,
        evaluate: async (stored) => {
          const current = unlessStateless(stored);
          const { revision, version } = revisionAndVersionOf(current);
          const payload = await migratedPayload(node, machine, step.id, current);
          const stateJson = JSON.stringify(decodeState(machine, payload));
          return { answer: { kind: "readState", stateJson, revision, version } };
        },
      };
    }
    case "execute": {
      const { machine, id, transition, inputJson } = step;
      const input = parseInput(node, inputJson);
      const moment = step.moment === undefined ? undefined : parseMoment(step.moment);
      const prepared = await prepareTransition(node, { machine, id, transition, input, moment }, deadline);
      return planTransition(node, prepared, isPreview);
    }
    default:
      return unreachable(step);
  }
}

function planStateDeletion(register: string): Operation {
  return {
    register,
    mayChange: true,
    deletesInstance: true,
    evaluate: (current) => {
      if (!isDeletable(current)) return { answer: { kind: "deleteState", deleted: 0 } };
      const { payload, tag } = deletionWrite(parseTag(current.tag));
      return { answer: { kind: "deleteState", deleted: 1 }, write: { payload, tag } };
    },
  };
}

function planPut(node: TxnContext, key: string, value: Uint8Array, expiry: Expiry | undefined): Operation {
  const [register, payload] = [registerOfKey(key), validateAndCopyValue(node, value)];
  const { lease, tag } = expiry === undefined ? {} : resolveExpiry(node, key, expiry);
  return {
    register,
    mayChange: true,
    lease,
    evaluate: (current, leases) => {
      const rejection = lease && leases.attach(node, lease, register);
      if (lease !== undefined && rejection !== undefined)
        return () => (rejection === "full" ? leaseFullError(node, lease.id) : rejection);
      const answer = { kind: "put", revision: "", version: 0, created: current === undefined } as const;
      return { answer, write: { payload, tag } };
    },
  };
}

/** Encodes the time and random seed of a previewed transition, so that the commit can replay them. */
function formatMoment({ now, seed }: Moment): string {
  return `${now}.${seed}`;
}

function parseMoment(text: string): Moment {
  const [, now, seed] = /^(\d{1,15})\.(\d{1,10})$/.exec(text) ?? [];
  if (now === undefined)
    throw invalidArgument(
      "moment",
      "`moment` (the transition's timestamp and random seed) must be copied unchanged from the response to a preview (dry run)",
    );
  return { now: Number(now), seed: Number(seed) };
}

function planTransition(
  node: TxnContext,
  { machine, register, place, step }: PreparedTransition,
  isPreview: boolean,
): Operation {
  const change = machine.change(place.id, step, node);
  const moment = isPreview ? momentOf(step, place.id) : undefined;
  const momentField = moment === undefined ? {} : { moment: formatMoment(moment) };
  return {
    register,
    mayChange: true,
    evaluate: async (current) => {
      const decision = await awaitDecision(change, current);
      const { output } = decision;
      if (output.kind === "rejected") return () => toTransitionError(node, place, output);
      const answer = {
        kind: "execute",
        outputJson: output.output,
        ...revisionAndVersionOf(output.isAbsent === true ? undefined : current),
        ...momentField,
      } as const;
      if (decision.kind === "keep") return { answer };
      return { answer, write: decision.kind === "write" ? decision : { payload: undefined } };
    },
  };
}

function evaluateGet(current: Current | undefined): StepOutcome {
  return { answer: { kind: "get", value: current?.payload, ...revisionAndVersionOf(current) } };
}

function revisionAndVersionOf(current: Current | undefined): { readonly revision: string; readonly version: number } {
  return { revision: current?.revision ?? "", version: current?.version ?? 0 };
}

import type { Txn, TxnComparison, TxnStep } from "@quorate/protos/codecs";
import type { Current } from "@quorate/replica";
import { unreachable } from "@quorate/synod";
import { clusterSupports } from "../base/context.ts";
import { invalidArgument } from "../base/error.ts";
import type { Tracing } from "../base/tracing.ts";
import { checkText, registerOfKey, validateAndCopyValue } from "../kv/kv.ts";
import { keptTagOf } from "../kv/ttl.ts";
import { type Expiry, leaseFullError, pruneLease, resolveExpiry } from "../leases/attach.ts";
import type { LeaseContext } from "../leases/permissions.ts";
import {
  type Comparison,
  type InstanceStep,
  type InstanceSteps,
  type Operation,
  type Plan,
  type StepOutcome,
  isInstanceStep,
  keysKeepingExpiry,
  revisionAndVersionOf,
} from "./plan.ts";
import type { RetryPriorities } from "./priorities.ts";
import type { Router } from "./router.ts";

/** The dependencies of transactions. */
export interface TxnContext extends LeaseContext {
  readonly router: Router;
  readonly priorities: RetryPriorities;
  readonly instanceSteps: InstanceSteps;
  readonly tracing?: Tracing | undefined;
}

/** The maximum number of comparisons, and of operations in each list. */
const partsMax = 128;

const retryIdBytesMax = 64;

/** Validates a transaction, and frees space in the leases that it attaches keys to. Throws a ServiceError. */
export async function planTransaction(node: TxnContext, txn: Txn<TxnStep>, deadline: number): Promise<Plan> {
  const plan = await validateTransaction(node, txn, deadline);
  const prunings = [plan.success, plan.failure].flatMap((operations) => pruneLeases(node, operations, deadline));
  if (prunings.length > 0) await Promise.all(prunings);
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
  const planOperations = async (steps: Txn<TxnStep>["success"]): Promise<readonly Operation[]> => {
    const kept = keysKeepingExpiry(txn.compare, steps);
    // The keys come first, because an invalid one would leave the promises of earlier steps unhandled.
    const ofKeys = steps.map((step) => (isInstanceStep(step) ? undefined : planKeyStep(node, step, kept)));
    if (ofKeys.every((operation) => operation !== undefined)) return ofKeys;
    const planInstance = (step: InstanceStep) => node.instanceSteps.plan(node.caller, step, txn.preview, deadline);
    return await Promise.all(steps.map(async (step, at) => ofKeys[at] ?? (await planInstance(step as InstanceStep))));
  };
  const [success, failure] = await Promise.all([planOperations(txn.success), planOperations(txn.failure)]);
  return { txn, compare, success, failure, needsRevisions: isRetriedPut(txn) };
}

/** Whether a transaction takes the place of a compare-and-set, whose caller expects the new revision. */
function isRetriedPut({ retry, preview, success }: Txn<TxnStep>): boolean {
  const kind = success.length === 1 ? success[0]?.kind : undefined;
  return retry !== undefined && !preview && (kind === "put" || kind === "expiringPut");
}

/** Frees space in each shared lease for the keys that these operations attach to it. */
function pruneLeases(node: TxnContext, operations: readonly Operation[], deadline: number): Promise<void>[] {
  const wanted = new Map<string, string[]>();
  for (const { lease, register } of operations)
    if (lease !== undefined) wanted.getOrInsertComputed(lease, () => []).push(register);
  return Array.from(wanted, ([id, registers]) => pruneLease(node, id, registers, deadline));
}

function planComparison(node: TxnContext, comparison: TxnComparison): Comparison {
  const { register, holds } = compareRegister(node, comparison);
  if (comparison.key !== "") return { register, holds };
  return { register, holds: (current) => holds(node.instanceSteps.visible(register, current)) };
}

function compareRegister(node: TxnContext, { key, machine, id, result, target }: TxnComparison): Comparison {
  if ((key === "") === (machine === "" && id === "")) {
    throw invalidArgument("compare", "a comparison must name either a key, or a state machine and an instance id");
  }
  const register = key === "" ? node.instanceSteps.registerOf(machine, id) : registerOfKey(key);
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

function planKeyStep(
  node: TxnContext,
  step: Exclude<TxnStep, InstanceStep> | undefined,
  kept: ReadonlySet<string>,
): Operation {
  switch (step?.kind) {
    case undefined:
      throw invalidArgument(
        "operation",
        "the transaction has an operation that is empty or that this node does not support",
      );
    case "get":
      return { register: registerOfKey(step.key), mayChange: false, evaluate: evaluateGet };
    case "put": {
      const put = planPut(node, step.key, step.value, undefined);
      return kept.has(step.key) ? keepingExpiry(node, put) : put;
    }
    case "expiringPut":
      if (step.expiry === undefined) throw invalidArgument("expiry", "`expiring_put` must set `lease` or `ttl_ms`");
      return planPut(node, step.key, step.value, step.expiry.kind === "noExpiry" ? undefined : step.expiry);
    case "delete":
      checkUnconditional(step);
      return { register: registerOfKey(step.key), mayChange: true, evaluate: evaluateDelete };
    default:
      return unreachable(step);
  }
}

/** Throws INVALID_ARGUMENT if a delete in a transaction has a condition of its own. */
export function checkUnconditional({ ifRevision }: { readonly ifRevision: string | undefined }): void {
  if (ifRevision === undefined) return;
  throw invalidArgument(
    "ifRevision",
    "a delete in a transaction cannot have `if_revision`; add a comparison of the revision instead",
  );
}

function planPut(node: TxnContext, key: string, value: Uint8Array, expiry: Expiry | undefined): Operation {
  const [register, payload] = [registerOfKey(key), validateAndCopyValue(node, value)];
  const { lease, tag } = expiry === undefined ? {} : resolveExpiry(expiry);
  return {
    register,
    mayChange: true,
    lease,
    evaluate: (current, leases) => {
      const rejection = lease === undefined ? undefined : leases.attach(node, lease, register);
      if (lease !== undefined && rejection !== undefined)
        return () => (rejection === "full" ? leaseFullError(node, lease) : rejection);
      const answer = { kind: "put", revision: "", version: 0, created: current === undefined } as const;
      return { answer, write: { payload, tag } };
    },
  };
}

/** The same put, except that the key keeps its TTL or lease. A lease lists the key already, so it is not written. */
export function keepingExpiry(node: TxnContext, put: Operation): Operation {
  const mayNameRenewal = clusterSupports(node, "expiryTimes");
  return {
    ...put,
    async evaluate(current, leases) {
      const outcome = await put.evaluate(current, leases);
      if (typeof outcome === "function" || outcome.write === undefined) return outcome;
      return { ...outcome, write: { ...outcome.write, tag: keptTagOf(current, mayNameRenewal) } };
    },
  };
}

function evaluateGet(current: Current | undefined): StepOutcome {
  return { answer: { kind: "get", value: current?.payload, ...revisionAndVersionOf(current) } };
}

function evaluateDelete(current: Current | undefined): StepOutcome {
  return { answer: { kind: "delete", deleted: current === undefined ? 0 : 1 }, write: { payload: undefined } };
}

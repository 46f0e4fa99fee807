import type { Txn, TxnComparison, TxnStep, TxnStepAnswer } from "@quorate/protos/codecs";
import { type Moment, decodeState } from "@quorate/machine";
import { type Current, type Decision, PendingDecision } from "@quorate/replica";
import { unreachable } from "@quorate/synod";
import { momentOf } from "../transitions/job.ts";
import { deleted, parseTag, withState } from "../transitions/tag.ts";
import type { Ran } from "../transitions/transition-result.ts";
import { type ServiceError, invalid } from "../base/error.ts";
import { checkText, checkedValue, registerOfKey } from "../kv/kv.ts";
import {
  type Prepared,
  machineNamed,
  parseInput,
  prepare,
  presentPayload,
  registerOf,
  rejected,
} from "../machines/execute.ts";
import type { MachineContext } from "../transitions/context.ts";
import type { LeaseContext } from "../leases/permissions.ts";
import {
  type Expiry,
  type LeaseTarget,
  type LeaseChanges,
  pruneLease,
  storedExpiry,
  leaseFull,
} from "../leases/attach.ts";
import type { Reservations } from "./reservations.ts";
import type { Router } from "./router.ts";

/** The dependencies of transactions. */
export interface TxnContext extends MachineContext, LeaseContext {
  readonly router: Router;
  readonly reservations: Reservations;
}

/** The maximum number of comparisons, and of operations in each list. */
const partsMax = 128;

const retryIdBytesMax = 64;

/** A fully validated transaction. */
export interface Plan {
  /** See `Replica.transact`. */
  readonly shouldYield?: () => boolean;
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
  /** The lease that a put attaches its key to. The transaction must include its register. */
  readonly lease?: LeaseTarget | undefined;
  readonly make: (current: Current | undefined, leases: LeaseChanges) => Made | Refusal | Promise<Made | Refusal>;
}

/** The result of one operation. */
export interface Made {
  readonly answer: TxnStepAnswer;
  /** The new payload, which is undefined for a delete. Without `write` the register is unchanged. */
  readonly write?: { readonly payload: Uint8Array | undefined; readonly tag?: string | undefined };
}

/**
 * Creates the error of a rejected transaction. It is called only once the reads behind it are known to be consistent.
 */
export type Refusal = () => ServiceError;

/** Validates everything that does not depend on stored values. Throws a ServiceError. */
export async function planOf(node: TxnContext, txn: Txn<TxnStep>, deadline: number): Promise<Plan> {
  const lists = [["compare", txn.compare] as const, ["then", txn.success] as const, ["else", txn.failure] as const];
  for (const [name, parts] of lists) {
    if (parts.length <= partsMax) continue;
    const facts = { limit: String(partsMax), actual: String(parts.length) };
    const hint =
      name === "compare" ? "; a transaction function needs one for each key and machine instance that it reads" : "";
    throw invalid(name, `"${name}" must have at most ${partsMax} entries, got ${parts.length}${hint}`, facts);
  }
  if (txn.retry !== undefined) checkText("retry.id", txn.retry.id, retryIdBytesMax);
  const compare = txn.compare.map((comparison) => comparisonOf(node, comparison));
  const checked = (steps: Txn<TxnStep>["success"]): Promise<readonly Operation[]> =>
    Promise.all(steps.map((step) => operationOf(node, step, deadline, txn.preview)));
  const [success, failure] = await Promise.all([checked(txn.success), checked(txn.failure)]);
  await Promise.all([success, failure].map((operations) => pruneLeases(node, operations, deadline)));
  return { txn, compare, success, failure };
}

/** The registers of the keys and instances that a transaction names. */
export function registersOf({ compare, success, failure }: Plan): readonly string[] {
  return [...new Set([...compare, ...success, ...failure].map(({ register }) => register))];
}

/** Frees space in each shared lease for the keys that these operations attach to it. */
async function pruneLeases(node: TxnContext, operations: readonly Operation[], deadline: number): Promise<void> {
  const puts = operations.flatMap(({ lease, register }) =>
    lease === undefined || lease.ttlMs !== undefined ? [] : [{ id: lease.id, register }],
  );
  await Promise.all(
    [...Map.groupBy(puts, ({ id }) => id)].map(([id, ofLease]) =>
      pruneLease(
        node,
        id,
        ofLease.map(({ register }) => register),
        deadline,
      ),
    ),
  );
}

function comparisonOf(node: TxnContext, comparison: TxnComparison): Comparison {
  const { register, holds } = registerComparison(node, comparison);
  return { register, holds: comparison.key === "" ? (current) => holds(withState(current)) : holds };
}

function registerComparison(node: TxnContext, { key, machine, id, result, target }: TxnComparison): Comparison {
  if ((key === "") === (machine === "" && id === "")) {
    throw invalid("compare", "a comparison must name either a key, or a state machine and an instance id");
  }
  const register = key === "" ? registerOf(machineNamed(node, machine), id) : registerOfKey(key);
  if (result === undefined || target === undefined) {
    throw invalid(
      "compare",
      "a comparison must set what to compare (such as the value or version) and an operator (`result`); one is missing or unknown to this release",
    );
  }
  const { kind } = target;
  if (kind === "revision" || kind === "absent") {
    if (result !== "EQUAL" && result !== "NOT_EQUAL") {
      throw invalid("compare", `${kind} can only be compared with EQUAL or NOT_EQUAL, got ${result}`);
    }
    const isSo = (current: Current | undefined): boolean =>
      kind === "absent" ? current === undefined : current?.revision === target.revision;
    return { register, holds: (current) => isSo(current) === (result === "EQUAL") };
  }
  if (kind === "value" && key === "") {
    throw invalid("compare", "a state machine instance cannot be compared by value; compare its revision or version");
  }
  const stands = relations[result];
  if (kind === "version") return { register, holds: (current) => stands((current?.version ?? 0) - target.version) };
  const value = checkedValue(node, target.value);
  return {
    register,
    holds: (current) => current !== undefined && stands(Buffer.compare(current.payload, value)),
  };
}

/** The comparison operators. Each takes the difference between the current value and the target. */
const relations = {
  EQUAL: (difference: number) => difference === 0,
  NOT_EQUAL: (difference: number) => difference !== 0,
  GREATER: (difference: number) => difference > 0,
  LESS: (difference: number) => difference < 0,
};

async function operationOf(
  node: TxnContext,
  step: TxnStep | undefined,
  deadline: number,
  isPreview: boolean,
): Promise<Operation> {
  switch (step?.kind) {
    case undefined:
      throw invalid("operation", "the transaction has an operation that is empty or that this node does not support");
    case "get":
      return { register: registerOfKey(step.key), mayChange: false, make: (current) => ({ answer: got(current) }) };
    case "put":
      return putOf(node, step.key, step.value, undefined);
    case "expiringPut":
      if (step.expiry === undefined) throw invalid("expiry", "`expiring_put` must set `lease` or `ttl_ms`");
      return putOf(node, step.key, step.value, step.expiry);
    case "delete":
    case "deleteState": {
      if (step.ifRevision !== undefined) {
        throw invalid(
          "ifRevision",
          "a delete in a transaction cannot have `if_revision`; add a comparison of the revision instead",
        );
      }
      if (step.kind === "deleteState") return stateDeletion(registerOf(machineNamed(node, step.machine), step.id));
      return {
        register: registerOfKey(step.key),
        mayChange: true,
        make: (current) => ({
          answer: { kind: "delete", deleted: current === undefined ? 0 : 1 },
          write: { payload: undefined },
        }),
      };
    }
    case "readState": {
      const machine = machineNamed(node, step.machine);
      return {
        register: registerOf(machine, step.id),
        mayChange: false,
        make: async (stored) => {
          const current = withState(stored);
          const { revision, version } = placeOf(current);
          const payload = await presentPayload(node, machine, step.id, current);
          const stateJson = JSON.stringify(decodeState(machine, payload));
          return { answer: { kind: "readState", stateJson, revision, version } };
        },
      };
    }
    case "execute": {
      const { machine, id, transition, inputJson } = step;
      const input = parseInput(node, inputJson);
      const moment = step.moment === undefined ? undefined : momentIn(step.moment);
      return transitionOf(node, await prepare(node, { machine, id, transition, input, moment }, deadline), isPreview);
    }
    default:
      return unreachable(step);
  }
}

function stateDeletion(register: string): Operation {
  return {
    register,
    mayChange: true,
    make: (stored) => {
      const current = withState(stored);
      if (current === undefined) return { answer: { kind: "deleteState", deleted: 0 } };
      const { payload, tag } = deleted(parseTag(current.tag));
      return { answer: { kind: "deleteState", deleted: 1 }, write: { payload, tag } };
    },
  };
}

function putOf(node: TxnContext, key: string, value: Uint8Array, expiry: Expiry | undefined): Operation {
  const [register, payload] = [registerOfKey(key), checkedValue(node, value)];
  const { lease, tag } = expiry === undefined ? {} : storedExpiry(node, key, expiry);
  return {
    register,
    mayChange: true,
    lease,
    make: (current, leases) => {
      const refusal = lease && leases.attach(node, lease, register);
      if (lease !== undefined && refusal !== undefined)
        return () => (refusal === "full" ? leaseFull(node, lease.id) : refusal);
      const answer = { kind: "put", revision: "", version: 0, created: current === undefined } as const;
      return { answer, write: { payload, tag } };
    },
  };
}

/** Encodes the time and random seed of a previewed transition, so that the commit can replay them. */
function textOf({ now, seed }: Moment): string {
  return `${now}.${seed}`;
}

function momentIn(text: string): Moment {
  const [, now, seed] = /^(\d{1,15})\.(\d{1,10})$/.exec(text) ?? [];
  if (now === undefined)
    throw invalid(
      "moment",
      "`moment` (the transition's timestamp and random seed) must be copied unchanged from the response to a preview (dry run)",
    );
  return { now: Number(now), seed: Number(seed) };
}

function transitionOf(node: TxnContext, { machine, register, place, step }: Prepared, isPreview: boolean): Operation {
  const change = machine.change(place.id, step, node);
  const moment = isPreview ? momentOf(step, place.id) : undefined;
  const seen = moment === undefined ? {} : { moment: textOf(moment) };
  return {
    register,
    mayChange: true,
    make: async (current) => {
      const decision = await decided(change, current);
      const { output } = decision;
      if (output.kind === "rejected") return () => rejected(node, place, output);
      const answer = {
        kind: "execute",
        outputJson: output.output,
        ...placeOf(output.isAbsent === true ? undefined : current),
        ...seen,
      } as const;
      if (decision.kind === "delete") return { answer, write: { payload: undefined } };
      return decision.kind === "write"
        ? { answer, write: { payload: decision.payload, tag: decision.tag } }
        : { answer };
    },
  };
}

/** Waits until the change has a decision. */
async function decided(
  change: (current: Current | undefined) => Decision<Ran>,
  current: Current | undefined,
): Promise<Decision<Ran>> {
  for (;;) {
    const decision = change(current);
    if (!(decision instanceof PendingDecision)) return decision;
    await decision.ready;
  }
}

function got(current: Current | undefined): TxnStepAnswer {
  return { kind: "get", value: current?.payload, ...placeOf(current) };
}

function placeOf(current: Current | undefined): { readonly revision: string; readonly version: number } {
  return { revision: current?.revision ?? "", version: current?.version ?? 0 };
}

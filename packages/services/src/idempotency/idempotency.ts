import { levelOf } from "@quorate/membership";
import { txnRequestOf } from "@quorate/protos/calls";
import { type Txn, type TxnStep, type TxnStepAnswer, services } from "@quorate/protos/contract";
import { ServiceError } from "../base/error.ts";
import { type Condition, checkText, shown, nameOfKey, conditionFailed } from "../kv/kv.ts";
import { type Operation, type Plan, planOf, type TxnContext } from "../txn/plan.ts";
import { type Answer, type Recorder, answerOf, runPlan } from "../txn/txn.ts";
import { isFinal, recorderOf } from "./record.ts";
import type { Expiry } from "../leases/attach.ts";
import type { ExpiringPut } from "../leases/put.ts";

const keyBytesMax = 255;

/** Members and the programs that embed them share one scope of keys. No user has this id. */
const nodeScope = "~node";

type AnswerTo<Kind> = Extract<TxnStepAnswer, { readonly kind: Kind }>;

/**
 * Runs a transaction at most once for its idempotency key, on whichever nodes its retries arrive: the result is recorded
 * atomically with the writes (R23). `node` must be the caller's view, because keys are scoped to the user.
 */
export async function transactOnce(
  node: TxnContext,
  idempotencyKey: string,
  txn: Txn<TxnStep>,
  deadline: number,
): Promise<Answer> {
  if (txn.preview) {
    throw new ServiceError("INVALID_ARGUMENT", "a preview cannot have an idempotency key", { field: "preview" });
  }
  const recorder = recorderFor(node, idempotencyKey, contentOf(txn));
  return await runOnce(node, recorder, planOf(node, txn, deadline), deadline);
}

/** A precondition, and the text that identifies it in a retry. */
export interface Precondition extends Condition {
  readonly text: string;
}

/** The options of a single write that runs as a transaction. */
export interface StepOptions {
  readonly idempotencyKey?: string | undefined;
  readonly precondition?: Precondition | undefined;
  /** Only for a put. */
  readonly expiry?: Expiry | undefined;
}

/** Runs one write as a transaction. With an idempotency key, a precondition that failed once fails for every retry. */
export async function runStep<Kind extends TxnStepAnswer["kind"]>(
  node: TxnContext,
  step: TxnStep & { readonly kind: Kind },
  { idempotencyKey, precondition, expiry }: StepOptions,
  deadline: number,
): Promise<AnswerTo<Kind>> {
  const plain: TxnStep = step;
  const expiring =
    expiry !== undefined && plain.kind === "put" ? { ...plain, kind: "expiringPut" as const, expiry } : plain;
  const modifier =
    expiry === undefined ? precondition?.text : ["lease" in expiry ? expiry.lease : expiry.ttlMs, precondition?.text];
  const recorder =
    idempotencyKey === undefined ? undefined : recorderFor(node, idempotencyKey, contentOf(txnOf(step), modifier));
  const planning = planOf(node, { ...txnOf(step), success: [expiring] }, deadline).then((plan) =>
    precondition ? conditional(plan, precondition) : plan,
  );
  const { succeeded, results } = await (recorder === undefined
    ? runPlan(node, await planning, undefined, deadline)
    : runOnce(node, recorder, planning, deadline));
  if (succeeded || precondition === undefined) return results[0] as AnswerTo<Kind>;
  const name = "key" in plain ? nameOfKey(plain.key) : `${plain.machine} ${shown(plain.id)}`;
  throw conditionFailed(name, precondition, (results[0] as AnswerTo<"get">).revision || undefined);
}

/** Runs one operation at most once for its idempotency key. */
export function stepOnce<Kind extends TxnStepAnswer["kind"]>(
  node: TxnContext,
  idempotencyKey: string,
  step: TxnStep & { readonly kind: Kind },
  deadline: number,
): Promise<AnswerTo<Kind>> {
  return runStep<Kind>(node, step, { idempotencyKey }, deadline);
}

/** Like {@link stepOnce}, if the precondition holds. */
export function stepOnceIf<Kind extends TxnStepAnswer["kind"]>(
  node: TxnContext,
  idempotencyKey: string,
  step: TxnStep & { readonly kind: Kind },
  precondition: Precondition | undefined,
  deadline: number,
): Promise<AnswerTo<Kind>> {
  return runStep<Kind>(node, step, { idempotencyKey, precondition }, deadline);
}

/** Writes a key with a TTL or a lease at most once. */
export function putWithLeaseOnce(
  node: TxnContext,
  idempotencyKey: string,
  { key, value, life }: ExpiringPut,
  deadline: number,
): Promise<AnswerTo<"put">> {
  return runStep(node, { kind: "put", key, value }, { idempotencyKey, expiry: life }, deadline);
}

/** A failed comparison, unlike a rejection, can be recorded at every format level. Its result is the revision it found. */
function conditional({ success }: Plan, condition: Condition): Plan {
  const [{ register }] = success as readonly [Operation];
  const revisionOnly: Operation = {
    register,
    mayChange: false,
    make: (current) => ({ answer: { kind: "get", value: undefined, revision: current?.revision ?? "", version: 0 } }),
  };
  return {
    compare: [{ register, holds: (current) => condition.holds(current?.revision) }],
    success,
    failure: [revisionOnly],
  };
}

function runOnce(node: TxnContext, recorder: Recorder, planning: Promise<Plan>, deadline: number): Promise<Answer> {
  return planning.then(
    (plan) => runPlan(node, plan, recorder, deadline),
    (error: unknown) => rejectOnce(node, recorder, error, deadline),
  );
}

/**
 * Validation depends on the node's limits and machines, so another node may accept a request that this one rejects.
 * Such a rejection therefore goes through the recorder too.
 */
async function rejectOnce(node: TxnContext, recorder: Recorder, error: unknown, deadline: number): Promise<Answer> {
  if (!isFinal(error)) throw error;
  const rejecting = recorder.around(() => Promise.reject(error));
  return answerOf(await node.replica().transact(recorder.registers, rejecting, deadline));
}

function recorderFor(node: TxnContext, idempotencyKey: string, content: Uint8Array): Recorder {
  checkText("idempotency_key", idempotencyKey, keyBytesMax);
  const { configuration } = node.replica().status();
  const { caller, access } = node;
  const user = access.userIndex.users.isEnabled && !caller.isSilent ? (caller.actor ?? nodeScope) : undefined;
  return recorderOf({ idempotencyKey, content, user, level: configuration === undefined ? 1 : levelOf(configuration) });
}

function txnOf(step: TxnStep): Txn<TxnStep> {
  return { kind: "txn", compare: [], success: [step], failure: [], preview: false };
}

/** Without a `modifier` these are the bytes whose digest release 0.2.0 records. */
function contentOf(txn: Txn<TxnStep>, modifier?: unknown): Buffer {
  const bytes = services.KV.Txn.requestSerialize(txnRequestOf(txn));
  return modifier === undefined ? bytes : Buffer.concat([Buffer.from(JSON.stringify(modifier)), bytes]);
}

import { levelOf } from "@quorate/membership";
import { txnRequestOf } from "@quorate/protos/calls";
import { type Txn, type TxnStep, type TxnStepAnswer, services } from "@quorate/protos/contract";
import { ServiceError } from "../base/error.ts";
import { type Condition, checkText, registerOfKey } from "../kv/kv.ts";
import { type Operation, type Plan, planOf } from "../txn/plan.ts";
import { type Answer, type Recorder, answerOf, transactRecorded } from "../txn/txn.ts";
import { isFinal, recorderOf } from "./record.ts";
import { type LeasedPut, type Expiry, leasedPut } from "../leases/put.ts";
import type { MachineContext } from "../transitions/context.ts";
import type { LeaseContext } from "../leases/permissions.ts";

const keyBytesMax = 255;

/** Members and the programs that embed them share one scope of keys. No user has this id. */
const nodeScope = "~node";

type AnswerTo<Kind> = Extract<TxnStepAnswer, { readonly kind: Kind }>;

/**
 * Runs a transaction at most once for its idempotency key, on whichever nodes its retries arrive: the result is recorded
 * atomically with the writes (R23). `node` must be the caller's view, because keys are scoped to the user.
 */
export async function transactOnce(
  node: MachineContext & LeaseContext,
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

/** Runs one operation at most once for its idempotency key. */
export async function stepOnce<Kind extends TxnStepAnswer["kind"]>(
  node: MachineContext & LeaseContext,
  idempotencyKey: string,
  step: TxnStep & { readonly kind: Kind },
  deadline: number,
): Promise<AnswerTo<Kind>> {
  const { results } = await transactOnce(node, idempotencyKey, txnOf(step), deadline);
  return results[0] as AnswerTo<Kind>;
}

/** A precondition, and the text that identifies it in a retry. */
export interface Precondition extends Condition {
  readonly text: string;
}

/** Like {@link stepOnce}, if the precondition holds. A precondition that failed once fails for every retry. */
export async function stepOnceIf<Kind extends TxnStepAnswer["kind"]>(
  node: MachineContext & LeaseContext,
  idempotencyKey: string,
  step: TxnStep & { readonly kind: Kind },
  precondition: Precondition | undefined,
  deadline: number,
): Promise<AnswerTo<Kind>> {
  if (precondition === undefined) return await stepOnce<Kind>(node, idempotencyKey, step, deadline);
  const txn = txnOf(step);
  const recorder = recorderFor(node, idempotencyKey, contentOf(txn, precondition.text));
  const planning = planOf(node, txn, deadline).then((plan) => conditional(plan, precondition));
  const { succeeded, results } = await runOnce(node, recorder, planning, deadline);
  if (succeeded) return results[0] as AnswerTo<Kind>;
  const { revision } = results[0] as AnswerTo<"get">;
  const found = revision === "" ? "nothing was stored" : `the revision was ${revision}`;
  const facts = revision === "" ? {} : { currentRevision: revision };
  throw new ServiceError(precondition.refusal, `the precondition failed: ${found}${precondition.never ?? ""}`, facts);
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

/** Writes a key with a TTL or a lease at most once, so a retry does not restart the TTL either. */
export async function putWithLeaseOnce(
  node: MachineContext & LeaseContext,
  idempotencyKey: string,
  put: { readonly key: string; readonly value: Uint8Array; readonly life: Expiry },
  deadline: number,
): Promise<AnswerTo<"put">> {
  const { key, value, life } = put;
  const recorder = recorderFor(node, idempotencyKey, contentOf(txnOf({ kind: "put", key, value }), life));
  const write = async ({ registers, transform }: LeasedPut): Promise<Answer> => {
    const answering = recorder.around((contents) => {
      const { output, ...changes } = transform(contents);
      const version = (contents.get(registerOfKey(key))?.version ?? 0) + 1;
      const result = { kind: "put", revision: "", version, created: output.created } as const;
      return { ...changes, output: { kind: "txn", succeeded: true, results: [result] } };
    });
    return answerOf(await node.replica().transact([...registers, ...recorder.registers], answering, deadline));
  };
  const { results } = await leasedPut(node, put, deadline).then(write, (error: unknown) =>
    rejectOnce(node, recorder, error, deadline),
  );
  return results[0] as AnswerTo<"put">;
}

function runOnce(
  node: MachineContext & LeaseContext,
  recorder: Recorder,
  planning: Promise<Plan>,
  deadline: number,
): Promise<Answer> {
  return planning.then(
    (plan) => transactRecorded(node, plan, recorder, deadline),
    (error: unknown) => rejectOnce(node, recorder, error, deadline),
  );
}

/**
 * Validation depends on the node's limits and machines, so another node may accept a request that this one rejects.
 * Such a rejection therefore goes through the recorder too.
 */
async function rejectOnce(
  node: MachineContext & LeaseContext,
  recorder: Recorder,
  error: unknown,
  deadline: number,
): Promise<Answer> {
  if (!isFinal(error)) throw error;
  const rejecting = recorder.around(() => Promise.reject(error));
  return answerOf(await node.replica().transact(recorder.registers, rejecting, deadline));
}

function recorderFor(node: MachineContext & LeaseContext, idempotencyKey: string, content: Uint8Array): Recorder {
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
function contentOf(txn: Txn<TxnStep>, modifier?: string | Expiry): Buffer {
  const bytes = services.KV.Txn.requestSerialize(txnRequestOf(txn));
  return modifier === undefined ? bytes : Buffer.concat([Buffer.from(JSON.stringify(modifier)), bytes]);
}

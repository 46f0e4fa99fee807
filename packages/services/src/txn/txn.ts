import type { Txn, TxnAnswer, TxnStep, TxnStepAnswer } from "@quorate/protos/codecs";
import type { Contents, Current, Resolution, Transform } from "@quorate/replica";
import { type DueBy, afterDueAlarms, checkAlarms } from "../alarms/catch-up.ts";
import { smallBytes } from "../base/byte-budget.ts";
import { ServiceError } from "../base/error.ts";
import { readRegister } from "../kv/kv.ts";
import { type Plan, type Refusal, planOf, type TxnContext } from "./plan.ts";
import { leasePrefix } from "../leases/content.ts";
import { LeaseChanges } from "../leases/attach.ts";

/** The size limit of the results. Standard gRPC clients reject messages above 4 MiB. */
const answerBytesMax = 3 * 1024 * 1024;

/** The number of optimistic read attempts before the registers are locked instead. */
const readingTriesMax = 3;

export type Answer = TxnAnswer<TxnStepAnswer>;

/** Stores the result of a transaction atomically with its writes, and replays a result that is already stored. */
export interface Recorder {
  /** The registers that `around` reads and writes. */
  readonly registers: readonly string[];
  readonly around: (transform: Transform<Answer | Refusal>) => Transform<Answer | Refusal>;
}

/**
 * Atomically runs one of two lists of operations, chosen by the comparisons (R23). All input is validated before
 * anything is read, and if one operation is rejected none is applied.
 */
export async function transact(node: TxnContext, txn: Txn<TxnStep>, deadline: number): Promise<Answer> {
  const plan = await planOf(node, txn, deadline);
  const isReading = txn.preview || ![...plan.success, ...plan.failure].some(({ mayChange }) => mayChange);
  return answerOf(await run(node, plan, isReading, deadline));
}

/** Runs a validated transaction, through a recorder if there is one. */
export async function runPlan(
  node: TxnContext,
  plan: Plan,
  recorder: Recorder | undefined,
  deadline: number,
): Promise<Answer> {
  return answerOf(await run(node, plan, false, deadline, recorder));
}

/** Throws the error of a transaction that was rejected. */
export function answerOf(outcome: Answer | Refusal): Answer {
  if (typeof outcome === "function") throw outcome();
  return outcome;
}

/** A transaction that may write, and its preview, see every instance after its due alarms (R24). */
function run(
  node: TxnContext,
  plan: Plan,
  isReading: boolean,
  deadline: number,
  recorder?: Recorder,
): Promise<Answer | Refusal> {
  const mayChange = [...plan.success, ...plan.failure].some((operation) => operation.mayChange);
  if (!mayChange) return attempt(node, plan, isReading, deadline, () => undefined, recorder);
  return afterDueAlarms(node, deadline, (dueBy) => attempt(node, plan, isReading, deadline, dueBy, recorder));
}

async function attempt(
  node: TxnContext,
  plan: Plan,
  isReading: boolean,
  deadline: number,
  dueBy: DueBy,
  recorder?: Recorder,
): Promise<Answer | Refusal> {
  const operations = [...plan.success, ...plan.failure];
  const named = [...new Set([...plan.compare, ...operations].map(({ register }) => register))];
  const registers = [...named, ...new Set(operations.flatMap(({ lease }) => (lease ? [leasePrefix + lease.id] : [])))];
  if (registers.length === 0 && recorder === undefined) return { kind: "txn", succeeded: true, results: [] };
  const together = isReading ? await readTogether(node, registers, deadline) : undefined;
  if (together !== undefined) return (await resolve(plan, together, dueBy)).output;
  const replica = node.replica();
  const bytes = named.reduce((sum, register) => sum + (replica.sizeAtHand?.(register) ?? node.valueBytesMax), 0);
  const isLarge = bytes > smallBytes;
  if (isLarge) await node.answering.take(bytes, deadline);
  try {
    const transform = async (contents: Contents): Promise<Resolution<Answer | Refusal>> => {
      const resolution = await resolve(plan, contents, dueBy);
      return isReading ? { writes: new Map(), output: resolution.output } : resolution;
    };
    if (recorder === undefined) return await replica.transact(registers, transform, deadline);
    return await replica.transact([...registers, ...recorder.registers], recorder.around(transform), deadline);
  } finally {
    if (isLarge) node.answering.give(bytes);
  }
}

/**
 * Reads registers atomically without locking them: a register with the same revision in two reads had it in between.
 * Returns undefined if they keep changing, or if more than one is absent. An absent register may have existed between
 * two reads, so only one can be checked, by reading it between the two reads of the others.
 */
async function readTogether(
  node: TxnContext,
  registers: readonly string[],
  deadline: number,
): Promise<Contents | undefined> {
  const read = async (some: readonly string[]): Promise<Contents> =>
    new Map(await Promise.all(some.map(async (one) => [one, await readRegister(node, one, deadline)] as const)));
  let before = await read(registers);
  if (registers.length === 1) return before;
  for (let tries = 0; tries < readingTriesMax; tries++) {
    const absent = registers.filter((one) => before.get(one) === undefined);
    if (absent.length > 1) return undefined;
    const between = await read(absent);
    const after = new Map([...(await read(registers.filter((one) => !absent.includes(one)))), ...between]);
    if (registers.every((one) => before.get(one)?.revision === after.get(one)?.revision)) return before;
    before = after;
  }
  return undefined;
}

/** Evaluates the transaction on these contents. Returns the final payload of each changed register, and the results. */
async function resolve(
  { compare, success, failure }: Plan,
  contents: Contents,
  dueBy: DueBy,
): Promise<Resolution<Answer | Refusal>> {
  checkAlarms(contents, dueBy);
  const succeeded = compare.every(({ register, holds }) => holds(contents.get(register)));
  const writes = new Map<string, Uint8Array | undefined>();
  const tags = new Map<string, string>();
  const leases = new LeaseChanges(contents);
  const results: TxnStepAnswer[] = [];
  let bytes = 0;
  for (const { register, make } of succeeded ? success : failure) {
    const before = contents.get(register);
    const current = writes.has(register) ? written(before, writes.get(register), tags.get(register)) : before;
    const made = await make(current, leases);
    if (typeof made === "function") return { writes: new Map(), output: made };
    if (made.write !== undefined) {
      writes.set(register, made.write.payload);
      tags.delete(register);
      if (made.write.tag !== undefined) tags.set(register, made.write.tag);
    }
    const after = made.write && written(before, made.write.payload, undefined);
    const answer = after === undefined ? made.answer : { ...made.answer, revision: "", version: after.version };
    results.push(answer);
    bytes += answerBytes(answer);
    if (bytes > answerBytesMax) return { writes: new Map(), output: tooMuch };
  }
  for (const [register, payload] of writes) {
    if (payload === undefined && contents.get(register) === undefined) writes.delete(register);
  }
  leases.addTo(writes);
  return { writes, tags, output: { kind: "txn", succeeded, results } };
}

/** An earlier write as later operations see it. It has no revision until the transaction commits. */
function written(
  before: Current | undefined,
  payload: Uint8Array | undefined,
  tag: string | undefined,
): Current | undefined {
  return payload && { payload, revision: "", version: (before?.version ?? 0) + 1, tag };
}

/** The size of the part of a result that can be large. */
function answerBytes(answer: TxnStepAnswer): number {
  if (answer.kind === "get") return answer.value?.length ?? 0;
  if (answer.kind === "execute") return answer.outputJson.length;
  return answer.kind === "readState" ? answer.stateJson.length : 0;
}

function tooMuch(): ServiceError {
  const limit = String(answerBytesMax);
  return new ServiceError(
    "VALUE_TOO_LARGE",
    `the results of a transaction must total at most ${limit} bytes; read fewer keys per transaction`,
    {
      limit,
    },
  );
}

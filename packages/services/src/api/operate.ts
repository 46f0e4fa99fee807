import type { ExpectedContent, SessionAnswer, SessionFailure, SessionOperation } from "@quorate/protos/contract";
import { unreachable } from "@quorate/synod";
import { ServiceError, serviceErrorOf, wireStatus } from "../base/error.ts";
import { type Expected, compareAndSetKey, deleteKey, getKey, putKey } from "../kv/kv.ts";
import { listKeys, readKeys } from "../kv/list.ts";
import { listStates } from "../machines/list-states.ts";
import { deleteState, execute, parseInput, readState } from "../machines/execute.ts";
import { transact } from "../txn/txn.ts";
import type { RequestContext } from "../assembly/services.ts";
import { listKeysWithTtl } from "../leases/list-with-ttl.ts";

type OperationOf<Kind extends SessionOperation["kind"]> = Extract<SessionOperation, { readonly kind: Kind }>;

/**
 * Runs one operation of a client: the one place where what arrives, in a call of its own or in a session, becomes a
 * call of a service. `deadline` is a time of the node's clock.
 */
export function operate(node: RequestContext, operation: SessionOperation, deadline: number): Promise<SessionAnswer> {
  switch (operation.kind) {
    case "get":
      return get(node, operation, deadline);
    case "put":
      return put(node, operation, deadline);
    case "delete":
      return remove(node, operation, deadline);
    case "compareAndSet":
      return compareAndSet(node, operation, deadline);
    case "execute":
      return run(node, operation, deadline);
    case "readState":
      return look(node, operation, deadline);
    case "deleteState":
      return forget(node, operation, deadline);
    case "list":
      return keys(node, operation, deadline);
    case "listStates":
      return states(node, operation, deadline);
    case "txn":
      return transact(node, operation, deadline);
    default:
      return unreachable(operation);
  }
}

/** The bytes of what may be large in an operation. */
export function bytesOf(operation: SessionOperation): number {
  if (operation.kind === "txn") {
    const { compare, success, failure } = operation;
    const compared = compare.map(({ target }) => (target?.kind === "value" ? target.value.length : 0));
    const done = [...success, ...failure].map((step) => (step === undefined ? 0 : bytesOf(step)));
    return [...compared, ...done].reduce((sum, bytes) => sum + bytes, 0);
  }
  if (operation.kind === "execute") return operation.inputJson.length;
  return "value" in operation ? operation.value.length : 0;
}

/** What the caller of an operation hears of an error; what nobody expected is in the log. */
export function failureOf(
  { log, random }: RequestContext,
  method: SessionOperation["kind"] | undefined,
  thrown: unknown,
): SessionFailure {
  const error = serviceErrorOf(thrown, random, (errorId, cause) =>
    log.error({ err: cause, errorId, method }, "internal error"),
  );
  const { reason, message, outcome, metadata } = error;
  return { kind: "error", code: wireStatus[reason].code, message, reason, outcome, metadata };
}

async function put(node: RequestContext, { key, value }: OperationOf<"put">, deadline: number): Promise<SessionAnswer> {
  const { revision, version, created } = await putKey(node, key, value, deadline);
  return { kind: "put", revision, version, created };
}

async function remove(
  node: RequestContext,
  { key, ifRevision }: OperationOf<"delete">,
  deadline: number,
): Promise<SessionAnswer> {
  return { kind: "delete", deleted: await deleteKey(node, key, ifRevision, deadline) };
}

async function look(
  node: RequestContext,
  { machine, id }: OperationOf<"readState">,
  deadline: number,
): Promise<SessionAnswer> {
  const { state, revision, version } = await readState(node, machine, id, deadline);
  return { kind: "readState", stateJson: JSON.stringify(state), revision: revision ?? "", version };
}

async function forget(
  node: RequestContext,
  { machine, id, ifRevision }: OperationOf<"deleteState">,
  deadline: number,
): Promise<SessionAnswer> {
  return { kind: "deleteState", deleted: await deleteState(node, machine, id, ifRevision, deadline) };
}

async function keys(node: RequestContext, operation: OperationOf<"list">, deadline: number): Promise<SessionAnswer> {
  const { keys } = operation;
  const list = operation.withTtl === true ? listKeysWithTtl : keys.length > 0 ? readKeys : listKeys;
  const { entries, next = "", mark = "" } = await list(node, operation, deadline);
  return { kind: "list", entries, next, mark };
}

async function states(
  node: RequestContext,
  operation: OperationOf<"listStates">,
  deadline: number,
): Promise<SessionAnswer> {
  const { entries, next = "", mark = "" } = await listStates(node, operation, deadline);
  const states = entries.map(({ state, ...entry }) => ({ ...entry, stateJson: JSON.stringify(state) }));
  return { kind: "listStates", states, next, mark };
}

async function get(node: RequestContext, { key }: OperationOf<"get">, deadline: number): Promise<SessionAnswer> {
  const current = await getKey(node, key, deadline);
  if (current === undefined) return { kind: "get", value: undefined, revision: "", version: 0 };
  return { kind: "get", value: current.payload, revision: current.revision, version: current.version };
}

async function compareAndSet(
  node: RequestContext,
  { key, expected, value }: OperationOf<"compareAndSet">,
  deadline: number,
): Promise<SessionAnswer> {
  const { revision, version } = await compareAndSetKey(node, key, checkedExpected(expected), value, deadline);
  return { kind: "compareAndSet", revision, version };
}

async function run(
  node: RequestContext,
  { machine, id, transition, inputJson }: OperationOf<"execute">,
  deadline: number,
): Promise<SessionAnswer> {
  const input = parseInput(node, inputJson);
  const { output, revision, version } = await execute(node, { machine, id, transition, input }, deadline);
  return { kind: "execute", outputJson: JSON.stringify(output), revision: revision ?? "", version };
}

function checkedExpected(expected: ExpectedContent | undefined): Expected {
  if (expected?.kind === "absent" || (expected?.kind === "revision" && expected.revision !== "")) return expected;
  throw new ServiceError("INVALID_ARGUMENT", "compare-and-set needs what to expect: a revision, or absent", {
    field: "expected",
  });
}

import type { Txn, TxnAnswer, TxnComparison, TxnRelation, TxnTarget } from "./txn/txn.ts";
import type { TxnStep } from "./session/request.ts";
import type { TxnStepAnswer } from "./session/response.ts";
import { brandError } from "@quorate/primitives";

// The user-facing form of a transaction, `{ compare, then, else }`, shared by the JSON and TypeScript APIs.

/** The error for an invalid transaction document. Its message is addressed to the user. */
export class TxnError extends Error {
  static {
    brandError(this, "@quorate/protos.TxnError");
  }

  override readonly name = "TxnError";
}

/** The result of one operation in a transaction. The fields that are set depend on the operation. */
export interface TxnOutcome {
  readonly key?: string;
  /** Undefined if the key does not exist. */
  readonly value?: Uint8Array | undefined;
  /** The state of an instance, as JSON. */
  readonly stateJson?: string;
  readonly outputJson?: string;
  readonly created?: boolean;
  readonly deleted?: number;
  /** Undefined if nothing is stored, or if the transaction itself wrote the value. */
  readonly revision?: string | undefined;
  readonly version?: number;
}

type Fields = Readonly<Record<string, unknown>>;

const relations: ReadonlySet<unknown> = new Set<TxnRelation>(["EQUAL", "NOT_EQUAL", "GREATER", "LESS"]);
const operations =
  '{"get":{"key"}}, {"put":{"key","value"}}, {"delete":{"key"}} or {"execute":{"machine","id","transition","input"}}';

/**
 * Validates a transaction document and converts it to the form that the session protocol uses. Throws a
 * {@link TxnError} if it is invalid. `inputText` encodes a transition's input as JSON.
 */
export function readTxnDocument(document: unknown, inputText: (input: unknown) => string): Txn<TxnStep> {
  const given = readObject("the transaction", document, ["compare", "then", "else"]);
  const readSteps = (name: string): readonly TxnStep[] =>
    readArray(name, given[name]).map((step, index) => readStep(`${name}[${index}]`, step, inputText));
  return {
    kind: "txn",
    compare: readArray("compare", given["compare"]).map((one, index) => readComparison(`compare[${index}]`, one)),
    success: readSteps("then"),
    failure: readSteps("else"),
    preview: false,
  };
}

/** Returns the result of each operation that ran. */
export function txnOutcomes(
  { success, failure }: Txn<TxnStep>,
  { succeeded, results }: TxnAnswer<TxnStepAnswer>,
): readonly TxnOutcome[] {
  const done = succeeded ? success : failure;
  return results.map((result, index) => toTxnOutcome(done[index], result));
}

function toTxnOutcome(step: TxnStep | undefined, result: TxnStepAnswer | undefined): TxnOutcome {
  switch (result?.kind) {
    case "get": {
      const { value, revision, version } = result;
      return { ...(step?.kind === "get" ? { key: step.key } : {}), value, revision: revision || undefined, version };
    }
    case "readState":
      return { stateJson: result.stateJson, revision: result.revision || undefined, version: result.version };
    case "put":
      return { created: result.created };
    case "delete":
    case "deleteState":
      return { deleted: result.deleted };
    case "execute":
      return { outputJson: result.outputJson };
    case undefined:
      return {};
  }
}

function readStep(where: string, step: unknown, inputText: (input: unknown) => string): TxnStep {
  const given = readObject(where, step, ["get", "put", "delete", "execute"]);
  const [name, ...more] = Object.keys(given);
  if (name === undefined || more.length > 0)
    throw new TxnError(`${where} must contain exactly one operation: ${operations}`);
  const path = `${where}.${name}`;
  if (name === "execute") {
    const fields = readObject(path, given[name], ["machine", "id", "transition", "input"]);
    const machine = readString(path, fields, "machine");
    const id = readString(path, fields, "id");
    const transition = readString(path, fields, "transition");
    return { kind: name, machine, id, transition, inputJson: inputText(fields["input"]) };
  }
  if (name === "put") {
    const fields = readObject(path, given[name], ["key", "value", "valueBase64", "ttlMs", "lease"]);
    const value = readValue(path, fields);
    if (value === undefined) throw new TxnError(`${path} has no value; set "value" or "valueBase64"`);
    const [key, expiry] = [readString(path, fields, "key"), readExpiry(path, fields)];
    return expiry === undefined ? { kind: name, key, value } : { kind: "expiringPut", key, value, expiry };
  }
  const { key, machine, id } = readKeyOrInstance(path, readObject(path, given[name], ["key", "machine", "id"]));
  if (name === "get") return key === "" ? { kind: "readState", machine, id } : { kind: name, key };
  const ifRevision = undefined;
  return key === "" ? { kind: "deleteState", machine, id, ifRevision } : { kind: "delete", key, ifRevision };
}

function readExpiry(where: string, fields: Fields): Extract<TxnStep, { readonly kind: "expiringPut" }>["expiry"] {
  const { ttlMs, lease } = fields;
  if (ttlMs === undefined)
    return lease === undefined ? undefined : { kind: "lease", lease: readString(where, fields, "lease") };
  if (lease !== undefined) throw new TxnError(`${where} must have either "ttlMs" or "lease", not both`);
  // JSON has no infinity.
  if (ttlMs === "none" || ttlMs === Number.POSITIVE_INFINITY) return { kind: "noExpiry" };
  if (typeof ttlMs === "number" && Number.isSafeInteger(ttlMs) && ttlMs > 0) return { kind: "ttlMs", ttlMs };
  throw new TxnError(
    `${where}.ttlMs must be a positive integer, got ${typeof ttlMs === "number" ? ttlMs : typeof ttlMs}`,
  );
}

function readComparison(where: string, comparison: unknown): TxnComparison {
  const targets = ["revision", "version", "value", "valueBase64", "absent"];
  const fields = readObject(where, comparison, ["key", "machine", "id", "result", ...targets]);
  const { result = "EQUAL" } = fields;
  if (!relations.has(result))
    throw new TxnError(`${where}.result must be one of ${[...relations].join(", ")}, got ${describeValue(result)}`);
  const [name, ...more] = targets.filter((one) => fields[one] !== undefined);
  if (name === undefined || more.length > 0) {
    throw new TxnError(`${where} must contain exactly one of "revision", "version", "value" and "absent":true`);
  }
  return {
    ...readKeyOrInstance(where, fields),
    result: result as TxnRelation,
    target: readTarget(where, fields, name),
  };
}

function readTarget(where: string, fields: Fields, name: string): TxnTarget {
  if (name === "revision") return { kind: name, revision: readString(where, fields, name) };
  if (name === "version") {
    const version = fields[name];
    if (typeof version === "number" && Number.isSafeInteger(version) && version >= 0) return { kind: name, version };
    throw new TxnError(`${where}.version must be a non-negative integer, got ${describeValue(version)}`);
  }
  if (name === "absent") {
    if (fields[name] === true) return { kind: name };
    throw new TxnError(`${where}.absent must be true; to test that a key exists, add "result":"NOT_EQUAL"`);
  }
  return { kind: "value", value: readValue(where, fields) ?? new Uint8Array() };
}

/** Reads a key, or a machine and instance ID. The unused properties are empty. */
function readKeyOrInstance(where: string, fields: Fields): Pick<TxnComparison, "key" | "machine" | "id"> {
  const isKey = fields["key"] !== undefined;
  if (isKey === (fields["machine"] !== undefined || fields["id"] !== undefined)) {
    throw new TxnError(`${where} must contain either "key", or "machine" and "id"`);
  }
  if (isKey) return { key: readString(where, fields, "key"), machine: "", id: "" };
  return { key: "", machine: readString(where, fields, "machine"), id: readString(where, fields, "id") };
}

function readValue(where: string, { value, valueBase64 }: Fields): Uint8Array | undefined {
  if (value !== undefined && valueBase64 !== undefined)
    throw new TxnError(`${where} must not contain both "value" and "valueBase64"`);
  if (typeof valueBase64 === "string") {
    const bytes = Buffer.from(valueBase64, "base64");
    if (bytes.toString("base64") === valueBase64) return bytes;
  }
  if (valueBase64 !== undefined) throw new TxnError(`${where}.valueBase64 must be padded base64`);
  if (value === undefined) return undefined;
  if (typeof value === "string" && value.isWellFormed()) return Buffer.from(value);
  // Copy the value, so that the caller can reuse its buffer.
  if (value instanceof Uint8Array) return Buffer.from(value);
  const why =
    typeof value === "string"
      ? "must be valid Unicode, got a lone surrogate"
      : `must be a string, got ${describeValue(value)}`;
  throw new TxnError(`${where}.value ${why}; use "valueBase64" for binary data`);
}

function readString(where: string, fields: Fields, name: string): string {
  const text = fields[name];
  if (typeof text !== "string" || text === "")
    throw new TxnError(`${where}.${name} must be a non-empty string, got ${describeValue(text)}`);
  return text;
}

function readArray(name: string, list: unknown = []): readonly unknown[] {
  if (Array.isArray(list)) return list as readonly unknown[];
  throw new TxnError(`"${name}" must be an array, got ${describeValue(list)}`);
}

/** Rejects unknown properties, because a misspelt condition would otherwise be ignored. */
function readObject(where: string, given: unknown, known: readonly string[]): Fields {
  if (typeof given !== "object" || given === null || Array.isArray(given)) {
    throw new TxnError(`${where} must be an object with ${quoteAll(known)}, got ${describeValue(given)}`);
  }
  const fields: Record<string, unknown> = {};
  for (const name of Object.keys(given)) {
    const value = (given as Fields)[name];
    if (value === undefined) continue;
    if (!known.includes(name))
      throw new TxnError(
        `${where} has the unknown property "${name.slice(0, 100)}"; valid properties are ${quoteAll(known)}`,
      );
    fields[name] = value;
  }
  return fields;
}

function quoteAll(names: readonly string[]): string {
  return names.map((name) => `"${name}"`).join(", ");
}

/** Describes a received value for an error message. */
function describeValue(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value.slice(0, 100));
  if (typeof value === "number" || typeof value === "boolean" || value === null) return String(value);
  return Array.isArray(value) ? "an array" : typeof value;
}

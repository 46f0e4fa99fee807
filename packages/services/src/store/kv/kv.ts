import { type Expected, compareAndSetChange, deleteChange, putChange } from "@quorate/machine";
import type { Applied, Change, Current } from "@quorate/replica";
import { copyShortLived } from "@quorate/replica/internal";
import { cutText } from "@quorate/protos/codecs";
import type { Gate } from "../admission/gate.ts";
import { compareAndSetCommand, deleteCommand, putCommand } from "./commands.ts";
import { changeKeepingExpiry, changeWithTtl, commandKeepingExpiry, commandWithTtl } from "./ttl.ts";
import { ServiceError, invalidArgument } from "../base/error.ts";
import { type BaseContext, clusterSupports, keyBytesMax } from "../base/context.ts";

/** A larger value is not copied if it makes up nearly all of its request. */
const copiedBytesMax = 4_096;

/** The dependencies of reads and writes of keys. */
export interface KvContext extends BaseContext {
  readonly valueBytesMax: number;
  /** No further key gets a TTL while the expiry timers of keys and leases use this much memory. */
  readonly ttlBytesMax: number;
  /** Requests have passed it before they reach a service. Other work on large registers must pass it itself. */
  readonly gate: Gate;
}

/** The result of a successful write. */
export interface WriteResult {
  readonly revision: string;
  readonly version: number;
  readonly created: boolean;
}

/** A precondition of a write. */
export interface Condition {
  /** Whether the condition holds for the current revision, which is undefined if the key does not exist. */
  readonly holds: (revision: string | undefined) => boolean;
  /** The error reason if the condition does not hold. */
  readonly refusal: "REVISION_MISMATCH" | "KEY_EXISTS";
  /** Appended to the error message if the condition can never hold. */
  readonly never?: string | undefined;
}

/** Reads one key; undefined if it is missing. */
export function getKey(node: KvContext, key: string, deadline: number): Promise<Current | undefined> {
  return node.replica().read(registerOfKey(key), deadline);
}

/** Writes a key unconditionally. `ttlMs` must have been validated. Throws at once for an invalid key or value. */
export function putKey(
  node: KvContext,
  key: string,
  value: Uint8Array,
  deadline: number,
  ttlMs?: number,
): Promise<WriteResult> {
  const checked = validateAndCopyValue(node, value);
  const change = changeWithTtl(putChange(checked), ttlMs);
  const command = commandWithTtl(putCommand(checked), ttlMs);
  return node.replica().change(registerOfKey(key), change, deadline, command).then(toPutResult);
}

function toPutResult(applied: Applied<{ readonly created: boolean }>): WriteResult {
  return toWriteResult(applied, applied.output.created);
}

/**
 * Like {@link putKey}, if the condition holds. The key keeps its TTL or lease, unless `ttlMs` replaces or removes it. Only a
 * compare-and-set can be forwarded to another node.
 */
export async function putKeyIf(
  node: KvContext,
  key: string,
  condition: Condition | Expected,
  value: Uint8Array,
  deadline: number,
  ttlMs?: number | "none",
): Promise<WriteResult> {
  const [checked, register] = [validateAndCopyValue(node, value), registerOfKey(key)];
  const keepsExpiry = ttlMs === undefined && ("holds" in condition || condition.kind !== "absent");
  const newTtlMs = ttlMs === "none" ? undefined : ttlMs;
  const mayNameRenewal = keepsExpiry && clusterSupports(node, "expiryTimes");
  const withExpiry = <Output>(write: Change<Output>): Change<Output> =>
    keepsExpiry ? changeKeepingExpiry(write, mayNameRenewal) : changeWithTtl(write, newTtlMs);
  if ("holds" in condition) {
    const change = withCondition(condition, withExpiry(putChange(checked)));
    const applied = await node.replica().change(register, change, deadline);
    if ("found" in applied.output) throw conditionFailedError(describeKey(key), condition, applied.output.found);
    return toWriteResult(applied, applied.output.created);
  }
  const change = withExpiry(compareAndSetChange(condition, checked));
  const plain = compareAndSetCommand(condition, checked);
  const command = keepsExpiry ? commandKeepingExpiry(plain, mayNameRenewal) : commandWithTtl(plain, newTtlMs);
  const applied = await node.replica().change(register, change, deadline, command);
  if (applied.output.kind === "set") return toWriteResult(applied, applied.output.created);
  const refusal = applied.output.kind === "key-exists" ? "KEY_EXISTS" : "REVISION_MISMATCH";
  throw conditionFailedError(describeKey(key), { refusal }, applied.output.current);
}

/** The condition of a delete: an expected revision, an arbitrary {@link Condition}, or none. */
export type DeleteCondition = string | Condition | undefined;

/** Deletes a key if the condition holds. Resolves with 1 if the key existed. */
export async function deleteKey(
  node: KvContext,
  key: string,
  expected: DeleteCondition,
  deadline: number,
): Promise<0 | 1> {
  const [register, name] = [registerOfKey(key), describeKey(key)];
  if (typeof expected !== "object") {
    const command = deleteCommand(expected);
    const { output } = await node.replica().change(register, deleteChange(expected), deadline, command);
    if (output.kind === "revision-mismatch")
      throw conditionFailedError(name, { refusal: "REVISION_MISMATCH" }, output.current);
    return output.count;
  }
  const { output } = await node.replica().change(register, withCondition(expected, deleteChange()), deadline);
  if ("found" in output) throw conditionFailedError(name, expected, output.found);
  return output.kind === "deleted" ? output.count : 0;
}

/**
 * Wraps a change so that it applies only if the condition holds. Otherwise the output is the revision that was found.
 */
function withCondition<Output>(
  condition: Condition,
  change: Change<Output>,
): Change<Output | { readonly found: string | undefined }> {
  return (current) =>
    condition.holds(current?.revision) ? change(current) : { kind: "keep", output: { found: current?.revision } };
}

/** The register of a key. Throws INVALID_ARGUMENT for an invalid key. */
export function registerOfKey(key: string): string {
  checkText("key", key, keyBytesMax);
  return `kv/${key}`;
}

/** Throws INVALID_ARGUMENT unless the text is 1 to `bytesMax` bytes of UTF-8. */
export function checkText(field: string, text: string, bytesMax: number): void {
  if (text === "") throw invalidArgument(field, `${field} must not be empty`);
  if (!text.isWellFormed()) throw invalidArgument(field, `${field} must be valid Unicode, got a lone surrogate`);
  // A UTF-16 code unit takes at most 3 bytes, so most names need not be measured.
  if (3 * text.length <= bytesMax) return;
  const bytes = Buffer.byteLength(text);
  if (bytes > bytesMax) {
    const metadata = { limit: String(bytesMax), actual: String(bytes) };
    throw invalidArgument(field, `${field} must be at most ${bytesMax} bytes, got ${bytes}`, metadata);
  }
}

/** Validates a value and copies it for storage, unless it is large and fills its buffer. Throws VALUE_TOO_LARGE. */
export function validateAndCopyValue(node: KvContext, value: Uint8Array): Uint8Array {
  checkSize("value", value.length, node.valueBytesMax);
  // Values arrive as views of a received frame. Without a copy, one value would keep the whole frame in memory.
  const { buffer, byteOffset, length } = value;
  const fillsFrame = length > copiedBytesMax && buffer.byteLength - length <= length / 16;
  return fillsFrame ? new Uint8Array(buffer, byteOffset, length) : copyShortLived(value);
}

/** Throws VALUE_TOO_LARGE above the limit. */
export function checkSize(field: string, bytes: number, bytesMax: number): void {
  if (bytes <= bytesMax) return;
  const metadata = { limit: String(bytesMax), actual: String(bytes) };
  throw new ServiceError("VALUE_TOO_LARGE", `${field} must be at most ${bytesMax} bytes, got ${bytes}`, metadata);
}

function toWriteResult({ revision, version }: Applied<unknown>, created: boolean): WriteResult {
  if (revision === undefined) throw new Error("internal error: the result of a successful write has no revision");
  return { revision, version, created };
}

/** The error of a write whose condition did not hold. `current` is the revision that it found, if any. */
export function conditionFailedError(
  name: string,
  { refusal, never = "" }: Pick<Condition, "refusal" | "never">,
  current: string | undefined,
): ServiceError {
  if (current === undefined) return new ServiceError(refusal, `${name} does not exist${never}`);
  const state = refusal === "KEY_EXISTS" ? "already exists, with revision" : "has revision";
  return new ServiceError(refusal, `${name} ${state} ${current}${never}`, { currentRevision: current });
}

/** Names a key in a message. */
export function describeKey(key: string): string {
  return `key ${quoteForMessage(key)}`;
}

/** Quotes and truncates user input for a message. */
export function quoteForMessage(text: string): string {
  return JSON.stringify(text.length <= 64 ? text : `${cutText(text, 63)}…`);
}

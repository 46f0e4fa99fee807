import { compareAndSetChange, deleteChange, putChange } from "@quorate/machine";
import { type Applied, type Change, type Command, type Current, copyBriefly } from "@quorate/replica";
import { cutText } from "@quorate/protos/codecs";
import { unreachable } from "@quorate/synod";
import { smallBytes, type ByteBudget } from "../base/byte-budget.ts";
import { compareAndSetCommand, deleteCommand, putCommand } from "./commands.ts";
import { ServiceError } from "../base/error.ts";
import { keyBytesMax, type BaseContext } from "../base/context.ts";

/** The dependencies of reads and writes of keys. */
export interface KvContext extends BaseContext {
  readonly valueBytesMax: number;
  /** Bounds the memory of large values between their read and the response. */
  readonly answering: ByteBudget;
}

/** The result of a successful write. */
export interface Written {
  readonly revision: string;
  readonly version: number;
  readonly created: boolean;
}

/** The condition of a compare-and-set. */
export type Expected = { readonly kind: "revision"; readonly revision: string } | { readonly kind: "absent" };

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
  return readRegister(node, registerOfKey(key), deadline);
}

/** Reads one register. If it is large or its size is unknown, the read first waits for the memory budget. */
export async function readRegister(node: KvContext, register: string, deadline: number): Promise<Current | undefined> {
  const replica = node.replica();
  const bytes = replica.sizeAtHand?.(register) ?? node.valueBytesMax;
  if (bytes <= smallBytes) return await replica.read(register, deadline);
  await node.answering.take(bytes, deadline);
  try {
    return await replica.read(register, deadline);
  } finally {
    // The adapter that sends the response counts its actual size.
    node.answering.give(bytes);
  }
}

/** Writes a key unconditionally. */
export async function putKey(node: KvContext, key: string, value: Uint8Array, deadline: number): Promise<Written> {
  const checked = checkedValue(node, value);
  const applied = await changeKey(node, key, putChange(checked), deadline, putCommand(checked));
  return written(applied, applied.output.created);
}

/** Writes a key if the condition holds. Otherwise fails with the condition's error reason. */
export async function putKeyIf(
  node: KvContext,
  key: string,
  condition: Condition,
  value: Uint8Array,
  deadline: number,
): Promise<Written> {
  const change = provided(condition, putChange(checkedValue(node, value)));
  const applied = await changeKey(node, key, change, deadline);
  const { output } = applied;
  if (output.kind === "refused") throw conditionFailed(nameOfKey(key), condition, output.current);
  return written(applied, output.output.created);
}

/**
 * Writes a key if it has the expected revision or is absent as expected. Otherwise fails with REVISION_MISMATCH or
 * KEY_EXISTS.
 */
export async function compareAndSetKey(
  node: KvContext,
  key: string,
  expected: Expected,
  value: Uint8Array,
  deadline: number,
): Promise<Written> {
  const checked = checkedValue(node, value);
  const command = compareAndSetCommand(expected, checked);
  const applied = await changeKey(node, key, compareAndSetChange(expected, checked), deadline, command);
  const { output } = applied;
  switch (output.kind) {
    case "set":
      return written(applied, output.created);
    case "revision-mismatch":
      throw conditionFailed(nameOfKey(key), { refusal: "REVISION_MISMATCH" }, output.current);
    case "key-exists":
      throw conditionFailed(nameOfKey(key), { refusal: "KEY_EXISTS" }, output.current);
    default:
      return unreachable(output);
  }
}

/** The condition of a delete: a revision, a general condition, or none. */
export type DeleteCondition = string | Condition | undefined;

/** Deletes a key if the condition holds. Resolves with 1 if the key existed. */
export function deleteKey(node: KvContext, key: string, expected: DeleteCondition, deadline: number): Promise<0 | 1> {
  return deleteRegister(node, { register: registerOfKey(key), name: nameOfKey(key) }, expected, deadline);
}

/** Like {@link deleteKey}, for any register. `name` identifies it in error messages. */
export async function deleteRegister(
  node: KvContext,
  { register, name }: { readonly register: string; readonly name: string },
  expected: DeleteCondition,
  deadline: number,
): Promise<0 | 1> {
  if (typeof expected !== "object") {
    const command = deleteCommand(expected);
    const { output } = await node.replica().change(register, deleteChange(expected), deadline, command);
    if (output.kind === "revision-mismatch")
      throw conditionFailed(name, { refusal: "REVISION_MISMATCH" }, output.current);
    return output.count;
  }
  const { output } = await node.replica().change(register, provided(expected, deleteChange()), deadline);
  if (output.kind === "refused") throw conditionFailed(name, expected, output.current);
  return output.output.kind === "deleted" ? output.output.count : 0;
}

type Provided<Output> =
  | { readonly kind: "done"; readonly output: Output }
  | { readonly kind: "refused"; readonly current: string | undefined };

function provided<Output>(condition: Condition, change: Change<Output>): Change<Provided<Output>> {
  return (current) => {
    if (!condition.holds(current?.revision))
      return { kind: "keep", output: { kind: "refused", current: current?.revision } };
    const decision = change(current);
    return { ...decision, output: { kind: "done", output: decision.output } };
  };
}

function changeKey<Output>(
  node: KvContext,
  key: string,
  change: Change<Output>,
  deadline: number,
  command?: Command<Output>,
): Promise<Applied<Output>> {
  return node.replica().change(registerOfKey(key), change, deadline, command);
}

/** The register of a key. Throws INVALID_ARGUMENT for an invalid key. */
export function registerOfKey(key: string): string {
  checkText("key", key, keyBytesMax);
  return `kv/${key}`;
}

/** Throws INVALID_ARGUMENT unless the text is 1 to `bytesMax` bytes of UTF-8. */
export function checkText(what: string, text: string, bytesMax: number): void {
  if (text === "") throw new ServiceError("INVALID_ARGUMENT", `${what} must not be empty`, { field: what });
  if (!text.isWellFormed())
    throw new ServiceError("INVALID_ARGUMENT", `${what} must be valid Unicode, got a lone surrogate`, { field: what });
  const bytes = Buffer.byteLength(text);
  if (bytes > bytesMax) {
    const facts = { field: what, limit: String(bytesMax), actual: String(bytes) };
    throw new ServiceError("INVALID_ARGUMENT", `${what} must be at most ${bytesMax} bytes, got ${bytes}`, facts);
  }
}

/** Validates a value and copies it for storage. Throws VALUE_TOO_LARGE. */
export function checkedValue(node: KvContext, value: Uint8Array): Uint8Array {
  checkSize("value", value.length, node.valueBytesMax);
  // Values arrive as views on a received frame, and one of them would keep the whole frame in memory.
  return copyBriefly(value);
}

/** Throws VALUE_TOO_LARGE above the limit. */
export function checkSize(what: string, bytes: number, bytesMax: number): void {
  if (bytes <= bytesMax) return;
  const facts = { limit: String(bytesMax), actual: String(bytes) };
  throw new ServiceError("VALUE_TOO_LARGE", `${what} must be at most ${bytesMax} bytes, got ${bytes}`, facts);
}

function written({ revision, version }: Applied<unknown>, created: boolean): Written {
  if (revision === undefined) throw new Error("a written register must have a revision");
  return { revision, version, created };
}

/** The error of a write whose condition did not hold. `current` is the revision that it found, if any. */
export function conditionFailed(
  name: string,
  { refusal, never = "" }: Pick<Condition, "refusal" | "never">,
  current: string | undefined,
): ServiceError {
  if (current === undefined) return new ServiceError(refusal, `${name} is missing${never}`);
  return new ServiceError(refusal, `${name} has revision ${current}${never}`, { currentRevision: current });
}

/** Names a key in a message. */
export function nameOfKey(key: string): string {
  return `key ${shown(key)}`;
}

/** Quotes and truncates user input for a message. */
export function shown(text: string): string {
  return JSON.stringify(text.length <= 64 ? text : `${cutText(text, 63)}…`);
}

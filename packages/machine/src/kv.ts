import type { Change } from "./change.ts";

/** The precondition of a compare-and-set: the key has a given revision, or is absent. */
export type Expected = { readonly kind: "revision"; readonly revision: string } | { readonly kind: "absent" };

/** The result of a delete. On a mismatch, `current` is the key's revision, or undefined if the key is absent. */
export type DeleteResult =
  | { readonly kind: "deleted"; readonly count: 0 | 1 }
  | { readonly kind: "revision-mismatch"; readonly current: string | undefined };

/**
 * The result of a compare-and-set. On a mismatch, `current` is the key's revision, or undefined if the key is absent.
 */
export type CompareAndSetResult =
  | { readonly kind: "set"; readonly created: boolean }
  | { readonly kind: "revision-mismatch"; readonly current: string | undefined }
  | { readonly kind: "key-exists"; readonly current: string };

/** Returns a change that writes `value` unconditionally. The bytes are not copied, so do not modify them afterwards. */
export function putChange(value: Uint8Array): Change<{ readonly created: boolean }> {
  return (current) => ({ kind: "write", payload: value, output: { created: current === undefined } });
}

/**
 * Returns a change that deletes a key, optionally only if its revision is `ifRevision`. Deleting an absent key is a
 * no-op.
 */
export function deleteChange(ifRevision?: string): Change<DeleteResult> {
  return (current) => {
    if (ifRevision !== undefined && current?.revision !== ifRevision) {
      return { kind: "keep", output: { kind: "revision-mismatch", current: current?.revision } };
    }
    if (current === undefined) return { kind: "keep", output: { kind: "deleted", count: 0 } };
    return { kind: "delete", output: { kind: "deleted", count: 1 } };
  };
}

/** Returns a change that writes `value` if the key matches `expected`, and otherwise reports the current revision. */
export function compareAndSetChange(expected: Expected, value: Uint8Array): Change<CompareAndSetResult> {
  return (current) => {
    if (expected.kind === "absent" && current !== undefined) {
      return { kind: "keep", output: { kind: "key-exists", current: current.revision } };
    }
    if (expected.kind === "revision" && current?.revision !== expected.revision) {
      return { kind: "keep", output: { kind: "revision-mismatch", current: current?.revision } };
    }
    return { kind: "write", payload: value, output: { kind: "set", created: current === undefined } };
  };
}

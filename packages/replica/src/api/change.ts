/**
 * The current content of a register. Its properties may be getters that decode on access, so read them individually: a
 * spread does not copy them.
 */
export interface Current {
  /** The stored value. */
  readonly payload: Uint8Array;
  /**
   * An opaque, printable revision that strictly increases over the lifetime of the key. Compare-and-set compares it.
   * Inside a change or a transform it may be tentative: two runs can see the same revision with different payloads, so
   * do not use it as a cache key there (R15).
   */
  readonly revision: string;
  /** The number of writes since the key was created, starting at 1. For information only. */
  readonly version: number;
  /** The metadata stored with the payload. Changes and transactions always see it; lists and reads may omit it. */
  readonly tag?: string | undefined;
}

/**
 * The result of a {@link Change}: keep, overwrite or delete the value. `output` is returned to the caller and not
 * stored.
 */
export type Decision<Output> =
  | { readonly kind: "keep"; readonly output: Output }
  | {
      readonly kind: "write";
      readonly payload: Uint8Array;
      /** Short metadata to store with the payload until the next write. */
      readonly tag?: string | undefined;
      /** Whether the write may use the reserve of full disks, if it keeps the payload and does not lengthen the tag. */
      readonly isRenewal?: boolean | undefined;
      readonly output: Output;
    }
  | { readonly kind: "delete"; readonly output: Output };

/**
 * A function that updates a register atomically. It receives the current content, or `undefined` if the key is absent.
 * It must be pure and synchronous and must not throw. A retry runs it again on newer content, and only the run whose
 * round is chosen takes effect.
 */
export type Change<Output> = (current: Current | undefined) => Decision<Output>;

/** The result of a change or a read, available once its Paxos round has chosen a value. */
export interface Applied<Output> {
  /** The output that the change returned. */
  readonly output: Output;
  /** The key's revision after the operation, or undefined if the key is then absent. */
  readonly revision: string | undefined;
  /** The key's version after the operation, or 0 if the key is then absent. */
  readonly version: number;
}

/** The current content of a register, as passed to a {@link Change}. */
export interface Current {
  /** The stored value. */
  readonly payload: Uint8Array;
  /** An opaque, printable revision that strictly increases over the lifetime of the register. */
  readonly revision: string;
  /** The number of writes since the key was created. */
  readonly version: number;
}

/**
 * The result of a {@link Change}: keep, overwrite or delete the value. `output` is returned to the caller and not
 * stored.
 */
export type Decision<Output> =
  | { readonly kind: "keep"; readonly output: Output }
  | { readonly kind: "write"; readonly payload: Uint8Array; readonly output: Output }
  | { readonly kind: "delete"; readonly output: Output };

/**
 * A function that updates a register atomically. It receives the current content, or `undefined` if the register is
 * absent. It must be pure and synchronous and must not throw, because a retry runs it again on newer content.
 */
export type Change<Output> = (current: Current | undefined) => Decision<Output>;

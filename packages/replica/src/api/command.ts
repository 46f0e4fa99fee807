import type { Change } from "./change.ts";

/** The serializable form of a change, which lets a node forward the change to another node. */
export interface Command<Output> {
  /**
   * Returns bytes from which any node's {@link Commands} function rebuilds the same change. Called only if the change
   * is forwarded.
   */
  encode(): Uint8Array;
  /** Decodes the output of the forwarded change. Throws if the bytes are invalid. */
  decode(output: Uint8Array): Output;
}

/**
 * Rebuilds a forwarded change from its encoded {@link Command}. The change must return its output as bytes. If this
 * function returns undefined or throws, the sending node applies the change itself.
 */
export type Commands = (command: Uint8Array) => Change<Uint8Array> | undefined;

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
export interface Change<Output> {
  (current: Current | undefined): Decision<Output>;
  /**
   * Awaited by every round after it has obtained its promise, and before it runs the change. What it finds therefore
   * predates every write that overtakes the round (R81). It must not reject, and the change must have no command.
   */
  confirm?: () => Promise<void>;
}

/** The result of a change or a read, available once its Paxos round has chosen a value. */
export interface Applied<Output> {
  /** The output that the change returned. */
  readonly output: Output;
  /** The key's revision after the operation, or undefined if the key is then absent. */
  readonly revision: string | undefined;
  /** The key's version after the operation, or 0 if the key is then absent. */
  readonly version: number;
}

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

const emptyPayload = new Uint8Array(0);

/**
 * A placeholder that a change returns when its decision is not available yet, for example because a worker process is
 * computing it. The round waits for `ready` and calls the change again. Nothing is applied until every decision is
 * available.
 *
 * Meanwhile, later changes of the same key are called with this object as their current content, so that they can be
 * computed together. If such a change does not recognize `PendingDecision`, its decision is discarded.
 */
export class PendingDecision<Output = unknown> implements Current {
  readonly kind = "keep";
  /** Always undefined. The field exists only so that this class has the same shape as a change's result. */
  readonly output: Output = undefined as Output;
  /** Always empty, because the new value is not known yet. */
  readonly payload: Uint8Array = emptyPayload;
  /** Always empty, because the new revision is not known yet. */
  readonly revision: string = "";
  /** Always 0, because the new version is not known yet. */
  readonly version: number = 0;
  /** Resolves when the change should be called again. */
  readonly ready: Promise<void>;

  /** Creates a placeholder that makes the round wait for `ready`. */
  constructor(ready: Promise<void>) {
    this.ready = ready;
  }
}

/** Calls the changes that are queued behind a pending one, up to the first that returns a decision. */
export function precomputeQueuedChanges(
  pending: PendingDecision,
  changes: Iterable<((current: Current | undefined) => Decision<unknown>) | undefined>,
): void {
  let content = pending;
  for (const change of changes) {
    // A read leaves the content unchanged.
    if (change === undefined) continue;
    const decision = change(content);
    if (!(decision instanceof PendingDecision)) return;
    content = decision;
  }
}

/**
 * An operation's outcome, as known to its client: it took effect, it did not and never will, or it is unknown, as after
 * a timeout or crash. An unknown operation may take effect at any time after its call.
 */
export type Outcome = "applied" | "not-applied" | "unknown";

/**
 * One operation in a history. Times are finite numbers from one clock, in any unit. If one operation returns at exactly
 * the time another is called, they are concurrent.
 */
export interface Operation<Input = unknown, Output = unknown> {
  /** The client's name, for display only. One client's operations may overlap. */
  readonly client: string;
  /**
   * The object that the operation acts on. Objects are checked independently, and operations without a key share one.
   */
  readonly key?: string | undefined;
  /** The operation and its arguments, as defined by the model. */
  readonly input: Input;
  /** The result. Required if applied (use `null` for none), forbidden if unknown, and ignored if not applied. */
  readonly output?: Output | undefined;
  /** When the client called the operation. */
  readonly call: number;
  /**
   * When the client received the response. Required if applied. An unknown operation may still take effect after this
   * time.
   */
  readonly return?: number | undefined;
  /** Whether the operation took effect. */
  readonly outcome: Outcome;
}

/** One measurement of one contender in one repetition of a cell. */
export interface Sample {
  /** The measured system and its load generator, such as `quorate session` or `etcd h2load`. */
  readonly contender: string;
  /** Starts at 1. Samples of the same repetition were taken back to back, so they are comparable. */
  readonly repetition: number;
  /** The measured values by name. The suffix of each name is its unit. */
  readonly metrics: Readonly<Record<string, number>>;
  /** The number of failed operations, by error. */
  readonly errors: Readonly<Record<string, number>>;
}

export interface CellResult {
  readonly cell: string;
  readonly samples: readonly Sample[];
}

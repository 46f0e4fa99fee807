/** Measured values by name. The suffix of each name is its unit. */
export type Metrics = Readonly<Record<string, number>>;

/** The result of running a cell once. */
export interface Measurement {
  readonly metrics: Metrics;
  /** The number of failed operations, by error. */
  readonly errors: Readonly<Record<string, number>>;
}

/** The measurement of one contender in one repetition of a cell. */
export interface Sample extends Measurement {
  /** See {@link contenderName}. */
  readonly contender: string;
  /** Starts at 1. Samples of the same repetition were taken back to back, so they are comparable. */
  readonly repetition: number;
}

/** Names a system, or one of its variants, in the results. */
export function contenderName(system: string, variant: string | undefined): string {
  return variant === undefined ? system : `${system}, ${variant}`;
}

export interface CellResult {
  readonly cell: string;
  readonly samples: readonly Sample[];
}

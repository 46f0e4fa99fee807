const programmingErrorTypes = [TypeError, RangeError, ReferenceError, SyntaxError];

/** Counts the injected faults by kind and records a timestamped log of them. */
export class FaultLog {
  readonly #counts = new Map<string, number>();
  readonly #scheduleLines: string[] = [];
  readonly #injectorBugs: string[] = [];
  readonly #startedAt = performance.now();
  readonly #echo: (line: string) => void;

  constructor(echo: (line: string) => void) {
    this.#echo = echo;
  }

  countFault(kind: string): void {
    this.#counts.set(kind, (this.#counts.get(kind) ?? 0) + 1);
  }

  total(...kinds: readonly string[]): number {
    return kinds.reduce((sum, kind) => sum + (this.#counts.get(kind) ?? 0), 0);
  }

  counts(): ReadonlyMap<string, number> {
    return this.#counts;
  }

  /** Adds a timestamped line to the log. */
  record(what: string): void {
    const line = `${((performance.now() - this.#startedAt) / 1_000).toFixed(3)} ${what}`;
    this.#scheduleLines.push(line);
    this.#echo(line);
  }

  /**
   * Records a failed fault injection. Rejections by the cluster or by an exiting process are expected, but a bug in the
   * fault injector must not look like a clean run.
   */
  recordFailure(what: string, error: unknown): void {
    this.record(`${what}: ${error instanceof Error ? error.message.split("\n")[0] : String(error)}`);
    const isBug = programmingErrorTypes.some((kind) => error instanceof kind);
    if (isBug) this.#injectorBugs.push(`${what}: ${String(error)}`);
  }

  /** Descriptions of bugs in the fault injectors. */
  get injectorBugs(): readonly string[] {
    return this.#injectorBugs;
  }

  formatSchedule(): readonly string[] {
    return this.#scheduleLines;
  }
}

/** Counts outcomes by damage kind and file kind. */
export class Results {
  readonly #counts = new Map<string, Map<string, number>>();

  record(what: string, result: string): void {
    const counts = this.#counts.getOrInsertComputed(what, () => new Map<string, number>());
    counts.set(result, (counts.get(result) ?? 0) + 1);
  }

  get total(): number {
    return [...this.#counts.values()].flatMap((counts) => [...counts.values()]).reduce((sum, count) => sum + count, 0);
  }

  /** Formats one line per kind of damage. */
  formatTable(): string {
    return [...this.#counts]
      .toSorted(([a], [b]) => (a < b ? -1 : Number(a > b)))
      .map(([what, counts]) => `${what.padEnd(28)} ${[...counts].map((entry) => entry.join(" ")).join(", ")}`)
      .join("\n");
  }
}

const examplesMax = 20;

/** Collects what the repair of rescued data has changed. Its size does not depend on the number of changes. */
export class RepairReport {
  readonly #kinds = new Map<string, { count: number; readonly examples: string[] }>();

  /** Records a change. `kind` must be a constant text. */
  add(kind: string, name: string, detail?: string): void {
    const changes = this.#kinds.getOrInsertComputed(kind, () => ({ count: 0, examples: [] }));
    if (++changes.count > examplesMax) return;
    changes.examples.push(`${JSON.stringify(name)}${detail === undefined ? "" : ` (${detail})`}`);
  }

  /** One line for each kind of change. */
  get lines(): readonly string[] {
    return [...this.#kinds].map(([kind, { count, examples }]) => {
      return `${kind}: ${examples.join(", ")}${count > examplesMax ? ` and ${count - examplesMax} more` : ""}`;
    });
  }
}

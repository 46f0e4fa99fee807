/** The revision and version that were reported to a caller for one write. */
export interface RevisionReport {
  readonly key: string;
  /** Identifies the write. It is stored in the value's metadata tag. */
  readonly write: string;
  readonly revision: string | undefined;
  readonly version: number;
}

/**
 * Checks that every caller receives the same revision and version for a write, whether it observed the write within its
 * group commit or later in the register, and that no revision identifies two writes (R15, R23).
 */
export class RevisionChecker {
  readonly #byWrite = new Map<string, string>();
  readonly #byRevision = new Map<string, string>();

  /** Records a report, and describes the contradiction if there is one. */
  add({ key, write, revision, version }: RevisionReport): string | undefined {
    const reported = `revision ${revision} and version ${version}`;
    const earlier = this.#byWrite.get(`${key} ${write}`) ?? reported;
    if (earlier !== reported) return `write ${write} to ${key} was reported with ${earlier}, and with ${reported}`;
    const other = this.#byRevision.get(`${key} ${revision}`) ?? write;
    if (other !== write) return `revision ${revision} of ${key} names the writes ${other} and ${write}`;
    this.#byWrite.set(`${key} ${write}`, reported);
    this.#byRevision.set(`${key} ${revision}`, write);
    return undefined;
  }
}

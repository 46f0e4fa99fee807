/** The maximum number of outstanding attempts of one request whose replies are still accepted. */
const attemptsKept = 8;

interface Question {
  /** The batch of copies that the request belongs to. */
  readonly batch: number | undefined;
  readonly forgets: (() => void)[];
}

/** Tracks the outstanding requests of a membership change, with the cancel functions of their latest attempts. */
export class Attempts {
  readonly #questions = new Map<string, Question>();

  /**
   * Records an attempt of a request, and cancels the oldest beyond `attemptsKept`. Each batch counts as a separate
   * request, because on a slow link the attempts of several batches alternate.
   */
  keep(name: string, forget: () => void, batch?: number): void {
    const id = batch === undefined ? name : `${name} ${batch}`;
    const question = this.#questions.get(id) ?? { batch, forgets: [] };
    question.forgets.push(forget);
    if (question.forgets.length > attemptsKept) question.forgets.shift()?.();
    this.#questions.set(id, question);
  }

  /** Cancels the requests of all batches except these. */
  forgetOtherBatches(batches: readonly number[]): void {
    this.#forget(({ batch }) => batch !== undefined && !batches.includes(batch));
  }

  forgetAll(): void {
    this.#forget(() => true);
  }

  #forget(isOver: (question: Question) => boolean): void {
    for (const [id, question] of this.#questions) {
      if (!isOver(question)) continue;
      for (const forget of question.forgets) forget();
      this.#questions.delete(id);
    }
  }
}

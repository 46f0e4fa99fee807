/** The maximum number of outstanding attempts of one request whose replies are still accepted. */
const attemptsKept = 8;

interface PendingRequest {
  /** The batch of copies that the request belongs to. */
  readonly batch: number | undefined;
  readonly cancels: (() => void)[];
}

/** Tracks the outstanding requests of a membership change, with the cancel functions of their latest attempts. */
export class PendingRequests {
  readonly #requests = new Map<string, PendingRequest>();

  /**
   * Records an attempt of a request, and cancels the oldest beyond `attemptsKept`. Each batch counts as a separate
   * request, because on a slow link the attempts of several batches alternate.
   */
  track(name: string, cancel: () => void, batch?: number): void {
    const id = batch === undefined ? name : `${name} ${batch}`;
    const request = this.#requests.get(id) ?? { batch, cancels: [] };
    request.cancels.push(cancel);
    if (request.cancels.length > attemptsKept) request.cancels.shift()?.();
    this.#requests.set(id, request);
  }

  /** Cancels the requests of all batches except these. */
  cancelOtherBatches(batches: readonly number[]): void {
    this.#cancelWhere(({ batch }) => batch !== undefined && !batches.includes(batch));
  }

  cancelAll(): void {
    this.#cancelWhere(() => true);
  }

  #cancelWhere(shouldCancel: (request: PendingRequest) => boolean): void {
    for (const [id, request] of this.#requests) {
      if (!shouldCancel(request)) continue;
      for (const cancel of request.cancels) cancel();
      this.#requests.delete(id);
    }
  }
}

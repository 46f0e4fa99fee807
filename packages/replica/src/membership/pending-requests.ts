import type { StoreId } from "@quorate/synod";

/** The maximum number of outstanding attempts of one request whose replies are still accepted. */
const attemptsKept = 8;

interface PendingRequest {
  /** The batch of copies that the request belongs to. */
  readonly batch: number | undefined;
  readonly cancels: (() => void)[];
  /** The number of its latest attempt, and what that asked for. */
  last: number;
  subject: string | undefined;
}

/** Identifies a request. Each batch is a separate one, because on a slow link the attempts of several alternate. */
export interface RequestId {
  readonly kind: string;
  /** The store, or the address of a node whose store is unknown. */
  readonly to: string;
  readonly batch?: number | undefined;
  /** Distinguishes successive requests of one kind, such as those for two pages. */
  readonly subject?: string | undefined;
}

/** Tracks the outstanding requests of a membership change, with the cancel functions of their latest attempts. */
export class PendingRequests {
  readonly #requests = new Map<string, PendingRequest>();
  /** The number of the latest attempt that each store has answered. */
  readonly #answered = new Map<string, number>();
  #attempts = 0;

  /**
   * Sends an attempt of a request, and cancels the oldest beyond `attemptsKept`. `send` must call its argument for each
   * response, and return the function that cancels the attempt.
   */
  send(id: RequestId, send: (onResponse: () => void) => () => void): void {
    const { to, batch, subject } = id;
    const attempt = ++this.#attempts;
    const request = this.#requests.getOrInsert(nameOf(id), { batch, cancels: [], last: attempt, subject });
    Object.assign(request, { last: attempt, subject });
    request.cancels.push(send(() => this.#answered.set(to, Math.max(attempt, this.#answered.get(to) ?? 0))));
    if (request.cancels.length > attemptsKept) request.cancels.shift()?.();
  }

  /**
   * Whether a request or its response may still be on its way. A link delivers in order, so only the response to a
   * later request, such as a heartbeat, shows that it was lost (R54).
   */
  mayBeQueued(id: RequestId & { readonly to: StoreId }): boolean {
    const request = this.#requests.get(nameOf(id));
    return request !== undefined && request.subject === id.subject && request.last > (this.#answered.get(id.to) ?? 0);
  }

  /** Cancels the requests of all batches except these. */
  cancelOtherBatches(batches: readonly number[]): void {
    this.#cancelWhere(({ batch }) => batch !== undefined && !batches.includes(batch));
  }

  cancelAll(): void {
    this.#cancelWhere(() => true);
  }

  #cancelWhere(shouldCancel: (request: PendingRequest) => boolean): void {
    for (const [name, request] of this.#requests) {
      if (!shouldCancel(request)) continue;
      for (const cancel of request.cancels) cancel();
      this.#requests.delete(name);
    }
  }
}

function nameOf({ kind, to, batch }: RequestId): string {
  return `${kind} ${to} ${batch ?? ""}`;
}

import type { RequestContext } from "../assembly/services.ts";
import type { Unsent } from "../store/admission/responses.ts";
import { ServiceError } from "../store/base/error.ts";
import { type Stream, countUnsent } from "./operation.ts";

/** The unread responses at which the sender waits. */
const windowBytes = 256 * 1024;

/** A client that reads nothing for this long loses its call. The members keep an unread backup snapshot no longer. */
export const stallMsMax = 120_000;

/** Sends the responses of a bulk transfer as fast as its client reads them. Its methods reject once the call has ended. */
export class PacedSender<Response> {
  readonly #node: Pick<RequestContext, "clock" | "deadlines">;
  readonly #stream: Stream<never, Response>;
  readonly #unsent: Unsent;
  #wake = (): void => {};

  constructor(node: Pick<RequestContext, "clock" | "deadlines" | "gate">, stream: Stream<never, Response>) {
    this.#node = node;
    this.#stream = stream;
    this.#unsent = countUnsent(node.gate.responses, stream);
    stream.onClose(() => this.#wake());
  }

  /** Sends a response with this much content, and resolves when there is room for another. */
  async send(response: Response, bytes = 0): Promise<void> {
    this.throwIfClosed();
    const release = this.#unsent.add(bytes + 1);
    this.#stream.write(response, () => {
      release();
      this.#wake();
    });
    await this.#waitUntilAtMost(windowBytes);
  }

  /** Resolves when the transport has sent all responses. */
  flush(): Promise<void> {
    return this.#waitUntilAtMost(0);
  }

  throwIfClosed(): void {
    if (this.#stream.isClosed()) throw new ServiceError("NOT_READY", "the call was cancelled");
  }

  async #waitUntilAtMost(bytes: number): Promise<void> {
    const { clock, deadlines } = this.#node;
    for (this.throwIfClosed(); this.#unsent.bytes > bytes; this.throwIfClosed()) {
      const stall = deadlines.add(clock.now() + stallMsMax, () => this.#stream.abort(), undefined);
      await new Promise<void>((resolve) => (this.#wake = resolve));
      stall.cancel();
    }
  }
}

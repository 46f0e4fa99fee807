import { type ReceivedRequest, readRequests, splitRequests } from "@quorate/protos/codecs";

export interface Request extends Omit<ReceivedRequest, "id"> {
  readonly id: number | string;
  /** Why the request could not be decoded. */
  readonly malformed?: Error;
}

interface Message {
  readonly requests: Iterator<Request, undefined>;
  readonly receivedAt: number;
}

/**
 * The requests of a session that have not started. Most of them stay encoded, because a small request takes ten times
 * its size on the heap, and every session of an overloaded node has a backlog.
 */
export class SessionRequests {
  /** There can be several, because a message that was in flight still arrives after a pause. */
  #messages: Message[] = [];

  /** Throws, and adds nothing, if the message cannot be split into requests with ids. */
  add(message: Buffer, receivedAt: number): void {
    const parts = splitRequests(message);
    const requests = parts.length === 1 ? decode(message).values() : decodeOnDemand(parts);
    this.#messages.push({ requests, receivedAt });
  }

  /** Passes the oldest request to `start`. Returns false if there is none. */
  take(start: (request: Request, receivedAt: number) => void): boolean {
    for (let [oldest] = this.#messages; oldest !== undefined; [oldest] = this.#messages) {
      const { value: request } = oldest.requests.next();
      if (request !== undefined) {
        start(request, oldest.receivedAt);
        return true;
      }
      this.#messages.shift();
    }
    return false;
  }

  clear(): void {
    this.#messages = [];
  }
}

function* decodeOnDemand(parts: readonly Buffer[]): Generator<Request, undefined> {
  for (const part of parts) yield* decode(part);
}

function decode(message: Buffer): readonly Request[] {
  const rejected: Request[] = [];
  const requests = readRequests(message, (id, malformed) => {
    rejected.push({ id, malformed, timeoutMs: 0, operation: undefined });
  });
  return rejected.length === 0 ? requests : [...requests, ...rejected];
}

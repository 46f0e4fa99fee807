import { valueKey } from "../../language/index.ts";
import type { Message } from "../../world/index.ts";
import { InternTable } from "./intern.ts";

/** An in-flight request, reduced to the fields that affect its behaviour. */
export interface Request {
  /** The index of the client that is still waiting for the response, or -1. */
  readonly general: number;
  readonly acceptor: number;
  /** A representative message. */
  readonly message: Message;
  /** The id of the same request once its response is obsolete. */
  readonly late: number;
}

/** Interns the requests of a search. */
export class Requests {
  readonly #interned = new InternTable<Request>();

  at(number: number): Request {
    return this.#interned.at(number);
  }

  /** The id of a request that a client sent to an acceptor. */
  intern(message: Message, general: number, acceptor: number): number {
    const { handler, body } = message;
    const key = `${handler} ${acceptor} ${valueKey(body)}`;
    const late = this.#interned.intern(key, (number) => ({ general: -1, acceptor, message, late: number }));
    if (general < 0) return late;
    return this.#interned.intern(`${general} ${key}`, () => ({ general, acceptor, message, late }));
  }
}

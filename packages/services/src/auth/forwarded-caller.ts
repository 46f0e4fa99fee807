import { Caller, noCredentials } from "./caller.ts";
import type { Rights } from "./rights.ts";
import { UserIndex } from "./user-index.ts";

const noUsers = new UserIndex();

/**
 * The principal of a request that another node has authorized and forwarded (R27). It has the user's id but no
 * permissions, so a request that needs a further check must not be forwarded.
 */
export class ForwardedCaller extends Caller {
  readonly #actor: string | undefined;

  constructor(actor: string | undefined) {
    super(() => noUsers, noCredentials);
    this.#actor = actor;
  }

  override get rights(): Rights | undefined {
    return undefined;
  }

  override get actor(): string | undefined {
    return this.#actor;
  }
}

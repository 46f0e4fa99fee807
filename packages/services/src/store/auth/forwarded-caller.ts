import { Caller, noCredentials, noUsers } from "./caller.ts";
import { type Rights, allRights } from "./rights.ts";

/**
 * The principal of a request that another node has authorized and forwarded (R27). It has the user's id, which
 * identifies the owner of a lease, but no permissions unless the sender states that the user is an administrator.
 */
export class ForwardedCaller extends Caller {
  readonly #actor: string | undefined;
  readonly #isAdministrator: boolean;

  constructor(actor: string | undefined, isAdministrator = false) {
    super(() => noUsers, noCredentials);
    this.#actor = actor;
    this.#isAdministrator = isAdministrator;
  }

  override get rights(): Rights | undefined {
    return this.#isAdministrator ? allRights : undefined;
  }

  override get actor(): string | undefined {
    return this.#actor;
  }
}

import type { Caller } from "../../store/auth/format.ts";
import type { KeyRange } from "../../store/keys.ts";
import { EtcdError } from "../../wire/errors.ts";
import type { CallContext } from "../api.ts";
import type { Replica } from "../replica.ts";
import type { Access } from "./access.ts";

const codeNames: Readonly<Record<number, string>> = {
  3: "InvalidArgument",
  7: "PermissionDenied",
  16: "Unauthenticated",
};

/** Authorizes the watches of one stream. Each check returns the reason to cancel a watch, if there is one. */
export class WatchAccess {
  readonly #replica: Replica;
  readonly #access: Access;
  readonly #context: CallContext | undefined;
  #caller: Caller | undefined;

  constructor(replica: Replica, access: Access, context: CallContext | undefined) {
    this.#replica = replica;
    this.#access = access;
    this.#context = context;
  }

  checkCreation(range: KeyRange): string | undefined {
    return this.#check(range, true);
  }

  /** A watch ends when its user loses the permission (E8). It outlasts a change of the password, which is routine. */
  checkDelivery(range: KeyRange): string | undefined {
    return this.#check(range, false);
  }

  #check(range: KeyRange, needsValidToken: boolean): string | undefined {
    const { store } = this.#replica;
    if (!store.auth.isEnabled) return undefined;
    try {
      const caller = (this.#caller ??= this.#access.callerOf(this.#context));
      store
        .permissionsOf(needsValidToken ? caller : caller && { ...caller, tokenRevision: 0 })
        .requireRange("read", range);
      return undefined;
    } catch (error) {
      if (!(error instanceof EtcdError)) throw error;
      // Clients match the text of the Go error.
      return `rpc error: code = ${codeNames[error.code]} desc = ${error.message}`;
    }
  }
}

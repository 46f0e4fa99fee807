import type { Caller } from "../../store/auth/format.ts";
import type { KeyRange } from "../../store/keys.ts";
import { EtcdError, codeNames } from "../../wire/errors.ts";
import type { CallContext } from "../api.ts";
import type { Replica } from "../replica.ts";
import type { Access } from "./access.ts";

export type WatchAccess = Record<"checkCreation" | "checkDelivery", (range: KeyRange) => string | undefined>;

/** Authorizes the watches of one stream. Each check returns the reason to cancel a watch, if there is one. */
export function watchAccess(replica: Replica, access: Access, context: CallContext | undefined): WatchAccess {
  let caller: Caller | undefined;
  const check = (range: KeyRange, needsValidToken: boolean): string | undefined => {
    const { store } = replica;
    if (!store.auth.isEnabled) return undefined;
    try {
      caller ??= access.callerOf(context);
      const permissions = store.permissionsOf(needsValidToken ? caller : caller && { ...caller, tokenRevision: 0 });
      permissions.requireRange("read", range);
      return undefined;
    } catch (error) {
      if (!(error instanceof EtcdError)) throw error;
      // Clients match the text of the Go error.
      return `rpc error: code = ${codeNames[error.code]} desc = ${error.message}`;
    }
  };
  return {
    checkCreation: (range) => check(range, true),
    // A watch ends when its user loses the permission (E8). It outlasts a change of the password, which is routine.
    checkDelivery: (range) => check(range, false),
  };
}

import { type Caller, system } from "./caller.ts";
import type { Access } from "./access.ts";
import type { RequiredPermission } from "./rights.ts";

/** The dependencies of authorization. */
export interface AuthContext {
  readonly access: Access;
  /** The principal of the request. Calls that the node makes for itself pass {@link system}. */
  readonly caller: Caller;
}

/** Returns a copy of the context with another principal. */
export function withCaller<Context>(context: Context, caller: Caller): Context & Pick<AuthContext, "caller"> {
  return { ...context, caller };
}

/** Throws unless the caller has the permission now. Long operations check again, because it may have been revoked. */
export function requirePermission({ access, caller }: AuthContext, call: string, required: RequiredPermission): void {
  if (caller !== system && !access.isOff) access.check({ caller, call, required });
}

import type { Client } from "@quorate/client";
import { isQuorateError } from "../../../diagnostics/client-errors.ts";

/** The caller's permissions on keys, to detect a denial before the first write. The nodes still enforce them. */
export interface KeyPermissions {
  allows(right: "read" | "write", key: string): boolean;
  allowsPrefix(right: "read" | "write", prefix: string): boolean;
}

export async function fetchKeyPermissions({ auth }: Client): Promise<KeyPermissions> {
  const identity = await auth.whoAmI().catch((error: unknown) => {
    // Release 0.1.0 has no authentication.
    if (!isQuorateError(error) || error.reason !== "UNIMPLEMENTED") throw error;
  });
  if (identity?.enabled !== true || identity.user === undefined)
    return { allows: () => true, allowsPrefix: () => true };
  const isPermitted = (wanted: string, key: string, isPrefix: boolean): boolean =>
    identity.permissions.some(
      ({ right, on, prefix }) =>
        (right === wanted || right === "admin") &&
        (prefix ? `kv/${key}`.startsWith(on) : !isPrefix && `kv/${key}` === on),
    );
  return {
    allows: (right, key) => isPermitted(right, key, false),
    allowsPrefix: (right, prefix) => isPermitted(right, prefix, true),
  };
}

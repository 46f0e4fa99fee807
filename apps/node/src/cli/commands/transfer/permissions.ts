import type { Client } from "@quorate/client";

/** The caller's permissions on keys, to detect a denial before the first write. The nodes still enforce them. */
export interface KeyPermissions {
  allows(right: "read" | "write", key: string): boolean;
  allowsPrefix(right: "read" | "write", prefix: string): boolean;
}

export async function fetchKeyPermissions({ auth }: Client): Promise<KeyPermissions> {
  const identity = await auth.whoAmI();
  if (!identity.enabled || identity.user === undefined) return { allows: () => true, allowsPrefix: () => true };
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

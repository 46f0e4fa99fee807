import type { SessionOperation, Txn, TxnStep } from "@quorate/protos/contract";
import type { RequiredPermission, Right, Wanted } from "./rights.ts";

// What each operation on keys and machines needs, by whichever edge it comes. Pure.

export const nothing: RequiredPermission = { kind: "nothing" };
export const anyUser: RequiredPermission = { kind: "user" };
export const administrator: RequiredPermission = { kind: "administrator" };

/** Any user with a write permission may use leases. The lease service checks who owns each one. */
export const anyWriter: RequiredPermission = { kind: "some", right: "write", within: "kv/" };

/** What an administrator may do, as a part of a call that was noted as his act when it began. */
export const everything: RequiredPermission = { kind: "each", wanted: [{ right: "admin", on: "", isWhole: true }] };

export function keyPermission(right: Right, key: string): RequiredPermission {
  return { kind: "each", wanted: [{ right, on: `kv/${key}` }] };
}

export function machinePermission(right: Right, machine: string, id: string): RequiredPermission {
  return { kind: "each", wanted: [{ right, on: `machine/${machine}/${id}` }] };
}

/** Of keys that begin so, or of instances of a machine. What may not be read is left out, so some of it is enough. */
export function rangePermission(machine: string | undefined, prefix: string): RequiredPermission {
  return {
    kind: "some",
    right: "read",
    within: machine === undefined ? `kv/${prefix}` : `machine/${machine}/${prefix}`,
  };
}

/** Of a list of keys: those that are named, or else those that begin so. */
export function listPermission(keys: readonly string[], prefix: string): RequiredPermission {
  if (keys.length === 0) return rangePermission(undefined, prefix);
  return { kind: "each", wanted: keys.map((key) => ({ right: "read", on: `kv/${key}` })) };
}

export function permissionOf(operation: SessionOperation): RequiredPermission {
  switch (operation.kind) {
    case "get":
      return keyPermission("read", operation.key);
    case "put":
    case "delete":
    case "compareAndSet":
      return keyPermission("write", operation.key);
    case "execute":
      return machinePermission("execute", operation.machine, operation.id);
    case "readState":
      return machinePermission("read", operation.machine, operation.id);
    case "deleteState":
      return machinePermission("write", operation.machine, operation.id);
    case "list":
      return listPermission(operation.keys, operation.prefix);
    case "listStates":
      return rangePermission(operation.machine, operation.prefix);
    case "txn":
      return txnPermission(operation);
  }
}

/** All that either of its lists may do, and whatever it compares: by its result that could be found out. */
export function txnPermission({ compare, success, failure }: Txn<TxnStep>): RequiredPermission {
  const compared = compare.map(({ key, machine, id }): Wanted => {
    return { right: "read", on: key === "" ? `machine/${machine}/${id}` : `kv/${key}` };
  });
  const done = [...success, ...failure].flatMap((step) => {
    const required = step === undefined ? anyUser : permissionOf(step);
    return required.kind === "each" ? required.wanted : [];
  });
  return { kind: "each", wanted: [...compared, ...done] };
}

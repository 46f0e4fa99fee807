import type { SessionOperation, Txn, TxnStep } from "@quorate/protos/contract";
import type { Need, Right, Wanted } from "./rights.ts";

// What each operation on keys and machines needs, by whichever edge it comes. Pure.

export const nothing: Need = { kind: "nothing" };
export const anyUser: Need = { kind: "user" };
export const administrator: Need = { kind: "administrator" };

/** Any user with a write permission may use leases. The lease service checks who owns each one. */
export const anyWriter: Need = { kind: "some", right: "write", within: "kv/" };

/** What an administrator may do, as a part of a call that was noted as his act when it began. */
export const everything: Need = { kind: "each", wanted: [{ right: "admin", on: "", isWhole: true }] };

export function keyNeed(right: Right, key: string): Need {
  return { kind: "each", wanted: [{ right, on: `kv/${key}` }] };
}

export function machineNeed(right: Right, machine: string, id: string): Need {
  return { kind: "each", wanted: [{ right, on: `machine/${machine}/${id}` }] };
}

/** Of keys that begin so, or of instances of a machine. What may not be read is left out, so some of it is enough. */
export function rangeNeed(machine: string | undefined, prefix: string): Need {
  return {
    kind: "some",
    right: "read",
    within: machine === undefined ? `kv/${prefix}` : `machine/${machine}/${prefix}`,
  };
}

/** Of a list of keys: those that are named, or else those that begin so. */
export function listNeed(keys: readonly string[], prefix: string): Need {
  if (keys.length === 0) return rangeNeed(undefined, prefix);
  return { kind: "each", wanted: keys.map((key) => ({ right: "read", on: `kv/${key}` })) };
}

export function needOf(operation: SessionOperation): Need {
  switch (operation.kind) {
    case "get":
      return keyNeed("read", operation.key);
    case "put":
    case "delete":
    case "compareAndSet":
      return keyNeed("write", operation.key);
    case "execute":
      return machineNeed("execute", operation.machine, operation.id);
    case "readState":
      return machineNeed("read", operation.machine, operation.id);
    case "deleteState":
      return machineNeed("write", operation.machine, operation.id);
    case "list":
      return listNeed(operation.keys, operation.prefix);
    case "listStates":
      return rangeNeed(operation.machine, operation.prefix);
    case "txn":
      return txnNeed(operation);
  }
}

/** All that either of its lists may do, and whatever it compares: by its result that could be found out. */
export function txnNeed({ compare, success, failure }: Txn<TxnStep>): Need {
  const compared = compare.map(({ key, machine, id }): Wanted => {
    return { right: "read", on: key === "" ? `machine/${machine}/${id}` : `kv/${key}` };
  });
  const done = [...success, ...failure].flatMap((step) => {
    const need = step === undefined ? anyUser : needOf(step);
    return need.kind === "each" ? need.wanted : [];
  });
  return { kind: "each", wanted: [...compared, ...done] };
}

import { type Key, type Write, committed, deleted, locked } from "../lists/registers.ts";
import type { ListScope } from "../lists/system.ts";
import type { NamedScope } from "./scope.ts";

const [x, y] = [0, 1] as const;
const append = (name: string, ...keys: Key[]): Write => ({ name, keys });
const set = (name: string, key: Key, value: string): Write => ({ name, keys: [key], value });

const workloads: Readonly<Record<string, Omit<ListScope, "list"> & { readonly about: string }>> = {
  ordered: { about: "two writes, one after the other", stores: 3, clients: [[append("1", x), append("2", y)]] },
  independent: { about: "two independent writes", stores: 3, clients: [[append("u", x)], [append("w", y)]] },
  transaction: {
    about: "a transaction in one accept, and a write that may roll it back",
    stores: 3,
    clients: [[append(committed, x, y)], [append("w", y)]],
  },
  locks: {
    about: "a transaction with locks",
    stores: 3,
    clients: [
      [set("lock", x, locked), set("lock", y, locked), set("commit", x, committed), set("unlock", y, committed)],
    ],
  },
  collection: {
    about: "a key that is created, deleted and collected, and another write",
    stores: 3,
    clients: [[set("create", y, "i"), set("delete", y, deleted)], [append("u", x)]],
    collects: true,
  },
  competing: {
    about: "two writes that compete for a key, and a third",
    stores: 3,
    clients: [[append("u", x)], [append("v", x)], [append("w", y)]],
  },
  five: { about: "two independent writes on five stores", stores: 5, clients: [[append("u", x)], [append("w", y)]] },
};

/** Scopes for a list of two keys beside writes, each explored to a fixpoint: L for a comparison, L5 for one scan. */
export const listScopes: readonly (ListScope & NamedScope)[] = Object.entries(workloads).flatMap(([name, workload]) =>
  (["comparison", "single scan"] as const).map((list) => ({
    ...workload,
    list,
    name: `${list === "comparison" ? "L" : "L5"} ${name}`,
    about: `a list by a ${list}, beside ${workload.about}`,
    statesMax: 3_000_000,
  })),
);

import type { MachineFacts } from "@quorate/services/runner";
import { describeType } from "../base/text.ts";

type Facts = Pick<MachineFacts, "name" | "initial" | "version">;

/** Explains the differences between two loads that can make stored instances unusable. */
export function findReloadWarnings(before: readonly Facts[], after: readonly Facts[]): readonly string[] {
  return before.flatMap((old) => {
    const { name } = old;
    const next = after.find((machine) => machine.name === name);
    if (next === undefined) {
      return [`${name} was removed. Its instances are kept, and can be used again when a file exports it`];
    }
    if (next.version < old.version) {
      return [
        `the version of ${name} was lowered from ${old.version} to ${next.version}. A migration cannot be rolled back, so instances written by version ${old.version} fail with MACHINE_OUTDATED. Restore the version, or restart with empty data`,
      ];
    }
    const changes = next.version === old.version ? describeShapeChanges(old.initial, next.initial, "state") : [];
    if (changes.length === 0) return [];
    return [
      `the initial state of ${name} has a new shape (${changes.join(", ")}), but stored instances keep the old one. Set version: ${next.version + 1} and add migrate, or restart with empty data`,
    ];
  });
}

function describeShapeChanges(before: unknown, after: unknown, path: string): readonly string[] {
  // Null is the usual initial value of an optional field of any type.
  if (before === null || after === null) return [];
  const [from, to] = [describeType(before), describeType(after)];
  if (from !== to) return [`${path} changed from ${from} to ${to}`];
  if (from !== "object") return [];
  const [old, next] = [new Map(Object.entries(before as object)), new Map(Object.entries(after as object))];
  return [...new Set([...old.keys(), ...next.keys()])].flatMap((key) => {
    if (!old.has(key)) return [`${path}.${key} was added`];
    if (!next.has(key)) return [`${path}.${key} was removed`];
    return describeShapeChanges(old.get(key), next.get(key), `${path}.${key}`);
  });
}

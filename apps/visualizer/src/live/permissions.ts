import { session } from "./session.ts";

// The node enforces the permissions. The page uses them only to omit what the node would refuse, so it omits nothing
// while it does not know them. A component that calls these functions renders again when the permissions change.

type Right = "read" | "write" | "execute" | "admin";

/** Whether the user has this right on an instance. */
export function mayOnInstance(right: Right, machine: string, id: string): boolean {
  const register = `machine/${machine}/${id}`;
  return hasGrant(right, (on, isPrefix) => (isPrefix ? register.startsWith(on) : register === on));
}

/** Whether the user has this right on any instance of a machine or, if `machine` is empty, of any machine. */
export function mayOnSomeInstance(right: Right, machine = ""): boolean {
  const prefix = machine === "" ? "machine/" : `machine/${machine}/`;
  return hasGrant(right, (on, isPrefix) => on.startsWith(prefix) || (isPrefix && prefix.startsWith(on)));
}

function hasGrant(wanted: Right, matches: (on: string, isPrefix: boolean) => boolean): boolean {
  const current = session.value;
  const grants = current.kind === "open" ? current.identity?.permissions : [];
  return (
    grants?.some(({ right, on, isPrefix }) => (right === wanted || right === "admin") && matches(on, isPrefix)) ?? true
  );
}

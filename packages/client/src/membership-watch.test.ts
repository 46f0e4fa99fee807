import { expect, it } from "vitest";
import type { MembershipChange, MembershipState } from "./cluster.ts";
import { isBehind } from "./membership-watch.ts";

const stateOf = (epoch: number, ...states: MembershipChange["state"][]) =>
  ({ epoch, changes: states.map((state) => ({ state })) }) as unknown as MembershipState;

it.each([
  [stateOf(3, "COMMITTED"), stateOf(3, "DONE"), true],
  [stateOf(2, "RUNNING"), stateOf(3, "COMMITTED"), true],
  [stateOf(3, "DONE"), stateOf(3, "COMMITTED"), false],
  [stateOf(3, "DONE"), stateOf(3, "DONE"), false],
  [stateOf(4, "DONE", "RUNNING"), stateOf(3, "DONE"), false],
  [stateOf(1), stateOf(1), false],
])("a watch of the members skips %j after %j: %s", (state, last, skips) => {
  expect(isBehind(state, last)).toBe(skips);
});

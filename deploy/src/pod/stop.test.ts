import { expect, it } from "vitest";
import { canStopOneMember } from "./stop.ts";

it.each([
  { members: 3, down: 0, replicas: 3, mayStop: true },
  { members: 3, down: 1, replicas: 3, mayStop: false },
  { members: 4, down: 1, replicas: 4, mayStop: false },
  { members: 5, down: 1, replicas: 5, mayStop: true },
  { members: 5, down: 2, replicas: 5, mayStop: false },
  { members: 1, down: 0, replicas: 1, mayStop: true },
  { members: 2, down: 0, replicas: 2, mayStop: true },
  { members: 2, down: 0, replicas: 3, mayStop: false },
])("with $down of $members members down and $replicas pods, a member may stop: $mayStop", (row) => {
  expect(canStopOneMember(row.members, row.down, row.replicas)).toBe(row.mayStop);
});

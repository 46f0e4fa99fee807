import type { EmbeddedNode } from "@quorate/node";
import { expect, it, vi } from "vitest";
import { clientError } from "../log/logs.test-support.ts";
import { createMembership } from "./membership.ts";
import type { NodeLog } from "./open-node.ts";
import type { Roster } from "./roster.ts";

const seats = [
  { id: 1n, peerUrl: "url1", node: { name: "m1" }, hasJoined: true },
  { id: 2n, peerUrl: "url2", node: { name: "m2" }, hasJoined: false, admission: { isLearner: true } },
];
const roster = { read: async () => ({ cluster: { members: [] }, seats }) } as unknown as Roster;

it.each(["UNSAFE_RECONFIG", "MEMBER_UNREACHABLE", "NO_QUORUM"])(
  "forces no change, and reports %s as etcd's error with the cause in the log",
  async (reason) => {
    const [change, log] = [vi.fn<() => Promise<never>>().mockRejectedValue(clientError(reason)), vi.fn<NodeLog>()];
    const membership = createMembership(
      { addMember: change, removeMember: change } as unknown as EmbeddedNode,
      roster,
      log,
    );
    const unhealthy = { code: 14, message: "etcdserver: unhealthy cluster" };
    await expect(membership.removeMember(1n)).rejects.toMatchObject(unhealthy);
    await expect(membership.promoteMember(2n)).rejects.toMatchObject(unhealthy);
    expect(change.mock.calls).toEqual([["m1"], ["m2", "url2"]]);
    expect(log.mock.calls.map(([{ message }]) => message)).toEqual([
      `refusing to remove m1: ${reason}`,
      `refusing to promote m2: ${reason}`,
    ]);
  },
);

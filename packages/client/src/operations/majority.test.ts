import { expect, it } from "vitest";
import { smallClusterWaitMs, stragglerWaitMs } from "../limits.ts";
import { type Vote, rankClusters, waitForPendingMs } from "./majority.ts";

/** Parses votes such as `a3 b1`: the ID of a cluster, and the number of its members. */
function votesOf(text: string): Vote[] {
  return text.split(" ").map(([clusterId = "", members], index) => ({
    url: `n${index}`,
    header: { clusterId, member: `n${index}`, epoch: 1 },
    members: Number(members),
  }));
}

it.each([
  ["that of most endpoints", "a5 b2 b2", "b"],
  ["then that with the most members", "a1 b3", "b"],
  ["then that of the first endpoint", "a3 b3", "a"],
])("the best cluster is %s", (_, votes, best) => {
  expect(rankClusters(votesOf(votes))[0]?.[0]?.header?.clusterId).toBe(best);
});

it.each([
  ["not at all once a majority agrees", "a3 a3", 1, 3, 0],
  ["not at all if the others refuse connections", "a1", 0, 3, 0],
  ["briefly after a cluster that most endpoints can belong to", "a3", 1, 2, stragglerWaitMs],
  ["briefly if such a cluster wins a tie", "b1 a3", 1, 3, stragglerWaitMs],
  ["longer after a smaller cluster", "b1", 2, 3, smallClusterWaitMs],
])("the client waits for its other endpoints %s", (_, votes, pending, total, waitMs) => {
  expect(waitForPendingMs(votesOf(votes), pending, total)).toBe(waitMs);
});

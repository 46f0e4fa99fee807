import { expect, it } from "vitest";
import { runChecks } from "../checks.ts";
import { gateSeedsOf } from "../seed-profiles.ts";

it("the replica simulator finds no violation in the first seeds of each profile", async () => {
  expect(await runChecks(gateSeedsOf("simulator"))).toEqual([]);
});

it("the replica simulator decides a history in which an outage left 25 outcomes unknown", async () => {
  expect(await runChecks([{ by: "simulator", seed: 56009311 }])).toEqual([]);
});

it("the replica simulator allows a change the time that its rate limit requires for large values", async () => {
  expect(await runChecks([{ by: "simulator", seed: 105000474 }])).toEqual([]);
});

it("a bootstrap below format level 7 finishes although its founder crashes in the joint configuration", async () => {
  expect(await runChecks([{ by: "simulator", seed: 122001740 }])).toEqual([]);
});

it("the replica simulator counts a vote that its proposer's next round overwrote during a slow sync", async () => {
  expect(await runChecks([{ by: "simulator", seed: 126034008 }])).toEqual([]);
});

it("a moved member that has become a witness records its address through the new voters", async () => {
  expect(await runChecks([{ by: "simulator", seed: 128003639 }])).toEqual([]);
});

it("local transactions do not keep interrupting a repair whose ticket holds back the other nodes", async () => {
  expect(await runChecks([{ by: "simulator", seed: 128002787 }])).toEqual([]);
});

it("the only remaining member calls a wiped founder, although its polls wait for a quorum", async () => {
  expect(await runChecks([{ by: "simulator", seed: 129004528 }])).toEqual([]);
});

it("a scan ends when its node's store is reformatted", async () => {
  expect(await runChecks([{ by: "simulator", seed: 129008122 }])).toEqual([]);
});

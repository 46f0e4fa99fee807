import { type ProposerId, quorumOf } from "@quorate/synod";
import { expect, it } from "vitest";
import type { ResponseBody } from "../api/frame.ts";
import { memberOf } from "../test-support/acceptor.test-support.ts";
import { AdaptiveTimeout } from "./adaptive-timeout.ts";
import { Peers } from "./peers.ts";
import { Phase, type QuorumContext } from "./phase.ts";

const roundMs = 1_000;

it.each([
  ["waits for a distant member", -100, roundMs],
  ["does not wait for a member that sends frames, but no responses", -roundMs, roundMs / 50],
])("a phase whose verdict is of little use %s", (_, respondedAtMs, endedAtMs) => {
  const members = ["a", "b", "c"].map((name) => memberOf(name));
  const stores = members.map(({ store }) => store);
  const [peers, third] = [new Peers(), memberOf("c").store];
  peers.recordFrame(third, "p" as ProposerId, respondedAtMs);
  peers.recordResponse(third, 1, undefined);
  peers.recordFrame(third, "p" as ProposerId, 0);
  let nowMs = 0;
  const ends: (readonly [number, string])[] = [];
  const phase = new Phase({
    quorumContext: { members, quorum: quorumOf(stores) } as Partial<QuorumContext> as QuorumContext,
    rule: {
      counts: (body): body is ResponseBody => body.kind === "committed",
      verdict: (__, responses) => ({ kind: responses.length < 2 ? "pending" : "won" }),
      prefersMore: ({ kind }) => kind === "won",
    },
    options: {},
    timeouts: new AdaptiveTimeout(roundMs),
    clock: { now: () => nowMs },
    firstAttempt: 1,
    onEnd: (__, { kind }) => ends.push([nowMs, kind]),
  });
  phase.add({ body: { kind: "read", key: "k" }, onVerdict: () => {} });
  for (const store of stores.slice(0, 2)) phase.recordResponse(store, { kind: "committed" }, 0);
  while (!phase.isOver) {
    nowMs = phase.dueMs;
    phase.timeOut(peers);
  }
  expect(ends).toEqual([[endedAtMs, "won"]]);
});

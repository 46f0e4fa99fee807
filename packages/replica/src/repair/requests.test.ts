import type { Member, NodeId } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import type { FencedBody } from "../api/frame.ts";
import type { Context } from "../peers/exchange.ts";
import { type RepairRequestsOptions, compareWithMembers } from "./requests.ts";

const member: Member = { node: "n2" as NodeId, store: "s2" as StoreId, address: "http://n2" };
const range = {
  after: undefined,
  end: undefined,
  entries: [],
  standing: { isBehind: false, missing: 0, comparedMs: 0 },
};
const timeoutMs = 100;

/** Creates repair requests to a member that is alive and never responds, with a manually advanced clock. */
function createFixture() {
  let nowMs = 0;
  let timers: { readonly atMs: number; readonly task: () => void }[] = [];
  const asked: FencedBody["kind"][] = [];
  const member = { lastFrameAtMs: Number.POSITIVE_INFINITY };
  const requests: RepairRequestsOptions = {
    exchange: {
      request: (_members, _context, body) => {
        asked.push(body.kind as FencedBody["kind"]);
        return () => undefined;
      },
      notify: () => undefined,
      lastAttempt: 0,
      waits: new Set(),
    },
    peers: { queueMovedAtMs: () => Number.NEGATIVE_INFINITY },
    clock: {
      now: () => nowMs,
      defer: (task) => task(),
      after: (delayMs, task) => {
        const timer = { atMs: nowMs + delayMs, task };
        timers.push(timer);
        return () => {
          timers = timers.filter((other) => other !== timer);
        };
      },
    },
    timeoutMs,
    hasReceivedSince: (_, sinceMs) => member.lastFrameAtMs > sinceMs,
    onRetry: () => undefined,
  };
  const advancePastTimeout = (): void => {
    nowMs += 5 * timeoutMs;
    const due = timers.filter(({ atMs }) => atMs <= nowMs);
    timers = timers.filter(({ atMs }) => atMs > nowMs);
    for (const { task } of due) task();
  };
  return { requests, asked, member, wait: advancePastTimeout };
}

describe("a repair request that times out", () => {
  it("is retried if the member is still sending other messages", () => {
    const { requests, asked, wait: advancePastTimeout } = createFixture();
    void compareWithMembers(requests, [member], {} as Context, range);
    advancePastTimeout();
    expect(asked).toEqual(["compare", "compare"]);
  });

  it.each([
    [timeoutMs / 2, ["compare"]],
    [2 * timeoutMs, ["compare", "compare"]],
  ])("is not retried because of a frame that was already in flight (last frame at %d ms)", (atMs, expected) => {
    const { requests, asked, member: state, wait: advancePastTimeout } = createFixture();
    void compareWithMembers(requests, [member], {} as Context, range);
    state.lastFrameAtMs = atMs;
    advancePastTimeout();
    expect(asked).toEqual(expected);
  });
});

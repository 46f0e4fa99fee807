import { zeroBallot } from "@quorate/synod";
import { expect, it } from "vitest";
import { memberOf } from "../test-support/acceptor.test-support.ts";
import { CopyTraffic } from "./copy-traffic.ts";

const roundTripMs = 100;
const member = memberOf("d");

function createTraffic() {
  const clock = { nowMs: 0, now: () => clock.nowMs };
  const peers = { roundTripMsOf: () => roundTripMs, quorumRoundTripMs: () => roundTripMs };
  const traffic = new CopyTraffic({ self: memberOf("a").store, clock, peers, roundMs: 1_000, pageBytesMax: 1e6 }, 100);
  /** Reads pages that each take `tookMs`. Returns the registers requested in the last one, and the pause after it. */
  const scan = (name: string, pages: number, tookMs: number): unknown[] => {
    const { body, onPage } = traffic.requestPage({
      kind: "scan",
      epoch: 2,
      member: memberOf(name),
      after: undefined,
      values: false,
    });
    clock.nowMs += tookMs;
    onPage({ keys: [], ballots: [], values: undefined, end: undefined, total: 0 });
    return pages > 1 ? scan(name, pages - 1, tookMs) : [body.kind === "scan" && body.entriesMax, traffic.pauseMs];
  };
  return { clock, traffic, scan };
}

it("pages grow to their maximum while stores respond promptly, even distant ones", () => {
  const { scan } = createTraffic();
  expect(scan("b", 1, 3)).toEqual([128, 0]);
  expect(scan("c", 1, 200)).toEqual([128, 0]);
  expect(scan("b", 5, 3)).toEqual([1_024, 0]);
  expect(scan("c", 20, 220)).toEqual([1_024, 0]);
});

it("pages become small and infrequent while a store is busy, within limits", () => {
  const { scan } = createTraffic();
  scan("b", 5, 3);
  expect(scan("b", 2, 30)).toEqual([512, 17]);
  expect(scan("b", 100, 30)).toEqual([128, 17]);
  expect(scan("b", 1, 10_000)).toEqual([128, 100]);
  expect(scan("b", 1, 3)).toEqual([128, 0]);
});

it.each([
  ["is not sent", undefined, 0],
  ["is then sent over a free link", 0, 1],
  ["is then sent and waits in a queue", 1_000, -1],
])("the window is measured correctly if a batch of recent writes %s (R54)", (_, queuedMs, direction) => {
  const { clock, traffic } = createTraffic();
  const sendBatch = (batch: number, delayMs: number | undefined, isRecent: boolean): void => {
    const copies = { keys: ["k"], ballots: [zeroBallot], values: [new Uint8Array(traffic.windowBytes)] };
    traffic.recordBatches([batch], [{ kind: "fill", epoch: 2, member, batch, copies }]);
    if (isRecent) {
      traffic.ignoreBatch(batch);
      clock.nowMs += 3 * roundTripMs;
    }
    if (delayMs !== undefined) {
      if (isRecent) traffic.recordLackingCopies(batch, copies);
      clock.nowMs += roundTripMs + delayMs;
      traffic.recordAcknowledgement(batch, member.store);
    }
    traffic.recordBatches([], []);
  };
  sendBatch(0, 0, false);
  const bytesBefore = traffic.windowBytes;
  sendBatch(1, queuedMs, true);
  expect(Math.sign(traffic.windowBytes - bytesBefore)).toBe(direction);
});

import { zeroBallot } from "@quorate/synod";
import { expect, it } from "vitest";
import { memberOf } from "../test-support/acceptor.test-support.ts";
import { CopyTraffic } from "./copy-traffic.ts";

const roundTripMs = 100;

it.each([
  ["is not sent", undefined, 0],
  ["is then sent over a free link", 0, 1],
  ["is then sent and waits in a queue", 1_000, -1],
])("the window is measured correctly if a batch of recent writes %s (R54)", (_, queuedMs, direction) => {
  let nowMs = 0;
  const member = memberOf("d");
  const peers = { roundTripMsOf: () => roundTripMs, quorumRoundTripMs: () => roundTripMs };
  const options = { self: memberOf("a").store, clock: { now: () => nowMs }, peers, roundMs: 1_000, pageBytesMax: 1e6 };
  const traffic = new CopyTraffic(options, 0);
  const sendBatch = (batch: number, delayMs: number | undefined, isRecent: boolean): void => {
    const copies = { keys: ["k"], ballots: [zeroBallot], values: [new Uint8Array(traffic.windowBytes)] };
    traffic.recordBatches([batch], [{ kind: "fill", epoch: 2, member, batch, copies }]);
    if (isRecent) {
      traffic.ignoreBatch(batch);
      nowMs += 3 * roundTripMs;
    }
    if (delayMs !== undefined) {
      if (isRecent) traffic.recordLackingCopies(batch, copies);
      nowMs += roundTripMs + delayMs;
      traffic.recordAcknowledgement(batch, member.store);
    }
    traffic.recordBatches([], []);
  };
  sendBatch(0, 0, false);
  const bytesBefore = traffic.windowBytes;
  sendBatch(1, queuedMs, true);
  expect(Math.sign(traffic.windowBytes - bytesBefore)).toBe(direction);
});

import type { Member, NodeId } from "@quorate/membership";
import { type StoreId, quorumOf } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import type { RequestBody } from "../api/frame.ts";
import type { OnResponse } from "../peers/exchange.ts";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { Streams } from "./streams.ts";

const [a, b, c] = ["a", "b", "c"] as StoreId[] as [StoreId, StoreId, StoreId];
const members = [a, b, c].map((store): Member => ({ store, node: store as string as NodeId, address: store }));
const all = { from: "", end: undefined };

/** Creates streams for three members, of which those in `unresponsive` never respond. */
function createStreams(unresponsive: Set<StoreId>) {
  const clock = createManualClock();
  const context = { cluster: "c", epoch: 1, configuration: "1" };
  const asked: RequestBody[] = [];
  const streams = new Streams({
    exchange: {
      openAttempt: ({ store }: Member, _: unknown, respond: OnResponse) => ({
        send: (body) => {
          asked.push(body);
          if (unresponsive.has(store) || body.kind !== "follow") return;
          respond(store, { kind: "told", number: body.number, after: 7, upTo: 7, keys: [], ballots: [] });
        },
        cancel: () => {},
      }),
    },
    currentConfiguration: { dataQuorumContext: () => ({ context, members, quorum: quorumOf([a, b, c]), since: 1 }) },
    peers: { isKnown: () => true },
    clock,
    onAcceptReported: () => {},
    onChange: () => {},
  });
  return { streams, clock, asked };
}

describe("accept notification streams", () => {
  it("end a member's notification sequence when it times out, and start a new one at its next response", async () => {
    const unresponsive = new Set<StoreId>([c]);
    const { streams, clock } = createStreams(unresponsive);
    const number = streams.subscribe(all);
    await clock.settle();
    const run = streams.runs(number).get(b) ?? 0;
    expect([...streams.runs(number).keys()]).toEqual([a, b]);
    unresponsive.add(b);
    await clock.advance(2_500);
    expect(streams.hasAcknowledged(b, run, number)).toBe(true);
    await clock.advance(1_500);
    expect([streams.hasAcknowledged(b, run, number), streams.hasQuorum(number)]).toEqual([false, false]);
    unresponsive.clear();
    await clock.advance(1_000);
    expect([streams.hasAcknowledged(b, run, number), streams.hasQuorum(number)]).toEqual([false, true]);
  });

  it("renew each subscription about once per second, and stop when no range is watched", async () => {
    const { streams, clock, asked } = createStreams(new Set());
    streams.subscribe(all);
    await clock.advance(4_900);
    expect(asked).toHaveLength(15);
    streams.narrow(undefined);
    await clock.advance(5_000);
    expect(asked).toHaveLength(15);
  });
});

import type { ConfigurationEntry } from "@quorate/membership";
import { describe, expect, it, onTestFinished } from "vitest";
import type { ResponseBody, FencedBody, AcceptNotification } from "../api/frame.ts";
import { emptyEnvelope, encodeEnvelope } from "../encoding/envelope.ts";
import { ballotOf, buildChangeEntries, startMember } from "../test-support/acceptor.test-support.ts";
import { startScriptedMember } from "../test-support/scripted.test-support.ts";

const subscribeRequest = (number: number, from = "", end?: string): FencedBody => ({
  kind: "follow",
  from,
  end,
  number,
});
const acceptRequest = (key: string, counter: number): FencedBody => ({
  kind: "accept",
  key,
  ballot: ballotOf(counter),
  value: Uint8Array.of(counter),
  next: undefined,
});

/** Returns the notifications among the responses. Each names the range of store batches that it covers. */
function notificationsIn(responses: readonly ResponseBody[]): readonly AcceptNotification[] {
  return responses.flatMap((response) => (response.kind === "told" ? [response] : []));
}

describe("AcceptPublisher", () => {
  it("covers at least one batch with every non-empty notification, so that a lost one leaves a gap", async () => {
    const test = await startMember();
    const first = test.request(subscribeRequest(1), test.first);
    await test.clock.settle();
    // The renewal arrives between two accepts of the same batch.
    test.request(acceptRequest("a", 5), test.first);
    const second = test.request(subscribeRequest(2), test.first);
    test.request(acceptRequest("b", 6), test.first);
    await test.clock.settle();
    const notifications = [...notificationsIn(first), ...notificationsIn(second)];
    expect(notifications.flatMap(({ keys }) => keys)).toEqual(["a", "b"]);
    expect(notifications.filter(({ keys, after, upTo }) => keys.length > 0 && after >= upTo)).toEqual([]);
  });

  it("keeps the wider key range if an older subscription request for a narrower one arrives late", async () => {
    const test = await startMember();
    test.request(subscribeRequest(2), test.first);
    await test.clock.settle();
    const late = test.request(subscribeRequest(1, "a", "b"), test.first);
    await test.clock.settle();
    test.request(acceptRequest("x", 5), test.first);
    await test.clock.settle();
    expect(notificationsIn(late).flatMap(({ keys }) => keys)).toEqual(["x"]);
  });

  it("stops notifying a subscriber once the replica adopts another configuration (R2)", async () => {
    const { replica, clock, request, self, b, last } = await startScriptedMember();
    onTestFinished(() => replica.close());
    const write = async (key: string, entry: ConfigurationEntry): Promise<void> => {
      const ballot = ballotOf(5, entry.configuration.epoch);
      const value = encodeEnvelope({ ...emptyEnvelope, ballot, version: 1, payload: Uint8Array.of(1) });
      const responses = request(b, entry, { kind: "accept", key, ballot, value, next: undefined });
      await clock.settle();
      expect(responses).toMatchObject([{ kind: "accepted" }]);
    };
    const subscription = request(b, last, subscribeRequest(1));
    await clock.settle();
    await write("before", last);
    const { joint } = buildChangeEntries(last, [self, b]);
    request(b, joint, { kind: "adopt", links: [last, joint] });
    await clock.settle();
    await write("after", joint);
    expect(notificationsIn(subscription).flatMap(({ keys }) => keys)).toEqual(["before"]);
  });
});

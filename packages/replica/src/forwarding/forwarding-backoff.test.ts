import type { Ballot } from "@quorate/synod";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { buildChangeEntries } from "../test-support/acceptor.test-support.ts";
import { testLimits } from "../test-support/cluster.test-support.ts";
import { encodeEnvelope } from "../encoding/envelope.ts";
import type { ResponseBody, RequestBody } from "../api/frame.ts";
import { type Forwarding, processOf, startForwardingNode } from "./forwarding.test-support.ts";
import { append, rivalEnvelope } from "../proposer/proposer.test-support.ts";

let node: Forwarding;
beforeEach(async () => {
  node = await startForwardingNode();
});
afterEach(() => node.replica.close());

/** Returns a ballot of b that is higher than the given one. */
const higherBallotOfB = (ballot: Ballot, by = 5): Ballot => ({
  ...ballot,
  counter: ballot.counter + by,
  proposer: processOf(node.b),
});

/** Makes the local store accept a round of b, and promise b the next one. */
async function acceptRoundOfB(ballot: Ballot, link = node.last): Promise<void> {
  const value = encodeEnvelope(rivalEnvelope("x", 25));
  node.request(node.b, link, { kind: "accept", key: "k", ballot, value, next: higherBallotOfB(ballot, 1) });
  await node.clock.settle();
}

/**
 * Returns the kinds of the requests that b and c receive without the clock advancing. Forwarded operations are
 * declined, and the callback supplies the responses to prepares.
 */
async function failAllRequests(
  respond: (prepare: Ballot) => ResponseBody | Promise<ResponseBody>,
): Promise<readonly RequestBody["kind"][]> {
  const kinds: RequestBody["kind"][] = [];
  // Bound the loop, because a node without backoff would retry indefinitely.
  while (kinds.length < 20) {
    const asked = await node.take("forward", "prepare", "accept");
    const [first] = asked;
    if (first === undefined) break;
    const { body } = first.request;
    kinds.push(body.kind);
    const reply = body.kind === "prepare" ? await respond(body.ballot) : ({ kind: "declined" } as const);
    for (const sent of asked) node.respondTo(sent, reply);
  }
  return kinds;
}

describe("forwarding: a node whose rounds fail while another node holds the promise", () => {
  it("backs off after each round if its operation cannot be forwarded", async () => {
    node.replica.change("k", append("a"), node.clock.now() + 10_000).catch(() => undefined);
    for (let round = 1; round <= 5; round++) {
      const kinds = await failAllRequests((prepare) => ({ kind: "conflict", highest: higherBallotOfB(prepare) }));
      expect(kinds).toEqual(["prepare"]);
      await node.clock.advance(testLimits.backoffMaxMs);
    }
  });

  it("backs off after each round if forwarding is declined and no member votes", async () => {
    node.startAppend("a");
    for (let round = 1; round <= 5; round++) {
      const kinds = await failAllRequests(async (prepare) => {
        await acceptRoundOfB(higherBallotOfB(prepare));
        return { kind: "refused", why: "not-voting", detail: "a test" };
      });
      expect(kinds).toEqual(["forward", "prepare"]);
      // This is the longest backoff after a rejection, and is shorter than the forwarding timeout for b.
      await node.clock.advance(4 * testLimits.backoffMinMs);
    }
  });

  it("does not forward an operation that has been in doubt since an earlier epoch", async () => {
    node.startAppend("a");
    const [sent] = await node.take("forward");
    const { joint, last } = buildChangeEntries(node.last, [node.self, node.b]);
    node.request(node.b, last, { kind: "adopt", links: [joint, last] });
    await node.clock.settle();
    await acceptRoundOfB({ ...node.ballotOfB(60), epoch: last.configuration.epoch }, last);
    await node.reply(sent, { kind: "declined" });
    for (let round = 1; round <= 5; round++) {
      const kinds = await failAllRequests((prepare) => ({ kind: "conflict", highest: higherBallotOfB(prepare) }));
      expect(kinds).toEqual(["prepare"]);
      await node.clock.advance(testLimits.backoffMaxMs);
    }
  });
});

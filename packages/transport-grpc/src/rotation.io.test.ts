import { useEventLoopClock } from "@quorate/harness/clock";
import { sleep } from "@quorate/primitives";
import type { Frame, PeerConnection, StoreId } from "@quorate/replica";
import { afterEach, beforeEach, expect, it } from "vitest";
import type { PeerAuthentication } from "./authentication.ts";
import { cleanUp, isKind, openTcpProxy, openTestbed, requestFrame } from "./peers.test-support.ts";
import { type GrpcPeer, type GrpcTestbed, advanceUntil } from "./testbed.test-support.ts";

beforeEach(useEventLoopClock);
afterEach(cleanUp);

/** Starts a peer that requires its newest key and presents all of them. It trusts every store that is not `removed`. */
async function startKeyHolder(testbed: GrpcTestbed, node: string, removed: readonly string[] = []) {
  const keys = ["a"];
  /** The credential of each stream that was accepted. */
  const credentials: (string | undefined)[] = [];
  const received: { readonly number: number; readonly from: PeerConnection }[] = [];
  const isTrusted = (store: StoreId): boolean => !removed.some((name) => store === `store-${name}`);
  const authentication: PeerAuthentication = {
    credential: () => keys.join(),
    refusalOf: ({ credential = "" }) => (credential.split(",").includes(keys[0] ?? "") ? undefined : "outdated key"),
    accepted: ({ credential }) => void credentials.push(credential),
    mayRenew: (caller, store) => authentication.refusalOf(caller) !== undefined && isTrusted(store),
    isTrustedAt: (_, store) => isTrusted(store),
  };
  const receive = ({ messages }: Frame, from: PeerConnection): void =>
    void received.push(...messages.map(({ attempt }) => ({ number: attempt, from })));
  const peer = await testbed.start({ node, receive, authentication });
  return {
    ...peer,
    credentials,
    received,
    numbers: () => received.map(({ number }) => number),
    send(connection: PeerConnection | undefined, number: number, bytes = 0): void {
      const frame = requestFrame(number, new Uint8Array(bytes));
      connection?.send({ ...frame, from: { ...frame.from, store: `store-${node}` as StoreId } });
    },
    learn(key: string): void {
      keys.unshift(key);
      peer.transport.reauthenticate();
    },
  };
}

/** Starts two peers, of which the caller has an open stream to the callee. Frame 1 has passed in both directions. */
async function startPair({ removed = [] as readonly string[], hasProxy = false } = {}) {
  const testbed = openTestbed();
  const [caller, callee] = [await startKeyHolder(testbed, "n1", removed), await startKeyHolder(testbed, "n2", removed)];
  const proxy = hasProxy ? await openTcpProxy(callee.address) : undefined;
  const link = caller.transport.connect(proxy?.address ?? callee.address);
  caller.send(link, 1);
  await advanceUntil(() => callee.received.length === 1);
  const inbound = callee.received[0]?.from;
  callee.send(inbound, 1);
  await advanceUntil(() => caller.received.length === 1);
  return { testbed, caller, callee, link, inbound, proxy };
}

const upTo = (last: number): number[] => Array.from({ length: last }, (_, index) => index + 1);
const endedStreams = ({ events }: GrpcPeer): number => events.filter(isKind("peer-down")).length;

it.each(["caller", "callee"] as const)(
  "a new key loses, repeats or reorders no frame if the %s learns it first",
  async (first) => {
    const { testbed, caller, callee, link, inbound } = await startPair();
    let last = 1;
    // Each burst exceeds what the queues pass to gRPC at a time. Responses use the first stream's link throughout.
    const sendBurst = (frames = 8): void => {
      for (let count = 0; count < frames; count++) {
        caller.send(link, ++last, 50_000);
        callee.send(inbound, last, 50_000);
      }
    };
    for (const [index, key] of ["b", "c"].entries()) {
      for (const peer of first === "caller" ? [caller, callee] : [callee, caller]) {
        sendBurst();
        peer.learn(key);
        sendBurst();
        await sleep(testbed.clock, 1);
      }
      await advanceUntil(
        () => endedStreams(callee) > index,
        () => sendBurst(1),
      );
      sendBurst();
      await advanceUntil(() => callee.received.length >= last && caller.received.length >= last);
    }
    expect(callee.numbers()).toEqual(upTo(last));
    // A response on the new stream may overtake the last ones on the old stream.
    expect(caller.numbers().toSorted((a, b) => a - b)).toEqual(upTo(last));
    expect(callee.credentials).toEqual(["a", "b,a", "c,b,a"]);
    expect(endedStreams(caller)).toBe(0);
  },
);

it("an idle stream is renewed too, so that a late response still arrives", async () => {
  const { caller, callee, inbound } = await startPair();
  for (const peer of [callee, caller]) peer.learn("b");
  await advanceUntil(() => endedStreams(callee) === 1);
  callee.send(inbound, 2);
  await advanceUntil(() => caller.received.length === 2);
});

it("a key that changes again during a renewal is presented too", async () => {
  const { caller, callee, link } = await startPair();
  caller.learn("b");
  await advanceUntil(() => callee.credentials.length === 2);
  for (const peer of [caller, callee]) peer.learn("c");
  await advanceUntil(() => endedStreams(callee) === 2);
  expect([callee.credentials.at(-1), endedStreams(caller)]).toEqual(["c,b,a", 0]);
  caller.send(link, 2);
  await advanceUntil(() => callee.received.length === 2);
});

it("the new stream takes over, and sends unanswered frames again, if the old one does not end", async () => {
  const { caller, callee, link, proxy } = await startPair({ hasProxy: true });
  proxy?.freeze();
  caller.send(link, 2);
  caller.learn("b");
  await advanceUntil(() => callee.received.length === 2);
  expect(callee.credentials).toEqual(["a", "b,a"]);
});

it("a removed peer loses its stream at once, and cannot open another", async () => {
  const { caller, callee, link } = await startPair({ removed: ["n1"] });
  callee.learn("b");
  caller.send(link, 2);
  await caller.waitForEvent(isKind("refused"));
  expect(callee.numbers()).toEqual([1]);
});

it("the stream to a removed peer ends at once, and that peer is not sent the new key", async () => {
  const { testbed, caller, callee, inbound } = await startPair({ removed: ["n2"] });
  caller.learn("b");
  callee.send(inbound, 2);
  await sleep(testbed.clock, 1_000);
  expect([caller.numbers(), callee.credentials]).toEqual([[1], ["a"]]);
});

it("a trusted peer that does not renew its stream in time loses it", async () => {
  const { testbed, caller, callee, link } = await startPair();
  callee.learn("b");
  await sleep(testbed.clock, 9_000);
  callee.transport.reauthenticate();
  expect(endedStreams(caller)).toBe(0);
  await caller.waitForEvent(isKind("peer-down"));
  caller.send(link, 2);
  await caller.waitForEvent(isKind("refused"));
  expect(callee.numbers()).toEqual([1]);
});

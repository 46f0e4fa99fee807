import { afterEach, expect, it } from "vitest";
import { type Change, type Command, type Commands, PendingDecision } from "../api/change.ts";
import type { Frame } from "../api/frame.ts";
import type { Clock, PeerConnection, Transport } from "../api/ports.ts";
import { decodeText, encodeText } from "../encoding/text.ts";
import type { TestNode } from "../test-support/cluster.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

let cluster: VirtualCluster;
let time: Clock;
afterEach(() => cluster.close());

const sleep = (ms: number): Promise<void> => new Promise((resolve) => void time.after(ms, resolve));

const increment: Change<string> = (current) => {
  const next = String(Number(current === undefined ? 0 : decodeText(current.payload)) + 1);
  return { kind: "write", payload: encodeText(next), output: next };
};

/** Returns an increment that a slow worker process computes, for one content at a time. */
function slowIncrement(tookMs: number): Change<string> {
  let computedFor: string | undefined;
  return (current) => {
    if (current instanceof PendingDecision) return new PendingDecision<string>(Promise.resolve());
    const content = current === undefined ? "" : decodeText(current.payload);
    if (computedFor === content) return increment(current);
    return new PendingDecision<string>(sleep(tookMs).then(() => void (computedFor = content)));
  };
}

const command: Command<string> = { encode: () => encodeText("+"), decode: decodeText };
const slowCommands =
  (tookMs: number): Commands =>
  () => {
    const change = slowIncrement(tookMs);
    return (current) => {
      const decision = change(current);
      if (decision instanceof PendingDecision) return decision as PendingDecision<never>;
      return { ...decision, output: encodeText(decision.output) };
    };
  };

/** Wraps a transport so that every frame takes 2 ms. */
function withLatency(transport: Transport, clock: Clock): Transport {
  time = clock;
  const links = new Map<string, PeerConnection>();
  return {
    connect: (address) => {
      const link = transport.connect(address);
      const far = links.get(address) ?? {
        protocol: 9,
        localProtocol: 9,
        send: (frame: Frame) => void clock.after(2, () => link.send(frame)),
      };
      links.set(address, far);
      return far;
    },
    listen: (receive) => transport.listen(receive),
    close: () => transport.close(),
  };
}

async function start(tookMs: number): Promise<readonly [TestNode, TestNode]> {
  cluster = await startVirtualCluster(["a", "b", "c"], 5, { commands: slowCommands(tookMs), transport: withLatency });
  const [a, b] = cluster.nodes as [TestNode, TestNode];
  for (let count = 0; count < 3; count++) await cluster.change(a, "k", increment);
  return [a, b];
}

it("a proposer that is busy with its own changes does not starve a slow change forwarded to it", async () => {
  const [a, b] = await start(1);
  await b.replica.read("k", cluster.now() + 5_000);
  let isOver = false;
  // Started at different times, so that an operation always waits when a round begins.
  const busy = Array.from({ length: 8 }, async (_, index) => {
    await sleep(index * 0.7);
    while (!isOver) {
      await cluster.change(a, "k", increment);
      await sleep(0.4);
    }
  });
  const tookMs: number[] = [];
  for (let count = 0; count < 10; count++) {
    const startedAt = cluster.now();
    await b.replica.change("k", increment, startedAt + 5_000, command);
    tookMs.push(cluster.now() - startedAt);
  }
  isOver = true;
  await Promise.all(busy);
  // If these took longer, b would take the key over, and a's operations would wait instead.
  expect(Math.max(...tookMs)).toBeLessThan(50);
  expect(b.events.some((event) => event.kind === "forwarded" && event.end === "chosen")).toBe(true);
});

it("a slow change restarts its round after a long wait, even if a forwarded change was declined meanwhile", async () => {
  const [a, b] = await start(9_000);
  await b.replica.read("k", cluster.now() + 5_000);
  await cluster.remove(a, "k");
  const slow = cluster.change(a, "k", slowIncrement(9_000), 40_000);
  await sleep(5);
  const shortDeadline = b.replica
    .change("k", slowIncrement(9_000), cluster.now() + 45, command)
    .catch(() => "given up");
  // By then the deleted key has been collected, together with the promise that the round would have used.
  await expect(slow).resolves.toMatchObject({ output: "1" });
  await shortDeadline;
});

import type { Frame, PeerConnection, Transport } from "@quorate/replica";
import { describe, expect, it } from "vitest";
import { Network } from "./network.ts";
import { type Faults, noFaults } from "../plan.ts";
import { streamOf } from "../random.ts";
import { Owner, VirtualTime } from "./virtual-time.ts";

function frameOf(durable: number): Frame {
  const messages = [{ kind: "question", attempt: 1, body: { kind: "probe" } }] as const;
  const from = { node: "n", store: "s" as never, process: "p" as never };
  return { cluster: "", from, to: "", epoch: 0, configuration: "", durable, seen: [], messages };
}

interface Peer {
  readonly owner: Owner;
  readonly transport: Transport;
  readonly received: number[];
  readonly waysBack: PeerConnection[];
}

function openNetwork(faults: Partial<Faults> = {}, delayMs: number = 1) {
  const time = new VirtualTime();
  const deaths: string[] = [];
  const network = new Network({
    time,
    stream: streamOf(5),
    delayMs,
    faults: () => ({ ...noFaults, ...faults }),
    onFault: () => {},
    onSent: () => {},
    onArrival: () => true,
    carry: undefined,
    die: ({ owner }, why) => {
      owner.alive = false;
      deaths.push(why);
    },
  });
  const connectPeer = (name: string): Peer => {
    const owner = new Owner(name);
    const transport = network.connect(name, name, owner);
    const [received, waysBack]: [number[], PeerConnection[]] = [[], []];
    transport.listen((frame, from) => {
      received.push(frame.durable);
      waysBack.push(from);
    });
    return { owner, transport, received, waysBack };
  };
  return { network, deaths, join: connectPeer, pass: (ms: number) => time.run(() => false, time.nowMs + ms) };
}

const many = Array.from({ length: 40 }, (_, index) => index);

describe("simulated network", () => {
  it("delivers frames in order, and routes a reply to the sending process even if another has taken its address", async () => {
    const { join: connectPeer, pass } = openNetwork({}, 20);
    const [a, b] = [connectPeer("a"), connectPeer("b")];
    for (const number of many) a.transport.connect("b").send(frameOf(number));
    expect(b.received).toEqual([]);
    await pass(500);
    expect(b.received).toEqual(many);
    const successor = connectPeer("a");
    b.waysBack[0]?.send(frameOf(7));
    await pass(500);
    expect([a.received, successor.received]).toEqual([[7], []]);
  });

  it("drops, duplicates and reorders frames according to the fault probabilities", async () => {
    const results: number[][] = [];
    for (const faults of [{ loss: 1 }, { duplicate: 1 }, { reorder: 0.5 }]) {
      const { join: connectPeer, pass } = openNetwork(faults);
      const [a, b] = [connectPeer("a"), connectPeer("b")];
      for (const number of many) a.transport.connect("b").send(frameOf(number));
      await pass(200_000);
      results.push(b.received);
    }
    const [lost, repeated, reordered] = results;
    expect(lost).toEqual([]);
    expect(repeated).toHaveLength(80);
    expect(reordered).not.toEqual(many);
    expect(reordered?.toSorted((x, y) => x - y)).toEqual(many);
  });

  it("delivers late duplicates to the address's current process, and holds some until they are released explicitly", async () => {
    const { join: connectPeer, pass, network } = openNetwork({ late: 1, loss: 1 });
    const [a, b] = [connectPeer("a"), connectPeer("b")];
    for (const number of many) a.transport.connect("b").send(frameOf(number));
    b.owner.alive = false;
    const successor = connectPeer("b");
    await pass(3_100);
    const [soon] = [successor.received.length];
    await pass(200_000);
    expect([b.received, successor.received.length]).toEqual([[], soon]);
    network.deliverKept();
    await pass(3_100);
    expect(soon).toBeGreaterThan(0);
    expect(soon).toBeLessThan(many.length);
    expect(successor.received.toSorted((x, y) => x - y)).toEqual(many);
  });

  it("blocks one direction of a link until the network heals", async () => {
    const { network, join: connectPeer, pass } = openNetwork();
    const [a, b] = [connectPeer("a"), connectPeer("b")];
    network.cut("a", "b");
    a.transport.connect("b").send(frameOf(1));
    b.transport.connect("a").send(frameOf(2));
    await pass(100);
    expect([a.received, b.received]).toEqual([[2], []]);
    network.heal();
    a.transport.connect("b").send(frameOf(3));
    await pass(100);
    expect(b.received).toEqual([3]);
  });

  it("adds the configured delay to a slow link", async () => {
    const { network, join: connectPeer, pass } = openNetwork();
    const [a, b] = [connectPeer("a"), connectPeer("b")];
    network.slow("a", "b", 300);
    a.transport.connect("b").send(frameOf(1));
    await pass(299);
    expect(b.received).toEqual([]);
    await pass(400);
    expect(b.received).toEqual([1]);
  });

  it("delivers a broadcast to only half of the peers if a partial broadcast is injected", async () => {
    const { join: connectPeer, pass } = openNetwork({ thrifty: 1 });
    const peers = ["a", "b", "c", "d", "e"].map((name) => connectPeer(name));
    for (const name of ["b", "c", "d", "e"]) peers[0]?.transport.connect(name);
    for (const name of ["b", "c", "d", "e"]) peers[0]?.transport.connect(name).send(frameOf(1));
    await pass(100);
    expect(peers.map(({ received }) => received.length).reduce((sum, count) => sum + count)).toBe(2);
  });

  it("sends only the first frames of a broadcast during which the sender crashes", async () => {
    const { join: connectPeer, pass, deaths } = openNetwork({ broadcastDeath: 1 });
    const peers = ["a", "b", "c", "d", "e"].map((name) => connectPeer(name));
    for (const name of ["b", "c", "d", "e"]) peers[0]?.transport.connect(name).send(frameOf(1));
    await pass(100);
    const arrived = peers.slice(1).map(({ received }) => received.length);
    expect(arrived.reduce((sum, count) => sum + count)).toBeLessThan(3);
    expect(arrived).toEqual(arrived.toSorted((x, y) => y - x));
    expect(deaths).toEqual(["within a broadcast"]);
  });
});

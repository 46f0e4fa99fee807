import { useEventLoopClock } from "@quorate/harness/clock";
import { describe, expect, it } from "vitest";
import type { PeerConnection, Transport } from "../api/ports.ts";
import { realClock as clock } from "../test-support/real-clock.test-support.ts";
import { frameWith } from "../testing/sample-frames.ts";
import { type TransportBed, transportSuite } from "../testing/transport-suite.ts";
import { createMemoryNetwork } from "./transport.ts";

transportSuite({ describe, it }, async (): Promise<TransportBed> => {
  useEventLoopClock();
  const network = createMemoryNetwork({ clock });
  let started = 0;
  return {
    clock,
    start: async (receive, address = `http://peer-${++started}`) => {
      const transport = network.transport(address);
      transport.listen(receive);
      return { address, transport, stop: async () => network.disconnect(address) };
    },
    stop: async () => undefined,
  };
});

describe("the in-memory network", () => {
  /** Opens two peers on a network whose deferred tasks run only when the test calls `settle`. */
  function openPair() {
    const tasks: (() => void)[] = [];
    const network = createMemoryNetwork({ clock: { defer: (task) => tasks.push(task) } });
    const arrived: string[] = [];
    const open = (address: string): Transport => {
      const transport = network.transport(address);
      transport.listen((frame, from) => {
        arrived.push(`${address} received ${frame.durable}`);
        if (frame.durable === 1) from.send(frameWith([], 2));
      });
      return transport;
    };
    const settle = (): string[] => {
      for (let task = tasks.shift(); task !== undefined; task = tasks.shift()) task();
      return arrived.splice(0);
    };
    return { network, a: open("a"), b: open("b"), settle };
  }

  it("delivers frames in a deferred task", () => {
    const { a, settle } = openPair();
    a.connect("b").send(frameWith([], 0));
    expect(settle()).toEqual(["b received 0"]);
  });

  it("drops frames in both directions during a partition, until it is healed", () => {
    const { network, a, b, settle } = openPair();
    network.cut("a", "b");
    a.connect("b").send(frameWith([], 1));
    b.connect("a").send(frameWith([], 3));
    expect(settle()).toEqual([]);
    network.heal();
    a.connect("b").send(frameWith([], 1));
    expect(settle()).toEqual(["b received 1", "a received 2"]);
  });

  it("passes each frame's source and destination to the filter, and drops what the filter rejects", () => {
    const { network, a, settle } = openPair();
    const seen: string[] = [];
    network.filter((frame, from, to) => {
      seen.push(`${from} to ${to}: ${frame.durable}`);
      return frame.durable === 2 ? "drop" : "deliver";
    });
    a.connect("b").send(frameWith([], 1));
    expect(settle()).toEqual(["b received 1"]);
    expect(seen).toEqual(["a to b: 1", "b to a: 2"]);
    network.filter(undefined);
    a.connect("b").send(frameWith([], 1));
    expect(settle()).toEqual(["b received 1", "a received 2"]);
  });

  it("drops frames to and from a disconnected peer, but delivers those it sent earlier", () => {
    const { network, a, b, settle } = openPair();
    a.connect("b").send(frameWith([], 1));
    b.connect("a").send(frameWith([], 3));
    network.disconnect("b");
    b.connect("a").send(frameWith([], 4));
    expect(settle()).toEqual(["a received 3"]);
  });

  it("never delivers a response to a later peer at the requester's address", () => {
    const { network, a, settle } = openPair();
    const successor = network.transport("b");
    const replyConnections: PeerConnection[] = [];
    successor.listen((_, from) => replyConnections.push(from));
    a.connect("b").send(frameWith([], 1));
    settle();
    network.transport("a").listen(() => expect.unreachable("a response to the stopped peer reached its successor"));
    expect(replyConnections).toHaveLength(1);
    for (const connection of replyConnections) connection.send(frameWith([], 4));
    expect(settle()).toEqual([]);
  });
});

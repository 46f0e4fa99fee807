import { services } from "@quorate/protos/codecs";
import { describe, expect, it } from "vitest";
import { busyLanes, planWith } from "../../store/admission/gate.test-support.ts";
import { VirtualCluster } from "../../testing/virtual-cluster.test-support.ts";
import { gateConnections } from "./gated-connection.ts";
import type { CallEvents, Ending, NodeConnection } from "./port.ts";

const { Session, Standby } = services;
const message = Buffer.alloc(1_000_000);

/** The node has memory for one message, and for the windows of two paused calls. */
async function start() {
  const memory = planWith({ sending: message.length }, { relayWindowBytes: 1e6, relayedBytes: 2.5e6 });
  const cluster = await VirtualCluster.of(["a"], { optionsOf: () => ({ memory }) });
  const node = cluster.node("a");
  const calls: { readonly voter: CallEvents; state: string }[] = [];
  const network: NodeConnection = {
    isOpen: true,
    call(_path, _timeoutMs, voter) {
      const own = { voter, state: "receiving" };
      const set = (state: string) => () => void (own.state = own.state === "cancelled" ? own.state : state);
      calls.push(own);
      return { write: () => true, end() {}, pause: set("paused"), resume: set("receiving"), cancel: set("cancelled") };
    },
    destroy() {},
    retire() {},
  };
  const connection = await gateConnections(node, () => ({ ready: Promise.resolve(network), cancel() {} }))("").ready;
  const endings: Ending[] = [];
  const begin = (path: string, bytes = message.length) => {
    const call = connection!.call(path, 4_000, { message() {}, ended: (ending) => endings.push(ending) });
    const { voter } = calls.at(-1)!;
    voter.arriving?.(bytes);
    return { call, voter };
  };
  return { cluster, node, begin, endings, states: () => calls.map(({ state }) => state) };
}

describe("R86: a large response of a voter", () => {
  it("is received only when there is memory for it, whereas a small one does not wait", async () => {
    const { cluster, node, begin, states } = await start();
    const [first, second] = [begin(Session.Operate.path), begin(Session.Operate.path)];
    begin(Session.Operate.path, 1_000);
    expect(states()).toEqual(["receiving", "paused", "receiving"]);
    first.voter.message(message);
    await cluster.sleep(1);
    expect(states()).toEqual(["receiving", "receiving", "receiving"]);
    second.voter.ended({ kind: "ok" });
    expect(busyLanes(node)).toEqual([]);
  });

  it("does not lose its window to a newer call between two messages", async () => {
    const { cluster, begin, states } = await start();
    const [first, second] = [begin(Session.Operate.path), begin(Session.Operate.path)];
    begin(Session.Operate.path);
    first.voter.message(message);
    await cluster.sleep(1);
    begin(Session.Operate.path);
    second.voter.message(message);
    second.voter.arriving?.(message.length);
    expect(states()).toEqual(["receiving", "paused", "paused", "cancelled"]);
  });

  it("waits only for its latest turn if a message has arrived in spite of the pause", async () => {
    const { cluster, begin, states } = await start();
    const [first, second] = [begin(Session.Operate.path), begin(Session.Operate.path)];
    second.voter.message(message);
    second.voter.arriving?.(message.length);
    await cluster.sleep(1);
    expect(states()).toEqual(["receiving", "paused"]);
    first.voter.message(message);
    await cluster.sleep(1);
    expect(states()).toEqual(["receiving", "receiving"]);
  });

  it("ends its call if there is no memory for another paused one, or a unary call has waited for half of its time", async () => {
    const { cluster, begin, states, endings } = await start();
    const calls = [Session.Operate, Session.Operate, Standby.Call, Standby.Call].map(({ path }) => begin(path));
    expect(states()).toEqual(["receiving", "paused", "paused", "cancelled"]);
    await cluster.sleep(2_100);
    expect(states()).toEqual(["receiving", "paused", "cancelled", "cancelled"]);
    calls[2]?.voter.ended({ kind: "ok" });
    expect(endings).toMatchObject([{ reason: "OVERLOADED", outcome: "unknown" }]);
  });
});

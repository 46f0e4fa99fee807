import { services } from "@quorate/protos/codecs";
import { describe, expect, it, onTestFinished } from "vitest";
import { busyLanes, laneOf, planWith } from "../../store/admission/gate.test-support.ts";
import { StandbyCluster } from "../../testing/standby-cluster.test-support.ts";

const { KV, Watch } = services;
const value = Buffer.alloc(600_000);
const bytesMax = 1_000_000;

async function start() {
  const memory = planWith({ watchEvents: bytesMax });
  const testbed = await StandbyCluster.of(["a"], { optionsOf: () => ({ memory }) });
  const { cluster } = testbed;
  for (let index = 0; index < 5; index++) await testbed.call("a", KV.Put, { key: `large/${index}`, value });
  await testbed.call("a", KV.Put, { key: "small/0", value: Buffer.alloc(100) });
  const { connection } = testbed.connectionTo("a");
  onTestFinished(() => connection.destroy());
  const watch = (prefix: string, isRead: boolean) => {
    const state = { puts: 0, isEnded: false };
    const call = connection.call(Watch.Watch.path, undefined, {
      message(bytes) {
        const events = Watch.Watch.responseDeserialize(bytes).watches.flatMap((one) => one.events);
        state.puts += events.filter(({ kind }) => kind === "PUT").length;
      },
      ended: () => (state.isEnded = true),
    });
    if (!isRead) call.pause();
    call.write(Watch.Watch.requestSerialize({ create: { prefix } }));
    return state;
  };
  const watchMany = (length: number, isRead: boolean) => Array.from({ length }, () => watch("large/", isRead));
  return { testbed, cluster, node: testbed.node("a"), connection, watch, watchMany };
}

describe("R85: watchers of large values", () => {
  it("all receive them in turn", async () => {
    const { cluster, node, watchMany } = await start();
    const watchers = watchMany(30, true);
    await cluster.waitUntil(() => watchers.every(({ puts }) => puts === 5));
    expect([busyLanes(node), laneOf(node, "watch-events").refused]).toEqual([[], 0]);
  });

  it("that do not read exceed their memory by at most one message, and free it when they leave", async () => {
    const { cluster, node, connection, watchMany } = await start();
    watchMany(30, false);
    await cluster.sleep(1_000);
    const { bytes, waiting } = laneOf(node, "watch-events");
    expect([Math.floor(bytes / value.length), waiting]).toEqual([2, 28]);
    connection.destroy();
    await cluster.sleep(1_000);
    expect(busyLanes(node)).toEqual([]);
  });

  it("that do not read delay neither small events nor large requests", async () => {
    const { testbed, cluster, watch, watchMany } = await start();
    watchMany(30, false);
    await cluster.sleep(100);
    const small = watch("small/", true);
    await testbed.call("a", KV.Put, { key: "other", value });
    await cluster.sleep(100);
    expect([small.puts, cluster.node("a").gate.watchEvents.usage.refused]).toEqual([1, 0]);
  });

  it("that do not read delay a later one that reads by one timeout, not by one for each of them", async () => {
    const { cluster, watch, watchMany } = await start();
    watchMany(30, false);
    await cluster.sleep(100);
    const reader = watch("large/", true);
    await cluster.sleep(6_000);
    expect(reader).toEqual({ puts: 5, isEnded: false });
  });
});

import { useEventLoopClock } from "@quorate/harness/clock";
import { eventually } from "@quorate/harness/wait";
import { beforeEach, describe, expect, it } from "vitest";
import { connectTo, startFakeNodes } from "../harness.test-support.ts";
import type { Followed } from "./followed.ts";

beforeEach(useEventLoopClock);

const readTestValue = (map: ReadonlyMap<string, { readonly value: Uint8Array }>) =>
  Buffer.from(map.get("a")?.value ?? []).toString();
const currentMs = ({ currentAt }: Followed<unknown, unknown>): number => currentAt?.getTime() ?? Number.NaN;

describe("client.follow when its endpoint starts serving a different cluster", () => {
  it("closes with CLUSTER_ID_MISMATCH, and leaves no stream open there", async () => {
    const [node] = await startFakeNodes(1);
    const map = connectTo([node]).follow("a");
    await map.ready;
    node.clusterId = "restored";
    node.watches.drain();
    expect(await map.closed).toMatchObject({ reason: "CLUSTER_ID_MISMATCH", metadata: { found: "restored" } });
    await eventually(() => expect([...node.watches.streams].filter(({ writableEnded }) => !writableEnded)).toEqual([]));
  });

  it("closes if the other members stay down, without applying values from the new cluster", async () => {
    const [first, second] = await startFakeNodes(2);
    const client = connectTo([first, second]);
    await client.put("a", "old");
    const map = client.follow("a");
    await map.ready;
    second.kill();
    first.clusterId = "restored";
    await connectTo([first]).put("a", "new");
    expect(await map.closed).toMatchObject({ reason: "CLUSTER_ID_MISMATCH" });
    expect(readTestValue(map)).toBe("old");
  });

  it("continues at a member of its own cluster if only one address was reassigned", async () => {
    const [first, second] = await startFakeNodes(2);
    const map = connectTo([first, second]).follow("a");
    await map.ready;
    first.clusterId = "other";
    first.watches.drain();
    await connectTo([second]).put("a", "new");
    await eventually(() => expect(readTestValue(map)).toBe("new"));
  });
});

describe("the currentAt timestamp of a map returned by client.follow", () => {
  it("advances while no key changes, but not while the node lacks a quorum", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    const startedAt = Date.now();
    const map = client.follow("a");
    expect(map.currentAt).toBeUndefined();
    await map.ready;
    expect(currentMs(map)).toBeGreaterThanOrEqual(startedAt);

    await client.put("b", "not followed");
    const polledAt = Date.now();
    // The client polls once a second.
    await new Promise((resolve) => setTimeout(resolve, 1_500));
    expect(currentMs(map)).toBeGreaterThanOrEqual(polledAt);

    node.watches.hasQuorum = false;
    await client.put("a", "1");
    await eventually(() => expect(readTestValue(map)).toBe("1"));
    const lastKnown = map.currentAt;
    await new Promise((resolve) => setTimeout(resolve, 2_000));
    await client.put("a", "2");
    await eventually(() => expect(readTestValue(map)).toBe("2"));
    expect(map.currentAt).toBe(lastKnown);

    const recoveredAt = Date.now();
    node.watches.drain();
    await eventually(() => expect(currentMs(map)).toBeGreaterThanOrEqual(recoveredAt));
  });
});

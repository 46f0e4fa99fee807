import { afterEach, describe, expect, it } from "vitest";
import type { RegisterPage } from "../api/replica.ts";
import type { TestNode } from "../test-support/cluster.test-support.ts";
import type { Message } from "../api/frame.ts";
import type { Clock, PeerConnection } from "../api/ports.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

const seed = Number(process.env["SEED"]);
let cluster: VirtualCluster;
afterEach(() => cluster.close());

/** Returns the client registers in a node's local store. */
async function registersOf({ replica }: TestNode): Promise<ReadonlyMap<string, string>> {
  const held = new Map<string, string>();
  let page: RegisterPage;
  let after: string | undefined;
  do {
    page = await replica.inspect({ prefix: "", after, entriesMax: 100 });
    for (const { key, accepted, content } of page.registers) {
      held.set(key, `${content.kind} ${accepted.epoch}.${accepted.counter}`);
    }
    after = page.registers.at(-1)?.key;
  } while (!page.last);
  return held;
}

async function areStoresEqual(): Promise<boolean> {
  const [first, ...others] = await Promise.all(cluster.nodes.map(registersOf));
  return others.every((held) => held.size === first?.size && [...held].every(([key, text]) => first.get(key) === text));
}

describe(`anti-entropy repair of a member that missed writes (seed ${seed})`, () => {
  it("copies the missed writes without any client reading them", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    const [a, , c] = cluster.nodes as [TestNode, TestNode, TestNode];
    for (let key = 0; key < 300; key++) await cluster.put(a, `k${key}`, "before");
    c.crash();
    for (let key = 200; key < 600; key += 2) await cluster.put(a, `k${key}`, "while it was away");
    await c.restart();
    expect(await areStoresEqual()).toBe(false);
    await cluster.until("all stores are equal", areStoresEqual);
    expect((await registersOf(c)).size).toBe(450);
    await cluster.until("no member reports being behind", () =>
      c.replica.status().standings.every(({ isBehind }) => !isBehind),
    );
    expect(c.replica.status().standings).toMatchObject([
      { node: "a", missing: 0, answers: true },
      { node: "b", missing: 0, answers: true },
      { node: "c", missing: 0, answers: true },
    ]);
  });

  it("compares with only enough members for a majority, and falls back to another if one is down", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    const [a, b, c] = cluster.nodes as [TestNode, TestNode, TestNode];
    const peersComparedOnRestart = async (): Promise<readonly string[]> => {
      const asked = new Set<string>();
      cluster.network.filter(({ messages }, from, to) => {
        if (from === c.address && messages.some(({ body }) => body.kind === "compare")) asked.add(to);
        return "deliver";
      });
      await c.restart();
      const isCaughtUp = () => c.replica.status().standings.find(({ node }) => node === "c")?.isBehind === false;
      await cluster.until("it has caught up", isCaughtUp);
      return [...asked];
    };
    c.crash();
    await cluster.put(a, "k", "while it was away");
    expect(await peersComparedOnRestart()).toEqual([b.address]);
    c.crash();
    b.crash();
    expect(await peersComparedOnRestart()).toEqual([a.address]);
  });

  it("repairs a value that only the slowest member holds, which majority rounds would miss", async () => {
    const far = new Set<string | undefined>();
    const withDelay = (link: PeerConnection, clock: Clock): PeerConnection => ({
      ...link,
      get protocol() {
        return link.protocol;
      },
      send: (frame) => void clock.after(far.has(frame.from.store) ? 30 : 0, () => link.send(frame)),
    });
    cluster = await startVirtualCluster(["a", "b", "c"], seed, {
      transport: (transport, clock) => ({
        connect: (address) => transport.connect(address),
        listen: (receive) => transport.listen((frame, from) => receive(frame, withDelay(from, clock))),
        close: () => transport.close(),
      }),
    });
    const [a, , c] = cluster.nodes as [TestNode, TestNode, TestNode];
    far.add(c.replica.status().standings.find(({ node }) => node === "c")?.store);
    const hasKind = (messages: readonly Message[], kind: string) => messages.some(({ body }) => body.kind === kind);
    cluster.network.filter(({ messages }, from) =>
      hasKind(messages, "compare") || (hasKind(messages, "accept") && from === c.address) ? "drop" : "deliver",
    );
    const write = () => ({ kind: "write", payload: new Uint8Array(1), output: undefined }) as const;
    await expect(cluster.change(c, "k", write, 100)).rejects.toMatchObject({ outcome: "unknown" });
    // A round among the other members finds no value, and leaves promises that reject any copy of it.
    cluster.network.filter((_, from, to) => ([from, to].includes(c.address) ? "drop" : "deliver"));
    await cluster.change(a, "k", () => ({ kind: "keep", output: undefined }));
    // Promises for an absent key are not written (M13).
    expect([...(await registersOf(a)).values()]).toEqual([]);
    expect([...(await registersOf(c)).values()]).toEqual([expect.stringMatching(/^value /)]);
    cluster.network.filter(undefined);
    await cluster.until("all stores are equal", areStoresEqual);
    expect(await cluster.get(a, "k")).toBe("\0");
  });

  it("reports being behind until it has compared its store with a majority", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    const [, , c] = cluster.nodes as [TestNode, TestNode, TestNode];
    const isBehind = () => c.replica.status().standings.find(({ node }) => node === "c")?.isBehind;
    c.crash();
    cluster.network.filter((_, from, to) => ([from, to].includes(c.address) ? "drop" : "deliver"));
    await c.restart();
    const startedAtMs = cluster.now();
    await cluster.until("it has waited for an answer", () => cluster.now() > startedAtMs + 10_000);
    expect(isBehind()).toBe(true);
    cluster.network.filter(undefined);
    await cluster.until("it has caught up", () => isBehind() === false);
  });

  it.each([1_000, 4_000])("catches up even if every peer takes %d ms to respond", async (delayMs) => {
    const slow = new Set<Message["body"]["kind"]>(["same", "differs", "fetched"]);
    const withDelay = (link: PeerConnection, clock: Clock): PeerConnection => ({
      ...link,
      get protocol() {
        return link.protocol;
      },
      send: (frame) => {
        const isSlow = frame.messages.some(({ body }) => slow.has(body.kind));
        clock.after(isSlow ? delayMs : 0, () => link.send(frame));
      },
    });
    cluster = await startVirtualCluster(["a", "b", "c"], seed, {
      transport: (transport, clock) => ({
        connect: (address) => transport.connect(address),
        listen: (receive) => transport.listen((frame, from) => receive(frame, withDelay(from, clock))),
        close: () => transport.close(),
      }),
    });
    const [a, , c] = cluster.nodes as [TestNode, TestNode, TestNode];
    c.crash();
    for (let key = 0; key < 300; key++) await cluster.put(a, `k${key}`, "while it was away");
    await c.restart();
    await cluster.until("it has all keys and reports being caught up", async () => {
      const own = c.replica.status().standings.find(({ node }) => node === "c");
      return own?.isBehind === false && (await areStoresEqual());
    });
  });
});

// @isolated: replaces globals
import type { Client, Entry, QuorateError } from "@quorate/client";
import { unknownOutcomeAdvice } from "@quorate/primitives";
import type { Simulation } from "@quorate/simulator/services";
import { describe, expect, it } from "vitest";
import { type Work, whileRepeating, withHealthyCluster } from "./healthy-cluster.ts";

const lan = { roundTripMs: 2 };
const increment = (count = 0) => count + 1;
const errorOf = (call: Promise<unknown>) =>
  call.then(
    () => undefined,
    (error: QuorateError) => error,
  );

describe("a write with an unknown outcome, which is applied after its caller has timed out,", () => {
  type Write = (client: Client, entry: Entry) => Promise<unknown>;
  const put = { key: "k", value: "1" };
  const functionAdvice = "unless the function stores an ID of the request";

  /** Returns the error of the first attempt, and how often the key was written. */
  async function writeAndRetry(write: Write) {
    const result = { message: "", writes: 0 };
    await withHealthyCluster({ ...lan, timeoutMs: 500 }, async ({ time, cluster }, processes) => {
      const [first, second] = [processes.at(0)!, processes.at(1)!];
      const read = async () => (await second.spawn(() => second.client.get("k")))!;
      await first.spawn(() => first.client.put("k", "0"));
      const entry = await read();
      for (const { disk } of cluster.nodes) disk.slowSyncMs = 700;
      const error = await first.spawn(() => errorOf(write(first.client, entry)));
      expect(error?.outcome).toBe("unknown");
      for (const { disk } of cluster.nodes) delete disk.slowSyncMs;
      await time.sleep(2_000);
      const retryError = await second.spawn(() => errorOf(write(second.client, entry)));
      expect([undefined, "REVISION_MISMATCH"]).toContain(retryError?.reason);
      Object.assign(result, { message: error?.message, writes: (await read()).version - entry.version });
    });
    return result;
  }

  it.each<[string, string, Write]>([
    ["put", unknownOutcomeAdvice, (client) => client.put("k", "1")],
    ["txn", unknownOutcomeAdvice, (client) => client.txn({ then: [{ put }, { put: { ...put, key: "l" } }] })],
    ["update", functionAdvice, (client) => client.update<number>("k", increment)],
    ["transaction", functionAdvice, (client) => client.transaction((tx) => tx.put("k", "1"))],
  ])("is applied twice by a plain retry of %s, as its error warns", async (_, advice, write) => {
    expect(await writeAndRetry(write)).toEqual({ message: expect.stringContaining(advice), writes: 2 });
  });

  it.each<[string, Write]>([
    ["a put has an idempotency key", (client) => client.put("k", "1", { idempotencyKey: "r" })],
    ["a put expects a revision", (client, { revision }) => client.put("k", "1", { ifRevision: revision })],
    ["a txn has an idempotency key", (client) => client.txn({ then: [{ put }] }, { idempotencyKey: "r" })],
    [
      "a txn expects a revision",
      (client, { revision }) => client.txn({ compare: [{ key: "k", revision }], then: [{ put }] }),
    ],
    [
      "a function stores the ID of its request",
      (client) =>
        client.transaction(async (tx) => {
          if ((await tx.get("requests/r")) === undefined)
            await Promise.all([tx.put("requests/r", ""), tx.put("k", "1")]);
        }),
    ],
  ])("is applied once if %s, as the error advises", async (_, write) => {
    expect(await writeAndRetry(write)).toMatchObject({ writes: 1 });
  });
});

describe("update", () => {
  it("without contention takes no more time or syncs than a get and a compare-and-set", async () => {
    const measure = async (write: (client: Client) => Promise<unknown>) => {
      const costs: unknown[] = [];
      await withHealthyCluster({ roundTripMs: 80 }, async ({ time, cluster }, processes) => {
        for (const process of processes.flatMap((each) => [each, each])) {
          const beganAtMs = time.nowMs;
          await process.spawn(() => write(process.client));
          costs.push([time.nowMs - beganAtMs, ...cluster.nodes.map(({ disk }) => disk.image.sequence)]);
        }
      });
      return costs;
    };
    expect(await measure((client) => client.update<number>("k", increment))).toEqual(
      await measure(async (client) => client.compareAndSet("k", (await client.get("k")) ?? { absent: true }, "1")),
    );
  });

  it("with a slow function commits beside fast ones, and each returns the revision that it wrote", async () => {
    const [written, read] = [new Map<number, string>(), new Map<number, string>()];
    const add = async (client: Client, think?: () => Promise<void>) => {
      const { value, version, revision } = await client.update<number>("k", async (old) => {
        await think?.();
        return increment(old);
      });
      expect([value, revision]).toEqual([version, expect.stringMatching(/./)]);
      written.set(version, revision);
      const entry = (await client.get("k"))!;
      read.set(entry.version, entry.revision);
    };
    await withHealthyCluster(lan, (simulation, processes) =>
      whileRepeating(
        simulation,
        processes,
        (client) => add(client),
        async () => {
          for (const each of processes) await each.spawn(() => add(each.client, () => simulation.time.sleep(50)));
        },
      ),
    );
    expect(Object.fromEntries(written)).toMatchObject(Object.fromEntries(read));
  });
});

describe("a timeout", () => {
  const keys = ["k0", "k1", "k2"];
  const putAll = { then: keys.map((key) => ({ put: { key, value: "1" } })) };
  const load: Work = (client, _, sleep) => Promise.all([client.txn(putAll), sleep(50)]);

  async function timeOut(call: (client: Client) => Promise<unknown>, fault?: (simulation: Simulation) => void) {
    let error: QuorateError | undefined;
    await withHealthyCluster({ roundTripMs: 300, distantNode: 0 }, (simulation, processes) =>
      whileRepeating(simulation, processes.slice(1), load, async () => {
        const distant = processes.at(0)!;
        await simulation.time.sleep(500);
        await distant.spawn(() => distant.client.txn(putAll));
        fault?.(simulation);
        error = await distant.spawn(() => errorOf(call(distant.client)));
      }),
    );
    return error;
  }

  it.each<[string, string, (client: Client) => Promise<unknown>]>([
    ["a snapshot list", "NO_QUORUM", (client) => Array.fromAsync(client.list({ snapshot: true, timeoutMs: 1_100 }))],
    ["a list", "NO_QUORUM", (client) => Array.fromAsync(client.list({ timeoutMs: 600 }))],
    ["a get", "NO_QUORUM", (client) => client.get("k0", { timeoutMs: 500 })],
    // The first ends between two runs, and the second during a request of its retry.
    ["an update", "DEADLINE", (client) => client.update<number>("k0", increment, { timeoutMs: 1_250 })],
    ["an update", "NO_QUORUM", (client) => client.update<number>("k0", increment, { timeoutMs: 1_400 })],
  ])("of %s behind other writes names contention, with the reason %s", async (_, reason, call) => {
    const message = expect.stringMatching(/contention|conflicted/);
    // Otherwise the local vote would decide a read at once (R49).
    const slowDisk = ({ cluster }: Simulation) => void (cluster.nodes.at(0)!.disk.slowSyncMs = 400);
    expect(await timeOut(call, slowDisk)).toMatchObject({ reason, message, metadata: { cause: "contention" } });
  });

  it.each<[string, (simulation: Simulation) => void]>([
    ["is isolated", ({ cluster }) => cluster.network.isolate([cluster.nodes.at(0)!.address])],
    [
      "can only receive",
      ({ cluster: { nodes, network } }) =>
        nodes.slice(1).forEach((to) => network.cut(nodes.at(0)!.address, to.address)),
    ],
  ])("on a contended key names the quorum if the node %s", async (_, fault) => {
    const error = await timeOut((client) => client.get("k0", { timeoutMs: 3_000 }), fault);
    expect([error?.message, error?.metadata["cause"]]).toEqual([expect.stringContaining("no quorum"), undefined]);
  });
});

it("puts with one lease return their revisions while one node at a time pauses", async () => {
  await withHealthyCluster(lan, async (simulation, processes) => {
    const { time, cluster } = simulation;
    const lease = await processes.at(0)!.spawn(() => processes.at(0)!.client.leases.grant(60_000));
    let count = 0;
    const put: Work = async (client) => {
      const key = `k${count++}`;
      const { revision, version } = await client.put(key, "v", { lease });
      expect(await client.get(key)).toMatchObject({ revision, version });
    };
    await whileRepeating(simulation, [...processes, ...processes], put, async () => {
      for (const { owner } of [...cluster.nodes, ...cluster.nodes]) {
        await time.sleep(100);
        owner.paused = true;
        await time.sleep(300);
        time.resume(owner);
      }
    });
  });
});

it.each([
  [3, 200],
  [3, 300],
  [5, 300],
])(
  "clients that lose the race for a new lock on %i voters, %i ms apart, learn that nothing was applied",
  async (voters, roundTripMs) => {
    const setting = { voters, roundTripMs, isSlowFromStart: true, hasDefaultLimits: true, timeoutMs: 10_000 };
    const races: string[] = [];
    await withHealthyCluster(setting, async (_, processes) => {
      for (let race = 0; race < 10; race++) {
        const tryLock = (client: Client) => errorOf(client.lock(`job/${race}`, { timeoutMs: 0, ttlMs: 600_000 }));
        const errors = await Promise.all(processes.slice(0, 3).map((each) => each.spawn(() => tryLock(each.client))));
        races.push(errors.flatMap((error) => (error ? `${error.reason} ${error.outcome}` : [])).join(", "));
      }
    });
    expect(races).toEqual(Array.from({ length: 10 }, () => "LOCKED not-applied, LOCKED not-applied"));
  },
);

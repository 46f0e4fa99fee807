import { once } from "node:events";
import { request } from "node:http";
import { type AddressInfo, type Socket, createServer } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect } from "@quorate/client";
import { type Cluster, resolveCliScript, startCluster, spawnProcess } from "@quorate/harness";
import { eventually, hangMs, withTimeout } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import { afterAll, beforeAll, describe, expect, it, onTestFailed, onTestFinished } from "vitest";
import { type Random, createSeededRandom } from "../chaos/random.ts";
import { expectIdle, readGauges, releaseMs } from "./support/resources.ts";

const seed = Number(process.env["SEED"]);
const names = ["n1", "n2", "n3"];
const keys = 5_000;
const times = 100;

let cluster: Cluster;
/** One long-lived client for each node. They stay connected, so a closed connection cannot hide a leak. */
let clients: ReadonlyMap<string, Client>;
let baseline: readonly number[];

const clientOf = (name: string): Client => clients.get(name) as Client;
const countOpenFiles = async (): Promise<readonly number[]> =>
  (await Promise.all(names.map((name) => readGauges(cluster, name, ["process_open_fds"])))).flat();

beforeAll(async () => {
  cluster = await startCluster({ names, flags: [] });
  clients = new Map(names.map((name) => [name, connect({ endpoints: cluster.endpoints(name), timeoutMs: hangMs })]));
  await mapConcurrently(
    Array(keys).keys(),
    250,
    async (at) => void (await clientOf("n1").put(`key/${at}`, "x".repeat(200))),
  );
  for (const client of clients.values()) await Promise.all(cluster.endpoints().map((url) => client.status(url)));
  baseline = await countOpenFiles();
});

afterAll(async () => {
  for (const client of clients.values()) client.close();
  await cluster.close();
});

interface Call {
  readonly name: string;
  readonly client: Client;
  readonly signal: AbortSignal;
  /** Resolves when the call is to be cancelled. */
  readonly due: Promise<unknown>;
  readonly random: Random;
}

interface Plan {
  /** Calls are cancelled within this time, with a bias toward the start. */
  readonly withinMs: number;
  readonly concurrency?: number;
  /** Reasons with which a call may fail before it is cancelled. */
  readonly tolerated?: readonly string[];
}

/** Runs calls on random nodes until 100 have been cancelled before they completed. */
async function cancelRepeatedly(
  { withinMs, concurrency = 4, tolerated = [] }: Plan,
  run: (call: Call) => Promise<unknown>,
) {
  onTestFailed(() => console.error(`SEED=${seed}\n${cluster.logs()}`));
  const seeds = createSeededRandom(seed);
  let cancelled = 0;
  await mapConcurrently(Array(10 * times).keys(), concurrency, async () => {
    if (cancelled >= times) return;
    const random = seeds.fork();
    const [name, stop] = [random.pick(names), new AbortController()];
    const { signal } = stop;
    const timer = setTimeout(() => stop.abort(), withinMs * random.nextFloat() ** 2);
    try {
      await run({ name, client: clientOf(name), signal, due: once(signal, "abort"), random });
    } catch (error) {
      const { reason = "", name: kind } = error as { readonly reason?: string; readonly name: string };
      const isCancellation = signal.aborted && (reason === "CANCELLED" || kind === "AbortError");
      if (!isCancellation && !tolerated.includes(reason)) throw error;
    }
    clearTimeout(timer);
    if (signal.aborted) cancelled++;
  });
  expect(cancelled).toBeGreaterThanOrEqual(times);
}

async function expectNoLeaks(): Promise<void> {
  await expectIdle(cluster, names);
  // Allow a few extra descriptors for LevelDB's tables and this test's metrics connections.
  const countExtraFiles = async () =>
    Math.max(...(await countOpenFiles()).map((count, at) => count - (baseline[at] ?? 0)));
  const closed = eventually(async () => expect(await countExtraFiles()).toBeLessThanOrEqual(3));
  await withTimeout("the nodes to close their files", releaseMs, closed);
  for (const client of clients.values()) await client.put("alive", "");
}

async function drain(items: AsyncIterable<unknown>): Promise<void> {
  for await (const item of items) void item;
}

/**
 * Cancels a stream through its signal, by `return()`, or by closing a dedicated client. It may stop reading before
 * that.
 */
async function cancelStream(
  { name, client, signal, due, random }: Call,
  open: (
    client: Client,
    signal?: AbortSignal,
  ) => Promise<AsyncIterableIterator<unknown>> | AsyncIterableIterator<unknown>,
): Promise<void> {
  const way = random.pick(["signal", "return", "disconnect"]);
  if (way === "signal") return await drain(await open(client, signal));
  if (way === "return") {
    const items = await open(client);
    await Promise.race([items.next(), due]);
    await due;
    return void (await items.return?.());
  }
  const own = connect({ endpoints: [cluster.node(name).info.grpcUrl], timeoutMs: hangMs });
  void due.then(() => own.close());
  try {
    await drain(await open(own));
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    own.close();
  }
}

/**
 * Sends a REST request on a dedicated connection, then closes or resets the connection. Rejects for any status except
 * 200.
 */
function cancelRestRequest({ name, due, random }: Call, path: string, body?: object): Promise<void> {
  const [isReset, isRead] = [random.chance(0.5), random.chance(0.5)];
  return new Promise((resolve, reject) => {
    const post = body === undefined ? {} : { method: "POST", headers: { "content-type": "application/json" } };
    const call = request(cluster.node(name).info.httpUrl + path, { agent: false, ...post }, (response) => {
      if (response.statusCode !== 200) reject(new Error(`${path} answered ${response.statusCode}`));
      response.on("error", reject).on("end", resolve);
      if (isRead) response.resume();
    });
    call.on("error", reject).end(body && JSON.stringify(body));
    void due.then(() => {
      resolve();
      if (isReset && call.socket?.readyState === "open") call.socket.resetAndDestroy();
      else call.destroy();
    });
  });
}

/** Cancels waiters for a lock that this test holds, and expects them to leave the queue long before their TTL. */
async function cancelLockWaiters(lock: string, wait: (call: Call) => Promise<unknown>): Promise<void> {
  const holder = await clientOf("n1").lock(lock, { ttlMs });
  await cancelRepeatedly({ withinMs: 400 }, wait);
  const url = `${cluster.node("n2").info.httpUrl}/v1/locks/${lock}`;
  const fetchLockState = async (): Promise<unknown> => await (await fetch(url)).json();
  const left = eventually(async () =>
    expect(await fetchLockState()).toMatchObject({ fence: holder.fence, waiting: 0 }),
  );
  await withTimeout("the waiters to leave the queue", releaseMs, left);
  await holder.release();
  await (await clientOf("n3").lock(lock, { timeoutMs: hangMs })).release();
  await expectNoLeaks();
}

/** Like {@link cancelRepeatedly}, while a key is written continuously so that watches have events to send. */
async function cancelUnderWrites(...given: Parameters<typeof cancelRepeatedly>): Promise<void> {
  let isOver = false;
  const write = async (): Promise<void> => {
    for (let count = 0; !isOver; count++) await Promise.all([clientOf("n2").put("key/0", `${count}`), sleep(10)]);
  };
  await Promise.all([write(), cancelRepeatedly(...given).finally(() => (isOver = true))]);
}

/** Longer than any wait, so that expiry cannot hide a waiter that was not removed. */
const ttlMs = 5 * hangMs;

describe(`cancelling a call ${times} times at random points`, () => {
  it("frees the resources of a backup", async () => {
    await cancelUnderWrites({ withinMs: 400, concurrency: 3 }, (call) =>
      cancelStream(call, async (client, signal) => (await client.backup({ signal })).entries),
    );
    await expectNoLeaks();
  });

  it("frees the resources of a backup while there is no quorum", async () => {
    for (const name of ["n2", "n3"]) cluster.node(name).pause();
    try {
      await cancelRepeatedly({ withinMs: 100 }, ({ signal }) => clientOf("n1").backup({ signal }));
      await expectIdle(cluster, ["n1"]);
    } finally {
      for (const name of ["n2", "n3"]) cluster.node(name).resume();
    }
    await expectNoLeaks();
  });

  it("frees the resources of a backup save that is stopped by SIGINT or SIGKILL while it writes", async () => {
    const random = createSeededRandom(seed);
    // Starting a process costs too much to do it 100 times; the client's part is covered above.
    for (let count = 0; count < 10; count++) {
      const endpoints = cluster.endpoints(random.pick(names)).join();
      const save = spawnProcess(process.execPath, [
        resolveCliScript(),
        "backup",
        "save",
        "-",
        "--endpoints",
        endpoints,
      ]);
      await Promise.race([once(save.child.stdout!, "data"), save.exited]);
      await sleep(random.below(50));
      await save.kill(random.pick(["SIGINT", "SIGKILL"] as const));
    }
    await expectNoLeaks();
  });

  it("frees the resources of a list", async () => {
    await cancelRepeatedly({ withinMs: 150 }, (call) => {
      const snapshot = call.random.chance(0.3);
      return cancelStream(call, (client, signal) => client.list({ prefix: "key/", snapshot, signal }));
    });
    await expectNoLeaks();
  });

  it("frees the resources of a list over REST", async () => {
    await cancelRepeatedly({ withinMs: 50 }, (call) =>
      cancelRestRequest(call, `/v1/kv?prefix=key/&snapshot=${call.random.chance(0.3)}`),
    );
    await expectNoLeaks();
  });

  it("frees the resources of a watch", async () => {
    await cancelUnderWrites({ withinMs: 300 }, (call) => {
      const prefix = call.random.pick(["key/", "key/0", `key/${call.random.below(100)}`]);
      return cancelStream(call, (client, signal) => client.watch({ prefix }, { signal }));
    });
    await expectNoLeaks();
  });

  it("frees the resources of a watch over REST", async () => {
    await cancelUnderWrites({ withinMs: 300 }, (call) =>
      cancelRestRequest(call, `/v1/watch?prefix=key/${call.random.pick(["", "0", `${call.random.below(100)}`])}`),
    );
    await expectNoLeaks();
  });

  it("removes a lock waiter from the queue", async () => {
    await cancelLockWaiters("job", ({ client, signal }) => client.lock("job", { signal, ttlMs }));
  });

  it("removes a REST lock waiter from the queue", async () => {
    await cancelLockWaiters("rest", (call) =>
      cancelRestRequest(call, "/v1/locks/rest/acquire", { ttlMs, waitMs: ttlMs }),
    );
  });

  it("leaves a lock available even if its waiters are cancelled during handovers", async () => {
    await cancelRepeatedly({ withinMs: 150, concurrency: 6 }, async ({ client, signal }) => {
      const lock = await client.lock("passed", { signal, ttlMs });
      await sleep(10);
      await lock.release();
    });
    await (await clientOf("n3").lock("passed", { timeoutMs: hangMs })).release();
    await expectNoLeaks();
  });

  it("removes a candidate from an election's queue", async () => {
    await cancelLockWaiters("leader", ({ client, signal }) =>
      client.election("leader").campaign("me", { signal, ttlMs }),
    );
  });

  it("frees the resources of an election observer", async () => {
    await cancelRepeatedly({ withinMs: 200 }, ({ client, signal }) =>
      drain(client.election("none").observe({ signal })),
    );
    await expectNoLeaks();
  });

  // A change that has started continues without its caller, so later ones may be rejected.
  it("frees the resources of a membership change", async () => {
    const sockets = new Set<Socket>();
    const silentServer = createServer((socket) => void sockets.add(socket.on("error", () => undefined).resume()));
    await once(silentServer.listen(0, "127.0.0.1"), "listening");
    const closeSilentServer = (): void => {
      silentServer.close();
      for (const socket of sockets) socket.destroy();
    };
    onTestFinished(closeSilentServer);
    const silentUrl = `http://127.0.0.1:${(silentServer.address() as AddressInfo).port}`;
    const newcomers = await Promise.all(["n4", "n5"].map((name) => cluster.start(name, ["--standby"])));
    const tolerated = [
      "RECONFIG_IN_PROGRESS",
      "MEMBER_EXISTS",
      "MEMBER_UNREACHABLE",
      "EPOCH_MISMATCH",
      "RECONFIG_ABORTED",
    ];
    await cancelRepeatedly({ withinMs: 60, concurrency: 2, tolerated }, ({ client, signal, random }) => {
      if (random.chance(0.5)) return client.addMember("mute", silentUrl, { signal });
      const { name, info } = random.pick(newcomers);
      return client.addMember(name, info.grpcUrl, { signal, dryRun: random.chance(0.7) });
    });
    closeSilentServer();
    const isChanging = async (client: Client) => (await client.reconfigurationStatus()).inProgress;
    await eventually(async () => expect(await Promise.all([...clients.values()].map(isChanging))).not.toContain(true));
    expect(newcomers.filter((node) => !node.running())).toEqual([]);
    await clientOf("n1").reconfigure(names.map((name) => ({ name, peerUrl: cluster.node(name).info.grpcUrl })));
    await Promise.all(newcomers.map((node) => node.stop()));
    await expectNoLeaks();
  });
});

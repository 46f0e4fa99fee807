import { describe, expect, it } from "vitest";
import { type Cost, costOfRead, costOfWrite, overheadOf } from "../store/admission/cost.ts";
import { busyLanes, laneOf, planWith } from "../store/admission/gate.test-support.ts";
import type { LaneName } from "../store/admission/gate.ts";
import { anyUser } from "../store/auth/context.ts";
import { graceMs } from "../store/base/context.ts";
import { ServiceError } from "../store/base/error.ts";
import { VirtualCluster } from "../testing/virtual-cluster.test-support.ts";
import { type Page, Pipeline } from "./pipeline.ts";

const small = costOfRead([]);
const smallBytes = overheadOf(small);

interface Request {
  readonly lane?: LaneName;
  readonly cost?: Cost;
  readonly timeoutMs?: number;
  readonly work?: () => Promise<unknown>;
}

const plain = (length: number): Request[] => Array.from({ length }, () => ({}));

/** Starts a node with memory for this many small requests, each of which takes 100 ms by default. */
async function start(requestsMax = 20) {
  const memory = planWith({ keys: requestsMax * smallBytes });
  const cluster = await VirtualCluster.of(["a"], { optionsOf: () => ({ memory }) });
  const node = cluster.node("a");
  const pipeline = new Pipeline(node);
  /** Starts requests as a session starts those of one message. Each result is the outcome and the time that it took. */
  const send = (requests: readonly Request[]) => {
    const [pages, sentAt] = [new Set<Page>(), cluster.now()];
    let page: Page | undefined;
    const results = requests.map(({ lane = "keys", cost = small, timeoutMs = 5_000, work }) => {
      const { promise, resolve } = Promise.withResolvers<readonly [outcome: string, tookMs: number]>();
      const run = work ?? (() => cluster.sleep(100));
      const call = {
        name: "test",
        deadline: sentAt + timeoutMs,
        isClosed: () => false,
        resolve: () => resolve(["applied", cluster.now() - sentAt]),
        reject: ({ outcome }: ServiceError) => resolve([outcome, cluster.now() - sentAt]),
      };
      page = pipeline.start(node, { permission: () => anyUser, lane, cost: () => cost, run }, undefined, call, page);
      pages.add(page);
      return promise;
    });
    return { sizes: [...pages].map(({ calls }) => calls.length), results: Promise.all(results) };
  };
  return { cluster, node, pipeline, send };
}

describe("R89: a page of calls", () => {
  it("has one permit with the memory of all", async () => {
    const { node, send } = await start();
    const { sizes, results } = send(plain(5));
    expect([sizes, laneOf(node, "keys").bytes]).toEqual([[5], 5 * smallBytes]);
    await results;
    expect(busyLanes(node)).toEqual([]);
  });

  it("ends where the lane's memory does, and the other calls wait", async () => {
    const { node, send } = await start();
    const { sizes, results } = send(plain(22));
    expect(sizes).toEqual([20, 1, 1]);
    expect((await results).slice(19)).toEqual([100, 200, 200].map((tookMs) => ["applied", tookMs]));
    expect(busyLanes(node)).toEqual([]);
  });

  it.each<[string, Request]>([
    ["a large value", { cost: costOfWrite([], 20_000) }],
    ["a page to read", { cost: costOfRead([], 1_000) }],
    ["another lane", { lane: "machines" }],
    ["an earlier deadline", { timeoutMs: 4_999 }],
    ["a much later deadline", { timeoutMs: 5_101 }],
  ])("takes no call with %s", async (_, other) => {
    const { node, send } = await start(200);
    const { sizes, results } = send([...plain(2), other]);
    expect(sizes).toEqual([2, 1]);
    await results;
    expect(busyLanes(node)).toEqual([]);
  });

  it("returns the memory of each call as it ends, whether it fails or not", async () => {
    const { cluster, node, send } = await start();
    const failing = { work: () => Promise.reject(new ServiceError("INVALID_ARGUMENT", "wrong")) };
    const { results } = send([{ work: () => cluster.sleep(1_000) }, failing, ...plain(3)]);
    await cluster.sleep(50);
    expect(laneOf(node, "keys").bytes).toBe(4 * smallBytes);
    await cluster.sleep(100);
    expect(laneOf(node, "keys").bytes).toBe(smallBytes);
    await results;
    expect(busyLanes(node)).toEqual([]);
  });

  it("fails only the calls that hang, after their deadline", async () => {
    const { cluster, node, send } = await start();
    const hanging = { work: () => new Promise(() => {}) };
    const results = await send([{}, hanging, { ...hanging, timeoutMs: 5_100 }]).results;
    expect(results.map(([outcome]) => outcome)).toEqual(["applied", "unknown", "unknown"]);
    expect(results.at(-1)?.[1]).toBeGreaterThanOrEqual(5_000 + graceMs);
    await cluster.sleep(2_000);
    expect(busyLanes(node)).toEqual([]);
  });

  it("lets all its calls be abandoned", async () => {
    const { node, pipeline, send } = await start();
    const { results } = send(plain(3));
    pipeline.abandon(() => true);
    expect(await results).toEqual(plain(3).map(() => ["unknown", 0]));
    expect(busyLanes(node)).toEqual([]);
  });

  it("stays short behind a narrow link, which answers all its calls in one frame", async () => {
    const { cluster, send } = await start(10_000);
    let frame: Promise<void> | undefined;
    let [calls, longestMs] = [0, 0];
    const transfer = async (): Promise<void> => {
      await cluster.sleep(1);
      const tookMs = 10 * calls;
      [frame, calls, longestMs] = [undefined, 0, Math.max(longestMs, tookMs)];
      await cluster.sleep(tookMs);
    };
    const work = (): Promise<void> => (calls++, (frame ??= transfer()));
    await send([{ work }]).results;
    for (let message = 0; message < 20; message++) await send(plain(300).map(() => ({ work }))).results;
    expect(longestMs).toBeLessThan(1_000);
  });
});

import type { Client } from "@quorate/client";
import { defineMachine, message } from "@quorate/machine";
import type { Stream } from "@quorate/simulator/services";
import { z } from "zod";
import { type Setting, withHealthyCluster } from "./healthy-cluster.ts";

// Measures the rules of placement and message scheduling in virtual time: benchmark.ts [PATTERN]. See README.md.

const firstSeed = 84_500_000;
const callers = 12;

interface Caller {
  readonly client: Client;
  readonly stream: Stream;
  readonly index: number;
  readonly lease: string;
  /** The share of the run that has passed. */
  readonly progress: () => number;
}

type Workload = (caller: Caller) => Promise<unknown>;

const mailbox = defineMachine({
  name: "mailbox",
  initial: 0,
  transitions: {
    send: {
      input: z.object({ to: z.string() }),
      apply: (count, { to }) => ({ state: count, send: [message("mailbox", to, "receive", {})] }),
    },
    receive: { internal: true, input: z.object({}), apply: (count) => ({ state: count + 1 }) },
  },
});

const keysOf = (count: number, prefix = "k") => Array.from({ length: count }, (_, index) => `${prefix}${index}`);
const hot = keysOf(10);
/** Ten keys for each node. */
const own = ({ index }: Caller) => keysOf(10, `node${index % 3}/`);
/** The same keys, which pass to the next node twice in a run. */
const moving = (caller: Caller) => own({ ...caller, index: caller.index + Math.floor(3 * caller.progress()) });

function transfer({ client, stream }: Caller): Promise<unknown> {
  const keys = stream.shuffled(hot).slice(0, 2);
  return client.transaction(async (transaction) => {
    await Promise.all(keys.map((key) => transaction.get(key)));
    await Promise.all(keys.map((key) => transaction.put(key, "v")));
  });
}

function putTwo({ client, stream }: Caller, among: readonly string[], reads: readonly string[] = []): Promise<unknown> {
  const keys = stream.shuffled(among).slice(0, 2);
  const gets = reads.map((key) => ({ get: { key } }));
  // oxlint-disable-next-line unicorn/no-thenable -- `then` is a field of the transaction document.
  return client.txn({ then: [...gets, ...keys.map((key) => ({ put: { key, value: "v" } }))] });
}

function put({ client, stream }: Caller, among: readonly string[] = hot): Promise<unknown> {
  return client.put(stream.pick(among), "v");
}

/** Writes one of the shared keys several times in a row. */
async function putBurst(caller: Caller): Promise<void> {
  const among = caller.stream.shuffled(keysOf(60)).slice(0, 1);
  for (let count = 0; count < 4; count++) await put(caller, among);
}

function send({ client, stream }: Caller, senders: number, receivers: number): Promise<unknown> {
  return client.machine("mailbox", `s${stream.below(senders)}`).execute("send", { to: `r${stream.below(receivers)}` });
}

const workloads: Readonly<Record<string, Workload>> = {
  transfers: transfer,
  mixed: (caller) => {
    if (caller.index < 6) return transfer(caller);
    return caller.index < 9 ? caller.client.get(caller.stream.pick(hot)) : put(caller);
  },
  snapshots: (caller) => (caller.index < 9 ? transfer(caller) : caller.client.snapshot(hot)),
  puts: (caller) => put(caller, ["k0"]),
  lease: ({ client, stream, lease }) => client.put(`leased${stream.below(40)}`, "v", { lease }),
  idempotent: ({ client, stream }) => client.put("k0", "v", { idempotencyKey: `${stream.below(2 ** 30)}` }),
  updates: ({ client }) => client.update<number>("counter", (count = 0) => count + 1),
  "spread-updates": ({ client, stream }) => client.update<number>(`n${stream.below(10)}`, (count = 0) => count + 1),
  "shared-puts": (caller) => put(caller, keysOf(200)),
  "shared-txns": (caller) => putTwo(caller, keysOf(200)),
  "large-results": (caller) => putTwo(caller, keysOf(200), [`large${caller.index}`]),
  "own-puts": (caller) => put(caller, own(caller)),
  "own-txns": (caller) => putTwo(caller, own(caller)),
  "moving-txns": (caller) => putTwo(caller, moving(caller)),
  "put-bursts": putBurst,
  "hot-receiver": (caller) => send(caller, 10_000, 1),
  "hot-sender": (caller) => send(caller, 1, 10_000),
  "busy-senders": (caller) => send(caller, callers, 1),
};

const networks: Readonly<Record<string, (run: number) => Setting & { readonly forMs: number }>> = {
  lan: () => ({ roundTripMs: 2, forMs: 800 }),
  "80ms": () => ({ roundTripMs: 80, forMs: 12_000 }),
  // The seed is the same in each run, so that the distant node is the preferred voter in one of them.
  "one-distant": (run) => ({ roundTripMs: 80, forMs: 1_500, distantNode: run, seed: firstSeed }),
};

/** Returns the latency of each call, and the time until all calls had ended and their messages were delivered. */
async function measure(workload: Workload, { forMs, ...setting }: Setting & { readonly forMs: number }) {
  const result = { latencies: [] as number[], failed: 0, tookMs: 0, messages: 0 };
  const fixed = { machines: [mailbox], isSlowFromStart: true, hasDefaultLimits: true, timeoutMs: 30_000 };
  await withHealthyCluster({ ...fixed, ...setting }, async ({ time, stream, cluster }, processes, nodes) => {
    const first = processes.at(0)!;
    // One node creates all keys, so that they have to move to their users.
    const keys = [...keysOf(200), ...[0, 1, 2].flatMap((node) => keysOf(10, `node${node}/`))];
    await first.spawn(() => Promise.all(keys.map((key) => first.client.put(key, "v"))));
    for (const key of keysOf(callers, "large")) await first.spawn(() => first.client.put(key, "v".repeat(2_000)));
    const { id: lease } = await first.spawn(() => first.client.leases.grant(600_000));
    cluster.onSend = (frame) => void (result.messages += frame.messages.length);
    const beganAtMs = time.nowMs;
    const progress = (): number => (time.nowMs - beganAtMs) / forMs;
    const repeat = async (caller: Caller): Promise<void> => {
      for (let calledAtMs = time.nowMs; calledAtMs < beganAtMs + forMs; calledAtMs = time.nowMs) {
        await workload(caller).catch(() => result.failed++);
        result.latencies.push(time.nowMs - calledAtMs);
      }
    };
    await Promise.all(
      Array.from({ length: callers }, (_, index) => {
        const process = processes.at(index % processes.length)!;
        return process.spawn(() => repeat({ client: process.client, stream, index, lease, progress }));
      }),
    );
    while (cluster.nodes.some(({ name }) => nodes.servicesOf(name).workCounters.countMessages() > 0))
      await time.sleep(5);
    result.tookMs = time.nowMs - beganAtMs;
  });
  return result;
}

const pattern = new RegExp(process.argv[2] ?? "");
for (const [network, settingOf] of Object.entries(networks)) {
  for (const [name, workload] of Object.entries(workloads)) {
    const id = `${network}/${name}`;
    if (!pattern.test(id)) continue;
    const runs: Awaited<ReturnType<typeof measure>>[] = [];
    for (const run of [0, 1, 2]) runs.push(await measure(workload, { seed: firstSeed + run, ...settingOf(run) }));
    const total = (field: "failed" | "tookMs" | "messages") => runs.reduce((sum, run) => sum + run[field], 0);
    const latencies = runs.flatMap((run) => run.latencies).toSorted((a, b) => a - b);
    const succeeded = latencies.length - total("failed");
    const figures = {
      "calls/s": ((1_000 * succeeded) / total("tookMs")).toFixed(1),
      p99: latencies[Math.floor(0.99 * latencies.length)]?.toFixed(0),
      max: latencies.at(-1)?.toFixed(0),
      "messages/call": (total("messages") / succeeded).toFixed(1),
      failed: total("failed"),
    };
    console.log([id.padEnd(30), ...Object.entries(figures).map((figure) => figure.join(" "))].join("  "));
  }
}

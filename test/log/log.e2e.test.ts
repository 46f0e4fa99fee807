import { type Client, connect } from "@quorate/client";
import { machineFiles } from "@quorate/demo";
import { type Cluster, startCluster } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { logMachine, openLog } from "@quorate/log";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import icbm from "../../apps/demo/src/machines/icbm.ts";

let cluster: Cluster;
let a: Client;
let b: Client;
let c: Client;

beforeAll(async () => {
  const flags = machineFiles.flatMap((file) => ["--machines", file]);
  cluster = await startCluster({ names: ["n1", "n2", "n3"], flags });
  const clientOf = (name: string) => connect({ endpoints: cluster.endpoints(name), timeoutMs: hangMs });
  [a, b, c] = [clientOf("n1"), clientOf("n2"), clientOf("n3")];
});
afterEach(({ task }) => {
  if (task.result?.state === "fail") console.error(cluster.logs());
});
afterAll(async () => {
  for (const client of [a, b, c]) client?.close();
  await cluster?.close();
});

/** Appends numbered events sequentially and records the position of each. */
function startAppending(client: Client, writer: string) {
  const log = openLog<string>(client, "notes");
  const positions: number[] = [];
  let isOver = false;
  const done = (async () => {
    while (!isOver) positions.push((await log.append([`${writer} ${positions.length}`])).position);
  })();
  // Avoids an unhandled rejection. `stop` reports the failure.
  done.catch(() => undefined);
  return {
    positions,
    stop: async () => {
      isOver = true;
      await done;
    },
  };
}

it("the same state machine definition runs on a register and on a log", async () => {
  for (const machines of [
    [a.machine(icbm, "launch"), b.machine(icbm, "launch")],
    [logMachine(a, icbm, "launch"), logMachine(b, icbm, "launch")],
  ] as const) {
    const [lee, ross] = machines;
    expect(await lee.execute("sign", { general: "Lee" })).toMatchObject({ output: { launched: false }, version: 1 });
    await lee.execute("unsign", { general: "Lee" });
    expect((await ross.execute("sign", { general: "Ross" })).output).toEqual({ launched: false });
    expect((await lee.execute("sign", { general: "Lee" })).output).toEqual({ launched: true });
    await ross.execute("unsign", { general: "Ross" });
    const state = { signed: ["Ross", "Lee"], launchedBy: ["Ross", "Lee"] };
    for (const machine of machines) expect(await machine.get()).toMatchObject({ state, version: 4 });
  }
});

describe("a log on three nodes", () => {
  it("rejects reads of trimmed positions with LOG_TRIMMED, and lets followers continue after a trim", async () => {
    const [log, reader] = [openLog<number>(a, "numbers"), openLog<number>(b, "numbers")];
    const numbers = Array.from({ length: 100 }, (_, index) => index);
    for (let turn = 0; turn < 20; turn++) await log.append(numbers);
    const behind = reader.follow();
    expect((await behind.next()).value).toEqual({ position: 0, event: 0 });
    const reading = reader.follow({ from: 19_099 });
    expect((await reading.next()).value).toEqual({ position: 19_099, event: 99 });
    expect(await log.trim(20_000)).toEqual({ begin: 20_000 });
    await expect(reader.read({ from: 500 }).next()).rejects.toMatchObject({ reason: "LOG_TRIMMED" });
    await log.append([-1]);
    expect((await reading.next()).value).toEqual({ position: 20_000, event: -1 });
    // This follower had already buffered the trimmed events.
    for (let event = 1; event < 2_000; event++) await behind.next();
    expect((await behind.next()).value).toEqual({ position: 20_000, event: -1 });
    const left: string[] = [];
    for await (const key of a.listKeys({ prefix: "log/numbers/events/" })) left.push(key);
    expect(left).toHaveLength(1);
  });

  // Last, because it moves the first client to another node.
  it("stores every event once and in its writer's order while a node is killed and a reader follows the log", async () => {
    const followed: string[] = [];
    const over = new AbortController();
    const following = (async () => {
      for await (const { event } of openLog<string>(c, "notes").follow({ signal: over.signal })) followed.push(event);
    })();
    const ended = following.catch((error: unknown) => error);
    const writers = [startAppending(a, "a"), startAppending(b, "b")];
    const waitForMoreEvents = async (): Promise<void> => {
      const enough = writers.map(({ positions }) => positions.length + 20);
      await eventually("further events of both", () =>
        writers.every(({ positions }, index) => positions.length > (enough[index] ?? 0)),
      );
    };
    await waitForMoreEvents();
    // Kill the first writer's node, so that an append is interrupted.
    await cluster.node("n1").kill();
    await waitForMoreEvents();
    await cluster.start("n1", ["--listen-url", cluster.node("n1").info.grpcUrl]);
    await waitForMoreEvents();
    await Promise.all(writers.map((writer) => writer.stop()));

    const log = new Map<number, string>();
    for await (const { position, event } of openLog<string>(b, "notes").read()) log.set(position, event);
    const events = [...log.values()];
    for (const [index, name] of ["a", "b"].entries()) {
      const positions = writers[index]?.positions ?? [];
      expect(positions.map((position) => log.get(position))).toEqual(positions.map((_, turn) => `${name} ${turn}`));
    }
    expect(events).toHaveLength(writers.reduce((sum, { positions }) => sum + positions.length, 0));
    await eventually("the last event", () => followed.length === events.length);
    expect(followed).toEqual(events);
    over.abort();
    expect(await ended).toMatchObject({ reason: "CANCELLED" });
  });
});

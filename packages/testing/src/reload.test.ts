import { type AnyMachine, defineMachine, message } from "@quorate/machine";
import { inlineMachines } from "@quorate/services";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { z } from "zod";
import { startCluster } from "./cluster.ts";
import { resolveClusterOptions } from "./options.ts";
import { World } from "./world.ts";

const ignore = (): void => {};
const log = { debug: ignore, info: ignore, warn: ignore, error: ignore };

/** `book` records the versions that validated and ran it. `do` returns its input as the transition's result. */
function ledger(version: number, changes: object = {}): AnyMachine {
  return defineMachine({
    name: "ledger",
    version,
    initial: [] as string[],
    migrate: (state) => state,
    transitions: {
      do: { input: z.unknown(), apply: (state, result) => ({ state, ...(result as object) }) },
      book: {
        input: z.string().transform((line) => `${line} checked by ${version}`),
        migrateInput: (line: string, from: number) => `${line} from ${from}`,
        apply: (state, line) => ({ state: [...state, `${line} run by ${version}`] }),
      },
    },
    ...changes,
  });
}

async function start(machines = [ledger(1)]) {
  const options = resolveClusterOptions({ machines, nodes: 3, log });
  const world = new World({ ...options, seed: 1, latencyMs: 0, isDeterministic: false });
  const cluster = await startCluster(world);
  onTestFinished(() => cluster.close());
  const { client } = cluster;
  const codes = world.nodes.map(({ running }) => running!.services.code);
  return {
    world,
    cluster,
    client,
    codes,
    versions: async () => (await client.machines.status()).map(({ machines: [first] }) => first?.version),
    /** Does what a caller has done that dies before it activates the code. */
    stage: async (next: readonly AnyMachine[]) => {
      for (const node of world.nodes) node.machines = inlineMachines(next);
      await Promise.all(codes.map((code) => code.stage("abandoned", {})));
    },
  };
}

describe("a reload", () => {
  it("keeps the processes, and migrates pending work", async () => {
    const { world, cluster, client, versions } = await start();
    const owners = () => world.nodes.map(({ running }) => running?.process.name);
    const before = owners();
    const instance = client.machine("ledger", "a");
    await instance.execute("do", { alarms: { later: { afterMs: 60_000, transition: "book", input: "x" } } });
    await cluster.reload([ledger(2)], { dryRun: true });
    expect(await versions()).toEqual([1, 1, 1]);
    await cluster.reload([ledger(3)]);
    await cluster.advance("1m");
    expect((await instance.get()).state).toEqual(["x from 1 checked by 3 run by 3"]);
    expect([await versions(), owners()]).toEqual([[3, 3, 3], before]);
  });

  it("changes no node if one has other code", async () => {
    const { world, cluster, client, versions } = await start();
    for (const node of world.nodes.slice(1)) node.machines = inlineMachines([ledger(2)]);
    await expect(client.machines.reload()).rejects.toThrow(/no node was reloaded.*differ/);
    expect(await versions()).toEqual([1, 1, 1]);
    await cluster.reload([ledger(3)]);
  });

  it("skips an unreachable node only on request", async () => {
    const { cluster, versions } = await start();
    cluster.crash(cluster.nodes.at(-1)!);
    await expect(cluster.reload([ledger(2)])).rejects.toMatchObject({ outcome: "not-applied" });
    expect(await versions()).toEqual([1, 1, undefined]);
    await cluster.reload([ledger(2)], { skipUnreachable: true });
    expect(await versions()).toEqual([2, 2, undefined]);
  });

  it.each([
    ["lowers the version", ledger(1)],
    ["removes state machine", ledger(1, { name: "other" })],
  ])("needs force if it %s", async (problem, machine) => {
    const { cluster, versions } = await start([ledger(2)]);
    await expect(cluster.reload([machine])).rejects.toThrow(problem);
    await cluster.reload([machine], { force: true });
    expect(await versions()).toEqual([1, 1, 1]);
  });

  it("succeeds immediately after a restart", async () => {
    const { cluster, versions } = await start();
    for (const name of cluster.nodes) cluster.restart(name);
    await cluster.reload([ledger(2)]);
    expect(await versions()).toEqual([2, 2, 2]);
  });

  it("that was abandoned blocks other code until it expires", async () => {
    const { cluster, versions, stage } = await start();
    await stage([ledger(2)]);
    await expect(cluster.reload([ledger(3)])).rejects.toMatchObject({ reason: "LOCKED" });
    await cluster.advance("1m");
    expect(await versions()).toEqual([1, 1, 1]);
    await cluster.reload([ledger(3)]);
  });

  it("that was abandoned halfway can be repeated at once, also by concurrent callers", async () => {
    const { client, codes, versions, stage } = await start();
    await stage([ledger(2)]);
    codes[0]?.activate("abandoned");
    await Promise.all([client.machines.reload(), client.machines.reload()]);
    expect(await versions()).toEqual([2, 2, 2]);
  });

  it("has an unknown outcome if a node loses its staged code", async () => {
    const { cluster, codes, versions } = await start();
    const code = codes.at(-1)!;
    vi.spyOn(code, "activate").mockImplementationOnce((id) => {
      code.discard(id);
      code.activate(id);
    });
    await expect(cluster.reload([ledger(2)])).rejects.toMatchObject({ reason: "OUTCOME_UNKNOWN", outcome: "unknown" });
    expect(await versions()).toEqual([2, 2, 1]);
  });

  it("makes calls and watches that meet a newer state wait for the activation", async () => {
    const { world, cluster, client, codes, stage } = await start([ledger(2)]);
    const instance = client.machine("ledger", "a");
    await instance.execute("book", "x");
    // With the state ahead of every node, the client cannot hide an error by trying another node.
    await cluster.reload([ledger(1)], { force: true });
    await stage([ledger(2)]);
    const requests = () => world.nodes.map(({ running }) => running?.services.inFlight.total);
    const watch = async () => {
      for await (const event of client.watch(ledger(2), { id: "a" })) return event.type;
      return undefined;
    };
    const calls = Promise.all([
      watch(),
      instance.get(),
      instance.execute("book", "y"),
      instance.execute("book", "y", { idempotencyKey: "k" }),
    ]);
    await cluster.sleep(500);
    const before = requests();
    for (const code of codes) code.activate("abandoned");
    expect((await calls)[0]).toBe("put");
    expect(requests(), "requests that the client repeated").toEqual(before);
    expect((await instance.get()).state).toEqual(["x", "y", "y"].map((line) => `${line} checked by 2 run by 2`));
  });

  it("during a transition does not change the version of the messages that it sends", async () => {
    let onCheck = ignore;
    const input = z.unknown().refine(() => (onCheck(), true));
    const pay = { input, apply: (state: unknown) => ({ state, send: [message("ledger", "a", "book", "x")] }) };
    const order = ledger(1, { name: "order", transitions: { pay } });
    const { cluster, client, codes, stage } = await start([ledger(1), order]);
    await stage([ledger(2), order]);
    onCheck = () => codes.forEach((code) => code.activate("abandoned"));
    await client.machine("order", "1").execute("pay", 0);
    await cluster.settle();
    expect((await client.machine("ledger", "a").get()).state).toEqual(["x from 1 checked by 2 run by 2"]);
  });

  it("lets a waiting worker that states no version take the effects of the new one", async () => {
    const { cluster, client } = await start();
    const mail = vi.fn<() => null>(() => null);
    client.work("ledger", { mail });
    await cluster.sleep("1s");
    await cluster.reload([ledger(2)]);
    await client.machine("ledger", "a").execute("do", { effects: { e: { type: "mail" } } });
    await cluster.sleep("1s");
    expect(mail).toHaveBeenCalledOnce();
  });
});

it("check lists the states and pending work that new code would fail on, and writes nothing", async () => {
  const { cluster, client } = await start([ledger(1), ledger(1, { name: "order" })]);
  const instance = client.machine("ledger", "a");
  await instance.execute("do", {
    alarms: { later: { afterMs: 60_000, transition: "book", input: "x" } },
    effects: { charge: { type: "charge", onDone: "book" } },
  });
  // The message stays pending, because it is written for a version that no node has.
  const send = [message(ledger(2), "b", "book", "x")];
  const order = ledger(1, { name: "order", transitions: { pay: { apply: () => ({ delete: true, send }) } } });
  await cluster.reload([ledger(1), order]);
  await client.machine("order", "1").execute("pay");
  const before = await instance.get();
  const check = async (machine: AnyMachine) =>
    (await cluster.check([machine])).map((each) => `${each.machine}/${each.id} ${each.kind}: ${each.message}`);
  const migrate = (): never => {
    throw new Error("no lines");
  };
  const apply = (state: unknown) => ({ state });

  expect(await check(ledger(2))).toEqual([]);
  expect(await check(ledger(1))).toEqual(["order/1 message: needs version 2 of state machine ledger, got version 1"]);
  expect(await check(ledger(2, { migrate }))).toEqual([expect.stringMatching(/^ledger\/a state: .*no lines/)]);
  expect(await check(ledger(2, { transitions: { book: { input: z.number(), apply } } }))).toEqual(
    ["ledger/a alarm", "order/1 message"].map((work) => expect.stringContaining(`${work}: invalid input`)),
  );
  expect(await check(ledger(2, { transitions: { other: { apply } } }))).toEqual(
    ["ledger/a alarm", "ledger/a effect", "order/1 message"].map(
      (work) => `${work}: state machine ledger has no transition "book"`,
    ),
  );
  expect(await instance.get()).toEqual(before);
});

it("check covers the state of a final result", async () => {
  const transitions = { finish: { apply: () => ({ delete: true, keepResultMs: 60_000 }) } };
  const { cluster } = await start([ledger(2, { transitions })]);
  await cluster.client.machine("ledger", "a").execute("finish");
  const migrate = (): never => {
    throw new Error("no lines");
  };
  expect(await cluster.check([ledger(3, { migrate })])).toMatchObject([
    { id: "a", kind: "result", message: expect.stringContaining("no lines") },
  ]);
  expect(await cluster.check([ledger(1)])).toMatchObject([{ message: expect.stringContaining("needs version 2") }]);
  expect(await cluster.check([ledger(3)])).toEqual([]);
});

import { describe, expect, it } from "vitest";
import type { ServicesOptions } from "../../assembly/services.ts";
import { system } from "../../store/auth/caller.ts";
import { withCaller } from "../../store/auth/context.ts";
import { poll } from "../effects/poll.ts";
import { createTestClient, dueAlarm, job } from "../failures/failures.test-support.ts";
import { VirtualCluster } from "../../testing/virtual-cluster.test-support.ts";
import { inlineMachines } from "./inline.ts";

const hourMs = 60 * 60_000;

async function start(names: readonly [string, ...string[]], options: (name: string) => Partial<ServicesOptions>) {
  const cluster = await VirtualCluster.of(names, {
    optionsOf: (name) => ({ machines: inlineMachines([job]), ...options(name) }),
  });
  const node = (name = "a") => withCaller(cluster.node(name), system);
  const clientOf = (name = "a") => createTestClient(node(name));
  /** Starts the only attempt of an effect, which then times out. */
  const abandonEffect = async (onError: string, timeoutMs: number) => {
    await clientOf().run("do", { effects: { mail: { type: "mail", onError, timeoutMs, retry: { attempts: 1 } } } });
    const until = clientOf().soon();
    await poll(node(), {
      machine: "job",
      types: ["mail"],
      limit: 1,
      until,
      lease: undefined,
      running: new Map(),
      sequence: 0,
    });
  };
  return { cluster, calls: clientOf, abandon: abandonEffect };
}

const noteMessage = (input: string) => ({ machine: "job", id: "a", transition: "note", input });

describe("R35: pending work whose transition makes the state too large", () => {
  const cause = { reason: "TRANSITION_FAILED", message: expect.stringContaining("at most 1048576") };

  async function startAlmostFull() {
    const started = await start(["a"], () => ({}));
    const { cluster, calls: clientOf } = started;
    await clientOf().run("note", "x".repeat(600_000));
    const failures = async () => {
      await cluster.waitUntil(async () => (await clientOf().list()).length > 0);
      return await clientOf().list();
    };
    return { ...started, failures };
  }

  it("becomes a failure if it is an alarm, which then no longer blocks its instance", async () => {
    const { calls: clientOf, failures } = await startAlmostFull();
    await clientOf().run("do", { alarms: { wake: dueAlarm("double") } });
    await clientOf().run("note", "next");
    expect(await failures()).toMatchObject([{ work: { kind: "alarm" }, cause }]);
  });

  it("becomes a failure if it is a message", async () => {
    const { calls: clientOf, failures } = await startAlmostFull();
    await clientOf().run("do", { send: [{ machine: "job", id: "a", transition: "double" }] }, "sender");
    expect(await failures()).toMatchObject([{ work: { kind: "message" }, cause }]);
  });

  it("becomes a failure if it is the onError transition of an effect", async () => {
    const { abandon: abandonEffect, failures } = await startAlmostFull();
    await abandonEffect("double", 100);
    expect(await failures()).toMatchObject([{ work: { kind: "effect" }, cause }]);
  });
});

describe("R30: a voter without state machines during a long outage of the voter that has them", () => {
  const names = ["a", "b", "c"] as const;
  const machinesOnlyOnA = (name: string) => (name === "a" ? {} : { machines: new Map() });

  async function simulateOutage(cluster: VirtualCluster): Promise<void> {
    await cluster.stop("a");
    for (const name of names) cluster.host(name).wallErrorMs = 2 * hourMs;
    await cluster.sleep(15_000);
    await cluster.start("a");
  }

  it("keeps a message pending until that voter returns", async () => {
    const { cluster, calls: clientOf } = await start(names, machinesOnlyOnA);
    cluster.node("a").messages.stop();
    await clientOf().run("do", { send: [noteMessage("hello")] }, "sender");
    await simulateOutage(cluster);
    await cluster.waitUntil(async () => (await clientOf().pending("sender")).messages.length === 0);
    expect([await clientOf().state(), await clientOf().list()]).toEqual([["hello"], []]);
  });

  it("keeps the error of an effect pending until that voter returns", async () => {
    const { cluster, calls: clientOf, abandon: abandonEffect } = await start(names, machinesOnlyOnA);
    await abandonEffect("note", 60_000);
    await simulateOutage(cluster);
    await cluster.waitUntil(async () => (await clientOf().pending()).effects.length === 0);
    expect([await clientOf().state(), await clientOf().list()]).toMatchObject([[{ code: "EFFECT_TIMEOUT" }], []]);
  });
});

it("R26: a node starts although a stored instance has malformed metadata", async () => {
  const { cluster, calls: clientOf } = await start(["a"], () => ({}));
  for (const [id, tag] of ['{"outbox":5}', '{"outbox":[null]}', '{"effects":{"length":1}}'].entries()) {
    const write = { kind: "write", payload: Buffer.from("[]"), tag, output: undefined } as const;
    const replica = cluster.node("a").replica();
    await replica.change(`machine/job/${id}`, () => write, clientOf().soon());
  }
  await cluster.stop("a");
  await cluster.start("a");
  await clientOf().run("do", { send: [noteMessage("hello")] }, "sender");
  await cluster.waitUntil(async () => ((await clientOf().state()) as unknown[]).length > 0);
  expect(await clientOf().state()).toEqual(["hello"]);
});

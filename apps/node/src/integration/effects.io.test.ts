import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { defineMachine } from "@quorate/machine";
import { hangMs } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { connectClient } from "./client.test-support.ts";
import { openEmbeddedNode } from "../embedded/cluster.test-support.ts";

const order = defineMachine({
  name: "order",
  initial: [] as unknown[],
  transitions: {
    place: {
      apply: (state, _, { id }) => ({
        state,
        effects: { mail: { type: "email", input: { order: id }, onDone: "note", retry: { delayMs: 1 } } },
      }),
    },
    note: { internal: true, input: z.unknown(), apply: (state, input) => ({ state: [...state, input] }) },
  },
});

/** Returns a function that opens a node, always on the same directory. */
async function createNodeOpener() {
  const dir = await mkdtemp(join(tmpdir(), "quorate-effects-"));
  onTestFinished(() => rm(dir, { recursive: true }));
  const [listen, http] = ["http://127.0.0.1:0", "http://127.0.0.1:0"];
  return () => openEmbeddedNode({ name: "a", dir, listen, http, machines: [order] });
}

it("an effect worker over gRPC finishes its running effect within the grace period of close(), and claims no more effects", async () => {
  await using db = await (await createNodeOpener())();
  const client = connectClient(db.url);
  const [errors, started, finish] = [[] as unknown[], Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const worker = client.work(
    order,
    {
      async email(input, { attempt, signal }) {
        if (attempt === 1) throw new Error("connection refused");
        started.resolve();
        await finish.promise;
        signal.throwIfAborted();
        return input;
      },
    },
    { onError: (error) => errors.push(error) },
  );
  await db.machine(order, "1").execute("place");
  await started.promise;
  const closed = worker.close({ graceMs: hangMs });
  await db.machine(order, "2").execute("place");
  finish.resolve();
  await closed;
  expect((await db.machine(order, "1").get()).state).toEqual([{ order: "1" }]);
  expect((await db.pending(order, "2")).effects).toMatchObject([{ attempt: 0 }]);
  expect(errors).toEqual([new Error("connection refused")]);
});

it("an embedded effect worker releases its claimed effect when its node closes, and a REST worker can then complete it", async () => {
  const start = await createNodeOpener();
  const first = await start();
  const started = Promise.withResolvers<void>();
  first.work(order, {
    email: (_, { signal }) =>
      new Promise((_resolve, reject) => {
        signal.addEventListener("abort", () => reject(signal.reason as Error));
        started.resolve();
      }),
  });
  await first.machine(order, "a/1").execute("place");
  await started.promise;
  await first.close();

  await using db = await start();
  const post = async (call: string, body: object) => {
    const response = await fetch(`${db.httpUrl}/v1/effects/order/${call}`, {
      method: "POST",
      body: JSON.stringify(body),
    });
    return (await response.json()) as { effects: [{ id: string; effectId: string; claim: string }] };
  };
  const [one] = (await post("poll", { types: ["email"] })).effects;
  expect(one).toMatchObject({ id: "a/1", name: "mail", input: { order: "a/1" }, attempt: 1 });
  expect(await post("fail", { id: one.id, claim: one.claim, message: "busy" })).toEqual({ accepted: true });
  const [{ id, effectId }] = (await post("poll", { types: ["email"] })).effects;
  for (const accepted of [true, false])
    expect(await post("complete", { id, effectId, output: 7 })).toEqual({ accepted });
  expect((await db.machine(order, id).get()).state).toEqual([7]);
  expect(JSON.stringify(await post("poll", { types: "email" }))).toContain('\\"types\\" must be an array');
});

it("a REST worker's output is recorded as a failure if it would lose precision in JSON", async () => {
  await using db = await (await createNodeOpener())();
  await db.machine(order, "1").execute("place");
  const post = (call: string, body: string) =>
    fetch(`${db.httpUrl}/v1/effects/order/${call}`, { method: "POST", body });
  const polled = (await (await post("poll", '{"types":["email"]}')).json()) as { effects: [{ effectId: string }] };
  const fields = `"effectId":"${polled.effects[0].effectId}","output":{"id":9007199254740993}`;
  expect((await post("complete", `{"id":1,${fields}}`)).status).toBe(400);
  expect(await (await post("complete", `{"id":"1",${fields}}`)).json()).toEqual({ accepted: true });
  const failures = [];
  for await (const failure of db.failures.list()) failures.push(failure);
  expect(failures).toMatchObject([{ code: "INVALID_OUTPUT", message: expect.stringContaining("9007199254740993") }]);
});

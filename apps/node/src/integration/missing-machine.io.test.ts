import type { Client } from "@quorate/client";
import { defineMachine } from "@quorate/machine";
import { expect, it } from "vitest";
import { createTestNodes } from "../embedded/cluster.test-support.ts";
import { connectClient } from "./client.test-support.ts";

const job = defineMachine({
  name: "job",
  initial: "new",
  transitions: {
    touch: { apply: (state) => ({ state }) },
    start: { apply: () => ({ state: "started", alarms: { ring: { afterMs: 1, transition: "ring" } } }) },
    ring: { apply: (state) => ({ state, send: [{ machine: "job", id: "2", transition: "mail" }] }) },
    mail: { apply: (state) => ({ state, effects: { mail: { type: "mail", onDone: "finish" } } }) },
    finish: { apply: () => ({ state: "done" }) },
  },
});

const operations: readonly ((client: Client, name: string) => Promise<unknown>)[] = [
  (client, name) => client.machine(name, "1").waitFor((state) => state === "started"),
  (client, name) => client.watch({ machine: name, prefix: "" }).next(),
  (client, name) => client.machine(name, "1").get(),
  (client, name) => client.machine(name, "1").execute("touch"),
  (client, name) => client.machine(name, "1").execute("touch", undefined, { idempotencyKey: name }),
  (client, name) => client.machine(name, "3").delete(),
  (client, name) => client.alarms(name, "1"),
  (client, name) => client.transaction((tx) => tx.machine(name, "1").execute("touch")),
];

it("clients and standbys find the voter that has a state machine, and fail if none has it", async () => {
  const { start } = createTestNodes();
  const bare = await start("a");
  await start("b", { join: [bare.url], machines: [job] });
  const standby = await start("s", { join: [bare.url], role: "standby" });
  await connectClient(bare.url, { discovery: true }).machine(job, "1").execute("start");
  for (const { url } of [bare, standby]) {
    for (const operation of operations) {
      // A new client knows only one node.
      const client = connectClient(url, { discovery: url === bare.url });
      await operation(client, "job");
      await expect(operation(client, "jbo")).rejects.toMatchObject({
        reason: "UNKNOWN_MACHINE",
        message: expect.not.stringContaining("gave up"),
      });
    }
  }
  const errors: unknown[] = [];
  const client = connectClient(bare.url, { discovery: true });
  await using _ = client.work("job", { mail: () => {} }, { onError: (error) => void errors.push(error) });
  await client.machine(job, "2").waitFor((state) => state === "done");
  expect(errors).toEqual([]);
});

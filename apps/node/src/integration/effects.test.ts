import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { defineMachine } from "@quorate/machine";
import { expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { open } from "../embedded/open.ts";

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

it("runs an effect with the worker of an embedded node", async () => {
  const dir = await mkdtemp(join(tmpdir(), "quorate-effects-"));
  onTestFinished(() => rm(dir, { recursive: true }));
  await using db = await open({ name: "a", dir, listen: "http://127.0.0.1:0", machines: [order] });
  const errors: unknown[] = [];
  await using _ = db.work(
    order,
    {
      email(input, { attempt }) {
        if (attempt === 1) throw new Error("connection refused");
        return input;
      },
    },
    { onError: (error) => errors.push(error) },
  );
  await db.machine(order, "1").execute("place");
  await expect
    .poll(async () => (await db.machine(order, "1").get()).state, { timeout: 10_000 })
    .toEqual([{ order: "1" }]);
  expect(errors).toEqual([new Error("connection refused")]);
});

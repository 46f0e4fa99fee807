import { expect, it, vi } from "vitest";
import { ActorLoad } from "./load.ts";
import type { ActorDriver } from "./system.ts";

const driver: ActorDriver = {
  add: async () => 1,
  send: async () => 1,
  read: async () => 1,
  runWorkflow: async () => 4,
};

it("an actor load fails if a counter returns a value twice", async () => {
  const load = new ActorLoad(driver);
  await load.run("hot", 1, 0);
  await expect(load.run("hot", 1, 0)).rejects.toThrow("hot lost or repeated a call");
});

it("an actor load fails if a workflow skips an effect", async () => {
  await expect(new ActorLoad(driver).run("workflow", 1, 0)).rejects.toThrow("must return 8, got 4");
});

it("an actor load fails if a message is delivered twice", async () => {
  await expect(new ActorLoad({ ...driver, read: async () => 2 }).run("message", 1, 0)).rejects.toThrow("got 2");
});

it("an actor load includes the delivery of its messages in the measured time", async () => {
  const read = vi
    .fn<ActorDriver["read"]>(async () => 1)
    .mockResolvedValueOnce(0)
    .mockResolvedValueOnce(0);
  const { seconds } = await new ActorLoad({ ...driver, read }).run("message", 1, 0);
  expect(read).toHaveBeenCalledTimes(3);
  expect(seconds).toBeGreaterThan(0.005);
});

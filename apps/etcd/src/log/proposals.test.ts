import { expect, it } from "vitest";
import { Lane } from "./proposals.ts";

it("queues a small command although large ones have reached the byte limit", async () => {
  const lane = new Lane<string>("g", 60_000, 2 ** 20, 4_096);
  const results = Promise.allSettled([4_096, 2_048, 100].map((bytes) => lane.submit(new Uint8Array(bytes))));
  lane.complete(lane.own()!.id, ["put", "deletion"]);
  expect(await results).toMatchObject([
    { value: "put" },
    { reason: { outcome: "not-applied" } },
    { value: "deletion" },
  ]);
});

it("limits the size of the small commands", async () => {
  const lane = new Lane<string>("g", 60_000, 2 ** 20, 2_000);
  const results = Promise.allSettled([1_000, 1_000, 1].map((bytes) => lane.submit(new Uint8Array(bytes))));
  lane.complete(lane.own()!.id, ["first", "second"]);
  expect(await results).toMatchObject([{ value: "first" }, { value: "second" }, { reason: { reason: "overloaded" } }]);
  const next = lane.submit(new Uint8Array(1));
  lane.complete(lane.own()!.id, ["third"]);
  expect(await next).toBe("third");
});

it("declines forwarded batches beyond the byte limit", async () => {
  const lane = new Lane<string>("g", 60_000, 2 ** 20, 4_096);
  const declined = ["a", "b", "c"].map((id) => lane.addForwarded({ id, commands: [new Uint8Array(2_048)] }));
  for (const { id } of lane.nextEntry()) lane.complete(id, []);
  expect(await Promise.all(declined)).toEqual([false, false, true]);
});

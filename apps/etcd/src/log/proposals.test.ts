import { expect, it } from "vitest";
import { ProposalQueue } from "./proposals.ts";

it("queues a small command although large ones have reached the byte limit", async () => {
  const queue = new ProposalQueue<string>("g", 60_000, 2 ** 20, 4_096);
  const results = Promise.allSettled([4_096, 2_048, 100].map((bytes) => queue.submit(new Uint8Array(bytes))));
  queue.complete(queue.own()!.id, ["put", "deletion"]);
  expect(await results).toMatchObject([
    { value: "put" },
    { reason: { outcome: "not-applied" } },
    { value: "deletion" },
  ]);
});

it("limits the size of the small commands", async () => {
  const queue = new ProposalQueue<string>("g", 60_000, 2 ** 20, 2_000);
  const results = Promise.allSettled([1_000, 1_000, 1].map((bytes) => queue.submit(new Uint8Array(bytes))));
  queue.complete(queue.own()!.id, ["first", "second"]);
  expect(await results).toMatchObject([{ value: "first" }, { value: "second" }, { reason: { reason: "overloaded" } }]);
  const next = queue.submit(new Uint8Array(1));
  queue.complete(queue.own()!.id, ["third"]);
  expect(await next).toBe("third");
});

it("declines forwarded batches beyond the byte limit", async () => {
  const queue = new ProposalQueue<string>("g", 60_000, 2 ** 20, 4_096);
  const declined = ["a", "b", "c"].map((id) => queue.addForwarded({ id, commands: [new Uint8Array(2_048)] }));
  for (const { id } of queue.nextEntry()) queue.complete(id, []);
  expect(await Promise.all(declined)).toEqual([false, false, true]);
});

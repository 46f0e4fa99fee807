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

import { expect, it } from "vitest";
import { ReadyQueue } from "./ready-queue.ts";
import { Route } from "./routes.ts";

const limits = { bytesMax: 1_000, sizeOf: () => 0 };

it("R33: routes that waited for a busy register get their turn although the first of them was removed", () => {
  const queue = new ReadyQueue();
  const [first, second, third] = ["s1", "s2", "s3"].map((sender) => new Route(sender, "r")) as [Route, Route, Route];
  queue.add(first);
  const running = queue.take(limits)!;
  queue.add(second);
  queue.add(third);
  expect(queue.take(limits)).toBeUndefined();
  queue.release(running);
  queue.remove(second);
  expect(queue.take(limits)?.routes).toEqual([third]);
});

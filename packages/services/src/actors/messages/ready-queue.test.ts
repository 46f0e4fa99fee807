import { expect, it } from "vitest";
import { ReadyQueue } from "./ready-queue.ts";
import { Route } from "./routes.ts";

const limits = { bytesMax: 1_000, sizeOf: () => 0 };

it("R33: deliveries that waited for a busy register are still dispatched if the first of them is removed", () => {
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

it("R33: a message is dispatched although its sender and its receiver are never free at the same time", () => {
  const queue = new ReadyQueue();
  const running = ["x", "y"].map((id) => {
    queue.add(new Route(id, id));
    return queue.take(limits)!;
  });
  const between = new Route("x", "y");
  queue.add(between);
  const dispatched: Route[] = [];
  for (const id of ["x", "y", "x", "y", "x", "y"]) {
    queue.release(running.shift()!);
    queue.add(new Route(id, id));
    running.push(queue.take(limits)!);
    dispatched.push(...(running.at(-1)?.routes ?? []));
    if (dispatched.includes(between)) break;
  }
  expect(dispatched).toContain(between);
});

import { expect, it } from "vitest";
import type { PendingMessage } from "../transitions/tag.ts";
import { Routes } from "./routes.ts";

const sender = "machine/m/s";
const outbox = (...keys: string[]): PendingMessage[] =>
  keys.map((key) => ({ machine: "m", id: "r", transition: "t", key, at: 0, code: "" }));

/** The number of routes after a delivery of "a" that left the outbox empty, while the store reported `meanwhile`. */
function countRemainingRoutes(meanwhile?: readonly PendingMessage[]): number {
  const routes = new Routes({ advanced: () => {}, removed: () => {}, admits: () => true });
  routes.stored(sender, outbox("a"), 0, true);
  const startedAt = routes.nextSequence();
  if (meanwhile !== undefined) routes.stored(sender, meanwhile, 0, true);
  routes.mergeConfirmed(sender, [], { startedAt, delivered: new Set(["a"]), isOwn: true });
  return [...routes.all].length;
}

it("the route table removes a sender and receiver pair whose messages were all delivered", () => {
  expect(countRemainingRoutes()).toBe(0);
  expect(countRemainingRoutes(outbox("a"))).toBe(0);
});

it("R33: the route table keeps a pair for which the store reported a newer message before the delivery returned", () => {
  expect(countRemainingRoutes(outbox("b"))).toBe(1);
});

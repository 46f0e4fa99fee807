import { expect, it } from "vitest";
import { encoded } from "./content.ts";
import { decodeLock, encodeLock } from "./queue-encoding.ts";

it("does not parse a copy of the last encoded lock, which is what the replica passes to the next step", () => {
  const lock = { fence: 1, places: [{ lease: "a", by: "", value: "", fence: 1 }] };
  const payload = new Uint8Array(encodeLock(lock));
  expect(decodeLock({ payload })).toBe(lock);
  const other = { places: lock.places, fence: 2 };
  expect(decodeLock({ payload: encoded(other) })).toEqual(other);
});

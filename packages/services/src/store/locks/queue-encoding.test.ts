import { expect, it } from "vitest";
import { encodeContent } from "../leases/content.ts";
import { decodeLock, encodeLock } from "./queue-encoding.ts";

it("decodeLock reuses the last encoded lock for an equal payload, and parses any other", () => {
  const lock = { fence: 1, places: [{ lease: "a", by: "", value: "", fence: 1 }] };
  const payload = new Uint8Array(encodeLock(lock));
  expect(decodeLock({ payload })).toBe(lock);
  const other = { places: lock.places, fence: 2 };
  expect(decodeLock({ payload: encodeContent(other) })).toEqual(other);
});

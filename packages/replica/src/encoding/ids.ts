import type { Random } from "../api/ports.ts";

/** Returns a random 96-bit id in hexadecimal. */
export function newId(random: Random): string {
  return Array.from({ length: 3 }, () => random.uint32().toString(16).padStart(8, "0")).join("");
}

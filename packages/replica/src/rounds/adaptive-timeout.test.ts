import { expect, it } from "vitest";
import { Pace } from "./adaptive-timeout.ts";

const roundMs = 300;

it("waits for a round's patience, and longer where phases take long: what is given up has to be made again", () => {
  const pace = new Pace(roundMs);
  expect(pace.patienceMs).toBe(roundMs);
  for (let phase = 0; phase < 50; phase++) pace.ended(0, undefined, 100);
  expect(pace.patienceMs).toBeGreaterThan(1.3 * roundMs);
  for (let phase = 0; phase < 50; phase++) pace.ended(0, undefined, 2);
  expect(pace.patienceMs).toBe(roundMs);
});

it("learns from phases that were given up, and stays bounded where nobody answers", () => {
  const pace = new Pace(roundMs);
  for (let phase = 0; phase < 50; phase++) pace.missed(pace.patienceMs);
  expect(pace.patienceMs).toBe(2 * roundMs);
});

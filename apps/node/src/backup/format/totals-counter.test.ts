import { expect, it } from "vitest";
import { TotalsCounter } from "./totals-counter.ts";

it("does not count an idempotency record as a lease", () => {
  const counter = new TotalsCounter();
  for (const key of ["time/lease/a", "time/lease/~done.a"])
    counter.add({ key, payload: Buffer.from("{}"), version: 1 });
  expect(counter.totals).toMatchObject({ count: 2, leases: 1 });
});

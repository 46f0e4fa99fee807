import { expect, it } from "vitest";
import { saveEvidence } from "./evidence.ts";
import { isNetworkFault } from "./faults/network.ts";
import { formatReport } from "./report.ts";
import { runChaos } from "./run.ts";

const seed = Number(process.env["SEED"]);
const DURATION_MS = 14_000;

// A short run. `npm run chaos -- --minutes 10` runs the full test.
it(`the cluster loses no acknowledged write while nodes crash and hang, links fail and members change (SEED=${seed})`, async () => {
  const report = await runChaos({ seed, durationMs: DURATION_MS, echo: () => undefined }, saveEvidence);
  console.log(formatReport(report));
  expect(report.violations).toEqual([]);
  expect(report.kills).toBeGreaterThan(0);
  expect(report.keysChecked).toBeGreaterThan(0);
  expect([...report.faults.keys()].filter(isNetworkFault)).not.toEqual([]);
  expect([...report.operations.keys()].join()).toContain("gzip put not-applied OVERLOADED");
  for (const kind of ["put applied", "get applied"]) expect(report.operations.get(kind), kind).toBeGreaterThan(0);
});

it(`a cluster of two voters and a witness loses no data in any service under faults (SEED=${seed})`, async () => {
  const report = await runChaos({ seed, durationMs: DURATION_MS, witness: true, echo: () => undefined }, saveEvidence);
  console.log(formatReport(report));
  expect(report.violations).toEqual([]);
  for (const kind of ["put applied", "get applied"]) expect(report.operations.get(kind), kind).toBeGreaterThan(0);
});

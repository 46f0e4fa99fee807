import { json } from "node:stream/consumers";
import { type SeedResult, planOfSeed, planWith, runSeed } from "@quorate/simulator";
import type { Check, Finding, SeedCheck } from "./checks.ts";

// The process behind `runChecks`: `checks-process.ts FINDINGS_MAX` reads checks and prints its findings, both as JSON.

/** Far more steps than any scope needs. */
const depthMax = 10_000;

async function simulate({ by, seed, plan }: SeedCheck): Promise<Pick<SeedResult, "violation">> {
  if (by === "simulator") return runSeed(seed, plan && { plan: planWith(planOfSeed(seed), plan) });
  // Loading the client and the services takes longer than most replica seeds.
  const clients = await import("./run.ts");
  return clients.runSeed(seed);
}

async function exploreScope(name: string, statesMax: number) {
  const { explore } = await import("@quorate/simulator/explorer");
  const { listScopes, listSystem, multiKeyScopes, multiKeySystem, scopes, shippedCore } = await import(
    "@quorate/simulator/internal"
  );
  const bounds = { statesMax, depthMax };
  const register = scopes.find((each) => each.name === name);
  if (register !== undefined) return explore(register.system(shippedCore), bounds);
  const multiKey = multiKeyScopes.find((each) => each.name === name);
  if (multiKey !== undefined) return explore(multiKeySystem(multiKey), bounds);
  const list = listScopes.find((each) => each.name === name);
  if (list !== undefined) return explore(listSystem(list), bounds);
  throw new Error(`there is no scope ${name}`);
}

async function runCheck(check: Check): Promise<Finding | undefined> {
  if (check.by === "explorer") {
    const { violation } = await exploreScope(check.scope, check.states);
    return violation && { check, invariant: violation.reason, detail: violation.steps.join("\n") };
  }
  const { violation } = await simulate(check);
  return violation && { check, invariant: violation.invariant, detail: violation.detail };
}

const [findingsMax] = process.argv.slice(2);
const findings: Finding[] = [];
for (const check of (await json(process.stdin)) as Check[]) {
  const finding = await runCheck(check);
  if (finding !== undefined) findings.push(finding);
  if (findings.length >= Number(findingsMax)) break;
}
console.log(JSON.stringify(findings));

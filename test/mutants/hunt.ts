import { runSeed } from "@quorate/simulator";
import { explore, scopes, shippedCore } from "@quorate/simulator/explorer";

// Searches for a violation, in a process that may have loaded a mutant: `hunt.ts simulator FROM TO`, `hunt.ts
// client-simulation FROM TO` or `hunt.ts explorer SCOPE STATES`. Prints a {@link KillResult} as JSON.

/** The result of an attempt to kill a mutant. */
export interface KillResult {
  readonly killed: boolean;
  /** The last seed that was run, or the number of states that were explored. */
  readonly effort: number;
  /** The invariant that was violated. */
  readonly what: string;
}

/** Far more steps than any scope needs. */
const depthMax = 10_000;

async function runSeeds(by: string | undefined, from: number, to: number): Promise<KillResult> {
  const run = by === "simulator" ? runSeed : (await import("../simulation/run.ts")).runSeed;
  for (let seed = from; seed <= to; seed++) {
    const { violation } = await run(seed);
    if (violation !== undefined) return { killed: true, effort: seed, what: violation.invariant };
  }
  return { killed: false, effort: to, what: "" };
}

function exploreScope(name: string, statesMax: number): KillResult {
  const scope = scopes.find((each) => each.name === name);
  if (scope === undefined) throw new Error(`there is no scope ${name}`);
  const { states, violation } = explore(scope.system(shippedCore), { statesMax, depthMax });
  return { killed: violation !== undefined, effort: states, what: violation?.reason ?? "" };
}

const [by, first = "", last] = process.argv.slice(2);
const result = by === "explorer" ? exploreScope(first, Number(last)) : await runSeeds(by, Number(first), Number(last));
console.log(JSON.stringify(result));

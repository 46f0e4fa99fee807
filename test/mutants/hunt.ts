import { runSeed } from "@quorate/simulator";
import { explore, scopes, shippedCore } from "@quorate/simulator/explorer";

// Searches for a violation, in a process that may have loaded a mutant: `hunt.ts simulator FROM TO`, `hunt.ts
// client-simulation FROM TO` or `hunt.ts explorer SCOPE STATES`. Prints a {@link KillResult} as JSON.

/** The result of an attempt to kill a mutant. */
export interface Hunted {
  readonly killed: boolean;
  /** The last seed that was run, or the number of states that were explored. */
  readonly effort: number;
  /** The invariant that was violated. */
  readonly what: string;
}

/** Far more steps than any scope needs. */
const depthMax = 10_000;

async function simulated(by: string | undefined, from: number, to: number): Promise<Hunted> {
  const run = by === "simulator" ? runSeed : (await import("../simulation/run.ts")).runSeed;
  for (let seed = from; seed <= to; seed++) {
    const { violation } = await run(seed);
    if (violation !== undefined) return { killed: true, effort: seed, what: violation.invariant };
  }
  return { killed: false, effort: to, what: "" };
}

function explored(name: string, statesMax: number): Hunted {
  const scope = scopes.find((each) => each.name === name);
  if (scope === undefined) throw new Error(`there is no scope ${name}`);
  const { states, violation } = explore(scope.system(shippedCore), { statesMax, depthMax });
  return { killed: violation !== undefined, effort: states, what: violation?.reason ?? "" };
}

const [by, first = "", last] = process.argv.slice(2);
const hunted = by === "explorer" ? explored(first, Number(last)) : await simulated(by, Number(first), Number(last));
console.log(JSON.stringify(hunted));

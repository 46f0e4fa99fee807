// @isolated: replaces globals
import { connect } from "@quorate/client";
import { describe, expect, it } from "vitest";
import { type Setting, type Work, whileRepeating, withHealthyCluster } from "./healthy-cluster.ts";
import { type Competition, competitions, createData, exemptMethods, failing } from "./progress-calls.ts";

/** The bound that docs/reference/guarantees.md states. */
const roundTripsMax = 40;

/** Makes each call at one node while the other two run the load. Returns the calls that failed or took too long. */
async function findSlowCalls(
  calls: Competition["calls"],
  load: Work,
  setting: Setting & { readonly roundTripMs: number },
  at: number,
) {
  const { roundTripMs } = setting;
  const slow: string[] = [];
  await withHealthyCluster(
    { ...setting, machines: [failing], timeoutMs: 2 * roundTripsMax * roundTripMs },
    async (simulation, processes) => {
      const { time, stream } = simulation;
      const sleep = (ms: number) => time.sleep(ms);
      const caller = processes.at(at)!;
      await caller.spawn(() => createData(caller.client));
      const pacedLoad: Work = (...args) => Promise.all([load(...args), sleep(roundTripMs / 2)]);
      await whileRepeating(simulation, processes.toSpliced(at, 1), pacedLoad, async () => {
        for (const [name, call] of Object.entries(calls)) {
          await sleep(roundTripMs);
          const beganAtMs = time.nowMs;
          await caller.spawn(() => call(caller.client, stream, sleep)).catch((error) => slow.push(`${name}: ${error}`));
          const roundTrips = (time.nowMs - beganAtMs) / roundTripMs;
          if (roundTrips >= roundTripsMax) slow.push(`${name}: ${roundTrips} round trips`);
        }
      });
    },
  );
  return slow;
}

const cases = competitions.flatMap(({ loads, calls }) =>
  Object.entries(loads).map(([name, load]) => ({ name, load, calls })),
);
const seed = Number(process.env["SEED"]);

describe.each([
  { roundTripMs: 80, distantNode: 0, at: 0 },
  { roundTripMs: 150, distantNode: 1, at: 1 },
  { roundTripMs: 300, distantNode: 2, at: 2 },
  { roundTripMs: 150, distantNode: 2, at: 0 },
])("at node $at, while node $distantNode is $roundTripMs ms from the others", ({ at, ...setting }) => {
  it.each(cases)("every call finishes beside $name", async ({ load, calls }) => {
    expect(await findSlowCalls(calls, load, { ...setting, seed }, at)).toEqual([]);
  });
});

it("every method of the client is covered or exempt", () => {
  const client = connect({ endpoints: ["http://127.0.0.1:1"] });
  const handles = { ...client, machine: client.machine("m", "a"), election: client.election("e") };
  client.close();
  const methodsOf = (api: object): string[] =>
    Object.entries(api).flatMap(([name, member]) => {
      if (typeof member === "object") return methodsOf(member).map((method) => `${name}.${method}`);
      return typeof member === "function" ? [name] : [];
    });
  const covered = competitions.flatMap(({ calls }) => Object.keys(calls).map((name) => name.replace(/:.*/, "")));
  expect(new Set([...covered, ...Object.values(exemptMethods).flat()])).toEqual(new Set(methodsOf(handles)));
});

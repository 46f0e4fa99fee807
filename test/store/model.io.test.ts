// @isolated: wraps the native binding of LevelDB
import { expect, it } from "vitest";
import { chooseSeed } from "../../tools/seed.ts";
import { situations } from "./coverage.ts";
import { formatFailure } from "./report.ts";
import { type SeedResult, runSeed } from "./run.ts";
import { disruptions } from "./steps.ts";

const firstSeed = chooseSeed(process.env["SEED"]);
const seeds = 2 * disruptions.length;

it(`agrees with the model in ${seeds} seeds from ${firstSeed}, which reach three levels and every fault`, async () => {
  const results: SeedResult[] = [];
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    const result = await runSeed(seed, {});
    if (result.failure !== undefined) expect.fail(formatFailure(result, {}));
    results.push(result);
  }
  expect(situations.filter((situation) => !results.some(({ reached }) => reached.has(situation)))).toEqual([]);
});

import { mkdtempSync, rmSync, statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hangMs, withTimeout } from "@quorate/harness/wait";
import { messageOf } from "@quorate/primitives";
import { atExit } from "../../packages/harness/src/cleanup.ts";
import { type Random, createSeededRandom } from "../chaos/random.ts";
import { WrappedBinding } from "./binding.ts";
import type { Situation } from "./coverage.ts";
import { Driver } from "./driver.ts";
import { checkScans } from "./reads.ts";
import { type Step, disruptions, loadStep, ordinarySteps } from "./steps.ts";
import { Violation } from "./violation.ts";
import { Workload } from "./workload.ts";

export interface RunOptions {
  /** The only disruption to use. Default: all in turn. */
  readonly disruption?: Step | undefined;
  /** Receives each step, and the tables after it. */
  readonly trace?: ((line: string) => void) | undefined;
}

export interface SeedResult {
  readonly seed: number;
  /** The first difference from the model, and the step in which it appeared. */
  readonly failure: { readonly step: string; readonly violation: Violation } | undefined;
  readonly reached: ReadonlySet<Situation>;
}

const ordinaryStepsPerSeed = 36;

/** Runs the operations of one seed on a new store. Only one seed at a time can run in a process. */
export async function runSeed(seed: number, { disruption, trace }: RunOptions): Promise<SeedResult> {
  const random = createSeededRandom(seed).fork();
  const root = mkdtempSync(join(chooseParentDirectory(), "quorate-store-model-"));
  const remove = (): void => rmSync(root, { recursive: true, force: true });
  const cancelRemoval = atExit(remove);
  const binding = new WrappedBinding();
  const driver = new Driver({ binding, workload: new Workload(random.fork()), root });
  let step = "the first open";
  const runSteps = async (): Promise<void> => {
    await driver.restart();
    for (const [index, drawn] of drawSteps(
      seed,
      random,
      disruption === undefined ? disruptions : [disruption],
    ).entries()) {
      // With a generator per step, an outcome that depends on timing does not change the later steps.
      const own = random.fork();
      step = `step ${index + 1} (${drawn.name})`;
      await drawn.run(driver, own);
      recordLevels(driver);
      trace?.(`${step}\n${binding.describeTables()}`);
    }
    step = "the last restart";
    await driver.restart();
  };
  try {
    await withTimeout("the store", hangMs, runSteps());
    return { seed, failure: undefined, reached: driver.reached };
  } catch (error) {
    trace?.(`${step} failed\n${binding.describeTables()}`);
    return { seed, failure: { step, violation: await diagnose(driver, error) }, reached: driver.reached };
  } finally {
    await withTimeout(`the store of seed ${seed} to close`, hangMs, driver.close()).finally(() => binding.restore());
    remove();
    cancelRemoval();
  }
}

/** One disruption is assigned in turn, so that any short range of seeds has all of them. */
function drawSteps(seed: number, random: Random, allowed: readonly Step[]): readonly Step[] {
  const weighted = ordinarySteps.flatMap(([weight, step]) => Array<Step>(weight).fill(step));
  const ordinary = Array.from({ length: ordinaryStepsPerSeed }, () => random.pick(weighted));
  const extra = random.chance(0.25) ? [random.pick(allowed)] : [];
  const assigned = allowed.filter((_, index) => index === seed % allowed.length);
  return [loadStep, ...random.shuffled([...ordinary, ...assigned, ...extra])];
}

function recordLevels({ binding, reached }: Driver): void {
  const tables = binding.countTables();
  if (tables.filter((count) => count > 0).length >= 3) reached.add("tables in three levels");
  if (tables.slice(1).some((count) => count > 1)) reached.add("several tables in one sorted level");
}

/** A stale get is reported only if the listings are right. If they are wrong too, the store has lost the write. */
async function diagnose(driver: Driver, error: unknown): Promise<Violation> {
  const toViolation = (cause: unknown): Violation =>
    cause instanceof Violation ? cause : new Violation("unexpected error", messageOf(cause));
  const violation = toViolation(error);
  if (violation.kind !== "stale get") return violation;
  return await checkScans(driver).then(
    () => violation,
    (cause: unknown) => (cause instanceof Violation ? cause : violation),
  );
}

/** Syncs cost nothing in memory. On a small file system, the store would spend its time writing its ballast. */
function chooseParentDirectory(): string {
  try {
    const { bavail, bsize } = statfsSync("/dev/shm");
    return bavail * bsize > 5 * 1024 ** 3 ? "/dev/shm" : tmpdir();
  } catch {
    return tmpdir();
  }
}

import { execFile } from "node:child_process";
import { availableParallelism } from "node:os";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { generatePlan } from "./plan.ts";

const script = fileURLToPath(new URL("../../tools/simulate.ts", import.meta.url));
const jobs = String(availableParallelism());

/** Runs the command in its own process, where the simulation is faster than under vitest's module loader. */
async function simulate(...args: readonly string[]): Promise<string> {
  const command = ["--conditions=@quorate/source", script, "--clients", ...args];
  const { stdout } = await promisify(execFile)(process.execPath, command).catch((error: Error & { stdout: string }) => {
    throw new Error(`${error.message}\n${error.stdout}`);
  });
  return stdout;
}

it("the client simulation finds no violation in 200 seeds, which exercise every workload", async () => {
  const output = await simulate("--from", process.env["SEED"] ?? "1", "--seeds", "200", "--jobs", jobs);
  expect(output).toMatch(/^200 of 200 seeds in .*, 0 violations$/m);
  for (const expected of [
    /^outcome: applied [1-9]\d*, not-applied [1-9]\d*, unknown [1-9]/m,
    /^idempotent: call repeated/m,
    /^lock: acquired/m,
    /^log: append/m,
    /^watch: event/m,
    /^members: changed/m,
    /^backup: restored/m,
    /^retried: alarm \d+, effect \d+, message/m,
    /^worker: close \d+, crash/m,
    /^deployment: rollback \d+, step \d+, with pending work/m,
    /^reload: .*of one node/m,
    /^large: change followed \d+, .*lease succeeded/m,
    /^contended: transaction/m,
  ]) {
    expect(output).toMatch(expected);
  }
  // A history that the checker cannot decide proves nothing, so that must stay rare.
  expect(Number(/^history: decided (\d+)/m.exec(output)?.[1])).toBeGreaterThanOrEqual(190);
});

// 200 seeds have about eight large leases, so an arbitrary range may lack one of the two endings.
it.each(["abandoned", "revoked"])(
  "the client simulation passes on the lock of a large lease that is %s",
  async (ending) => {
    const seeds = Array.from({ length: 1_000 }, (_, index) => index + 1).filter((seed) => {
      const { sizes } = generatePlan(seed);
      return sizes?.leaseEnding === ending && sizes.keysPerLease >= 100;
    });
    // Faults can keep the holder of one seed from getting its lease or its lock.
    let output = "";
    for (const seed of seeds.slice(0, 2))
      output += await simulate("--from", String(seed), "--seeds", "1", "--jobs", "1");
    expect(output).toMatch(new RegExp(`^large: .*lease ${ending} 1, .*lease succeeded`, "m"));
  },
);

it("the client simulation finds no violation in etcd gateways, whose logs are checkpointed and swept", async () => {
  const output = await simulate("--from", "8000000", "--seeds", "6", "--jobs", "1");
  expect(output).toMatch(/^6 of 6 seeds in .*, 0 violations$/m);
  expect(output).toMatch(/^etcd: lag behind a checkpoint .* large entry read .* lease renewed .*, sweep /m);
});

it("the client simulation finds no violation after rescues that need repairs", async () => {
  const output = await simulate("--from", "5000000", "--seeds", "100", "--jobs", jobs);
  expect(output).toMatch(/^100 of 100 seeds in .*, 0 violations$/m);
  expect(output).toMatch(/^repair: .*drop keys .*truncate logs .*truncate rings /m);
});

it("the client simulation replays a single seed", async () => {
  expect(await simulate("--seed", "1")).toMatch(/^trace [0-9a-f]{16}, \d+ ms of virtual time$/m);
});

it.each(["--resume", "--plan"])("the client simulation command rejects %s", async (flag) => {
  const args = flag === "--plan" ? ["--seed", "1", flag, "{}"] : [flag, "progress.json"];
  await expect(simulate(...args)).rejects.toThrow(`${flag} cannot be combined with --clients`);
});

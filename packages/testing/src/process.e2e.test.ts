import { runCommand } from "@quorate/harness";
import { expect, it } from "vitest";

const imports = `
  import assert from "node:assert/strict";
  import { test } from "node:test";
  import { testCluster } from ${JSON.stringify(new URL("index.ts", import.meta.url))};
  import { job } from ${JSON.stringify(new URL("job.test-support.ts", import.meta.url))};`;

async function runProgram(program: string): Promise<string> {
  const args = ["--conditions=@quorate/source", "--input-type=module", "--eval", imports + program];
  const { code, stdout, stderr } = await runCommand(process.execPath, args);
  expect(code, stdout + stderr).toBe(0);
  return stdout;
}

it("a test cluster runs under node:test within a second of CPU time, and leaves no open handles", async () => {
  const output = await runProgram(`
    test("a job", async () => {
      const began = process.cpuUsage();
      await using cluster = await testCluster({ machines: [job] });
      cluster.client.work(job, { run: () => new Promise((resolve) => setTimeout(resolve, 50, 7)) });
      await cluster.client.lock("held");
      await cluster.client.machine(job, "a").execute("start");
      await cluster.advance("30m");
      assert.equal((await cluster.client.machine(job, "a").get()).state, "done in attempt 7");
      const { user, system } = process.cpuUsage(began);
      assert.ok(user + system < 1_000_000, (user + system) + " microseconds");
    });`);
  expect(output).toMatch(/pass 1/);
});

it("a pending watch keeps the process alive, but an unclosed test cluster does not", async () => {
  const output = await runProgram(`
    const { client } = await testCluster({ machines: [job] });
    await client.put("key", "value", { ttlMs: 1_000 });
    for await (const { type } of client.watch("key")) if (type === "delete") break;
    console.log("expired");`);
  expect(output).toBe("expired\n");
});

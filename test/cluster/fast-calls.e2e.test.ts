import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "@quorate/client";
import { createTempDirectory, resolveCliScript, runCommand, spawnProcess } from "@quorate/harness";
import { expect, it, onTestFinished } from "vitest";
import { withCluster } from "./support/cluster-fixture.ts";

const program = (source: string): readonly string[] => ["--input-type=module", "--eval", source];
const importOf = (name: string): string => `await import(${JSON.stringify(import.meta.resolve(name))})`;

/** V8 has no getter for a flag, but the tag of its code cache is a hash of all of them. */
const areFastCallsOn = `() => {
  const v8 = process.getBuiltinModule("node:v8");
  const before = v8.cachedDataVersionTag();
  v8.setFlagsFromString("--turbo-fast-api-calls");
  return v8.cachedDataVersionTag() === before;
}`;

function writeTemporary(name: string, text: string): string {
  const { path, remove } = createTempDirectory("fast-calls");
  onTestFinished(remove);
  writeFileSync(join(path, name), text);
  return join(path, name);
}

it("an embedded node turns fast API calls off", async () => {
  const { path, remove } = createTempDirectory("embedded");
  onTestFinished(remove);
  const source = `
    const { open } = ${importOf("@quorate/node")};
    const probe = ${areFastCallsOn};
    const before = probe();
    const node = await open({ dir: ${JSON.stringify(path)} });
    console.log(before, probe());
    await node.close();`;
  const { stdout, stderr } = await runCommand(process.execPath, ["--conditions=@quorate/source", ...program(source)]);
  expect(stdout, stderr).toBe("true false\n");
});

it("the CLI and a sandbox process turn them off", async () => {
  const machine = `
    import { defineMachine } from "@quorate/machine";
    const isOn = (${areFastCallsOn})();
    const ask = { apply: (state) => ({ state, output: isOn }) };
    export const probe = defineMachine({ name: "probe", initial: {}, transitions: { ask } });`;
  await withCluster({ names: ["n1"], flags: ["--machines", writeTemporary("probe.mjs", machine)] }, async (cluster) => {
    const client = connect({ endpoints: cluster.endpoints() });
    onTestFinished(() => client.close());
    expect((await client.machine("probe", "1").execute("ask")).output).toBe(false);

    await client.put("k", "ready");
    const probe = writeTemporary(
      "probe.cjs",
      `process.on("SIGUSR2", () => console.log("on:", (${areFastCallsOn})()));`,
    );
    const watch = [resolveCliScript(), "watch", "k", "--endpoints", cluster.endpoints().join()];
    const cli = spawnProcess(process.execPath, ["--require", probe, ...watch]);
    onTestFinished(async () => void (await cli.kill()));
    await cli.waitFor(/ready/);
    cli.child.kill("SIGUSR2");
    expect((await cli.waitFor(/on: (true|false)/))[1]).toBe("false");
  });
});

it("the client leaves them on, and makes none that allocates", async () => {
  await withCluster({ names: ["n1"], flags: [] }, async (cluster) => {
    const source = `
      const { connect } = ${importOf("@quorate/client")};
      const client = connect({ endpoints: ${JSON.stringify(cluster.endpoints())} });
      for (const length of [0, 1, 64, 65, 100_000]) {
        const [key, value] = ["schlüssel/" + length, () => new Uint8Array(length)];
        const { revision } = await client.put(key, value());
        await client.compareAndSet(key, { revision }, value());
        await Promise.all([client.put(key, value(), { ttlMs: 60_000 }), client.get(key), client.snapshot([key])]);
        await client.put(key, "ü".repeat(length), { idempotencyKey: "put-" + length });
        await client.transaction(async (tx) => (await tx.get(key), tx.put(key, value())));
        await client.update("count", (count = 0) => count + 1);
        await Array.fromAsync(client.list());
        for await (const _ of client.watch(key)) break;
        await (await client.lock(key)).release();
        await client.delete(key);
      }
      for await (const _ of (await client.streamBackupFile()).chunks);
      await client.members();
      client.close();
      console.log("on:", (${areFastCallsOn})());
      Buffer.alloc(1).equals(Buffer.alloc(1));`;
    const preload = join(import.meta.dirname, "support/allocating-calls.cjs");
    const flags = ["--conditions=@quorate/source", "--expose-internals", "--require", preload];
    const { stdout, stderr } = await runCommand(process.execPath, [...flags, ...program(source)]);
    // The last line shows that such a call is noticed.
    expect(stdout, stderr).toMatch(/^on: true\nequals allocates .*\n$/);
  });
});

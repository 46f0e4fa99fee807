import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { createTempDirectory, resolveCliScript, resolveGatewayScript, spawnProcess } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { expect, it, onTestFinished } from "vitest";

const anyPort = "http://127.0.0.1:0";
const listen = ["--listen-url", anyPort, "--listen-http-url", anyPort];
const start = [resolveCliScript(), "start", "--form", ...listen];

/** V8 has no getter for a flag, but the tag of its code cache is a hash of all of them. */
const probe = `
  const v8 = require("node:v8");
  process.on("SIGUSR2", () => {
    const before = v8.cachedDataVersionTag();
    v8.setFlagsFromString("--memory-reducer-favors-memory");
    console.log("shrinks: " + (v8.cachedDataVersionTag() === before) + ".");
  });`;

/** Whether V8 would shrink the heap of this server once it is ready and idle. */
async function shrinksWhenIdle(args: readonly string[], extraStdio: readonly "ipc"[] = []): Promise<boolean> {
  const { path: cwd, remove } = createTempDirectory("idle");
  writeFileSync(join(cwd, "probe.cjs"), probe);
  const server = spawnProcess(process.execPath, ["--require=./probe.cjs", ...args], {
    cwd,
    stdio: ["ignore", "pipe", "pipe", ...extraStdio],
  });
  onTestFinished(() => server.kill().then(remove));
  await server.waitFor(/ready|\/ui/);
  server.child.kill("SIGUSR2");
  const [, shrinks] = await server.waitFor(/shrinks: (\w+)\./);
  // V8 reports an unknown flag on standard error.
  expect(server.stderr()).not.toMatch(/unrecognized flag|illegal value/);
  return shrinks === "true";
}

it("quorate start does not shrink its heap when it is idle", async () => {
  expect(await shrinksWhenIdle(start)).toBe(false);
});

it("a node that cannot re-execute itself does not shrink its heap", async () => {
  expect(await shrinksWhenIdle(start, ["ipc"])).toBe(false);
});

it("quorate dev does not shrink its heap", async () => {
  const machines = fileURLToPath(new URL("../../../examples/orders.ts", import.meta.url));
  expect(await shrinksWhenIdle([resolveCliScript(), "dev", machines, "--data-dir", "data", ...listen])).toBe(false);
});

it("quorate-etcd does not shrink its heap", async () => {
  const [client, peer] = [`http://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`];
  const urls = ["--listen-client-urls", client, "--advertise-client-urls", client, "--listen-peer-urls", peer];
  expect(await shrinksWhenIdle([resolveGatewayScript(), ...urls, "--initial-advertise-peer-urls", peer])).toBe(false);
});

it("a flag on the command line restores the shrinking", async () => {
  expect(await shrinksWhenIdle(["--memory-reducer-favors-memory", ...start])).toBe(true);
});

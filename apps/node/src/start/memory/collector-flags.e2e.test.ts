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
const probeOf = (flag: string): string => `
  const v8 = require("node:v8");
  process.on("SIGUSR2", () => {
    const before = v8.cachedDataVersionTag();
    v8.setFlagsFromString("${flag}");
    console.log("on: " + (v8.cachedDataVersionTag() === before) + ".");
  });`;

/** Whether a flag of V8 is on once this server is ready. */
async function isOn(flag: string, args: readonly string[], extraStdio: readonly "ipc"[] = []): Promise<boolean> {
  const { path: cwd, remove } = createTempDirectory("flags");
  writeFileSync(join(cwd, "probe.cjs"), probeOf(flag));
  const server = spawnProcess(process.execPath, ["--require=./probe.cjs", ...args], {
    cwd,
    stdio: ["ignore", "pipe", "pipe", ...extraStdio],
  });
  onTestFinished(() => server.kill().then(remove));
  await server.waitFor(/ready|\/ui/);
  server.child.kill("SIGUSR2");
  const [, isDefault] = await server.waitFor(/\bon: (\w+)\./);
  // V8 reports an unknown flag on standard error.
  expect(server.stderr()).not.toMatch(/unrecognized flag|illegal value/);
  return isDefault === "true";
}

const pretenures = isOn.bind(undefined, "--allocation-site-pretenuring");

it("quorate start turns off fast API calls, during which V8 can abort", async () => {
  expect(await isOn("--turbo-fast-api-calls", start)).toBe(false);
});

it("quorate start sets the collector's flags", async () => {
  expect(await pretenures(start)).toBe(false);
});

it("quorate start compiles functions early", async () => {
  expect(await isOn("--invocation-count-for-maglev=30", start)).toBe(true);
});

it("a node that cannot re-execute itself sets them too", async () => {
  expect(await pretenures(start, ["ipc"])).toBe(false);
});

it("quorate dev sets them", async () => {
  const machines = fileURLToPath(new URL("../../../examples/orders.ts", import.meta.url));
  expect(await pretenures([resolveCliScript(), "dev", machines, "--data-dir", "data", ...listen])).toBe(false);
});

it("quorate-etcd sets them", async () => {
  const [client, peer] = [`http://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`];
  const urls = ["--listen-client-urls", client, "--advertise-client-urls", client, "--listen-peer-urls", peer];
  expect(await pretenures([resolveGatewayScript(), ...urls, "--initial-advertise-peer-urls", peer])).toBe(false);
});

it("a flag on the command line takes precedence", async () => {
  expect(await pretenures(["--allocation-site-pretenuring", ...start])).toBe(true);
});

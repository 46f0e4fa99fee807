import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, expect, it, onTestFinished } from "vitest";

const dist = new URL("../../dist/", import.meta.url);
const home = mkdtempSync(join(tmpdir(), "quorate-bundle-"));
afterAll(() => rmSync(home, { recursive: true }));

const printLoadedFiles = `process.getBuiltinModule("node:module").registerHooks({
  load(url, context, next) {
    if (url.startsWith("file:")) console.log(url);
    return next(url, context);
  },
});`;

/** Runs the built program. Returns its exit code, its errors and the files that it loaded. */
function quorate(...args: readonly string[]): { status: number | null; stderr: string; files: readonly string[] } {
  const hook = `data:text/javascript,${encodeURIComponent(printLoadedFiles)}`;
  const argv = ["--import", hook, fileURLToPath(new URL("main.js", dist)), ...args];
  const options = { env: { HOME: home }, cwd: home, encoding: "utf8", timeout: 30_000 } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, argv, options);
  return { status, stderr, files: stdout.trim().replaceAll(dist.href, "").split("\n") };
}

it("loads only the entry point and the bundle to run get, and caches the compiled code", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  // The client is loaded and rejects the empty key, so the server need not respond.
  const { status, stderr, files } = quorate("get", "", "--endpoints", endpoint);
  expect(stderr).toContain("quorate get: key must");
  expect(status).toBe(3);
  expect(files).toEqual(["main.js", "cli/bundle.cjs"]);
  expect(readdirSync(join(home, ".cache/quorate"))).toHaveLength(1);
});

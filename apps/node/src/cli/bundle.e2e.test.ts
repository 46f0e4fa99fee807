import { isAscii } from "node:buffer";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { runCommand } from "@quorate/harness";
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
async function runBuiltCli(...args: readonly string[]) {
  const hook = `data:text/javascript,${encodeURIComponent(printLoadedFiles)}`;
  const argv = ["--import", hook, fileURLToPath(new URL("main.js", dist)), ...args];
  const options = { env: { HOME: home }, cwd: home, inheritEnv: false };
  const { code: status, stdout, stderr } = await runCommand(process.execPath, argv, options);
  return { status, stderr, files: stdout.trim().replaceAll(dist.href, "").split("\n") };
}

/** Returns the URL of a server that never responds. */
async function listenSilently(): Promise<string> {
  const server = createServer().listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

it("the bundled CLI runs `quorate get` without loading any module outside the bundle", async () => {
  const endpoint = await listenSilently();
  // The client is loaded and rejects the empty key, so the server need not respond.
  const { status, stderr, files } = await runBuiltCli("get", "", "--endpoints", endpoint);
  expect(stderr).toContain("quorate get: key must");
  expect(status).toBe(3);
  expect(files).toEqual(["main.js", "load-bundle.js"]);
});

it.each([
  ["export", "keys.jsonl"],
  ["backup", "save", "keys.backup"],
  ["backup", "inspect", "missing.backup"],
])("the bundled CLI runs `quorate %s %s` without loading a package of quorate", async (...args) => {
  const { status, files } = await runBuiltCli(...args, "--endpoints", await listenSilently(), "--timeout", "100ms");
  expect(status).not.toBe(0);
  expect(files.filter((file) => !file.includes("/valibot/"))).toEqual(["main.js", "load-bundle.js"]);
});

it("the bundled CLI reuses a command's code cache, and replaces a cache written by another build", async () => {
  const cache = join(home, ".cache/quorate/version");
  expect((await runBuiltCli("version")).status).toBe(0);
  const { ino } = statSync(cache);
  expect((await runBuiltCli("version")).status).toBe(0);
  expect(statSync(cache).ino).toBe(ino);
  writeFileSync(cache, "x", { flag: "r+" });
  expect((await runBuiltCli("version")).status).toBe(0);
  expect(statSync(cache).ino).not.toBe(ino);
});

it("the bundled CLI runs a command even if the code cache cannot be written", async () => {
  rmSync(join(home, ".cache"), { recursive: true, force: true });
  writeFileSync(join(home, ".cache"), "");
  onTestFinished(() => rmSync(join(home, ".cache")));
  expect(await runBuiltCli("version")).toMatchObject({ status: 0, stderr: "" });
});

it("the server's bundle is ASCII, so that V8 keeps one byte per character", () => {
  expect(isAscii(readFileSync(new URL("cli/server.cjs", dist)))).toBe(true);
});

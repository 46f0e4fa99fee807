import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { runCommand } from "@quorate/harness";
import { expect, it, onTestFinished } from "vitest";
import { RECORD_TTL_MS } from "./workload.ts";

/** Runs a module named like the nodes' record module, and prints its TTL. */
function runWithHook(declaration: string, path = "idempotency/record.js") {
  const folder = mkdtempSync(join(tmpdir(), "quorate-record-ttl-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, path);
  mkdirSync(dirname(file));
  writeFileSync(file, `${declaration}\nprocess.stdout.write(String(recordTtlMs));`);
  const hook = join(import.meta.dirname, "short-record-ttl.ts");
  return runCommand(process.execPath, ["--import", hook, file]);
}

it("the hook shortens the TTL as the services package declares it", async () => {
  const source = readFileSync(
    new URL("../../../../packages/services/src/store/idempotency/record.ts", import.meta.url),
    "utf8",
  );
  const declaration = source.split("\n").find((line) => line.includes("const recordTtlMs")) ?? "";
  expect((await runWithHook(declaration)).stdout).toBe(String(RECORD_TTL_MS));
});

it("the hook shortens the TTL as the server's bundle declares it", async () => {
  const source = readFileSync(new URL("../../../node/dist/cli/server.cjs", import.meta.url), "utf8");
  const declaration = /[;{}\n]recordTtlMs=[^;]+;/.exec(source)?.[0] ?? "";
  expect((await runWithHook(declaration, "cli/server.cjs")).stdout).toBe(String(RECORD_TTL_MS));
});

it("the hook stops a node whose record module declares its TTL differently", async () => {
  expect((await runWithHook("let recordTtlMs = 1;")).stderr).toContain("cannot shorten the record TTL");
});

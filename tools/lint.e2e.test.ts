import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { hangMs } from "@quorate/harness/wait";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { run } from "./run.ts";
import { root } from "./workspace.ts";

// Lints a small tree with the repository's layout under the real configuration, to prove that each rule reports a
// violation.

const forbidden: readonly (readonly [file: string, source: string, rule: string])[] = [
  ["packages/synod/src/a.ts", `import "@quorate/membership";`, "no-restricted-imports"],
  ["packages/synod/src/b.ts", `import "node:crypto";`, "no-restricted-imports"],
  ["packages/synod/src/c.ts", `export * from "@quorate/replica";`, "no-restricted-imports"],
  ["packages/synod/src/d.ts", `export const late = (): Promise<unknown> => import("level");`, "no-restricted-imports"],
  ["packages/synod/src/e.ts", `import "../../membership/src/index.ts";`, "no-restricted-imports"],
  ["packages/synod/src/f.test.ts", `import "@quorate/membership";`, "no-restricted-imports"],
  ["packages/membership/src/a.ts", `import "@quorate/replica";`, "no-restricted-imports"],
  ["packages/machine/src/a.ts", `import "@quorate/synod";`, "no-restricted-imports"],
  ["packages/machine/src/b.ts", `import "zod";`, "no-restricted-imports"],
  ["packages/replica/src/a.ts", `import "node:fs/promises";`, "no-restricted-imports"],
  ["packages/replica/src/b.ts", `import "@quorate/machine";`, "no-restricted-imports"],
  ["packages/replica/src/memory/c.ts", `import "@quorate/store-level";`, "no-restricted-imports"],
  ["packages/replica/src/encoding/h.ts", `import "../peers/exchange.ts";`, "no-restricted-imports"],
  ["packages/replica/src/repair/i.ts", `import "../core.ts";`, "no-restricted-imports"],
  ["packages/services/src/store/kv/a.ts", `import "../leases/lease.ts";`, "no-restricted-imports"],
  ["packages/services/src/store/kv/b.ts", `import "node:net";`, "no-restricted-imports"],
  ["packages/services/src/store/kv/f.ts", `import "@quorate/protos/contract";`, "no-restricted-imports"],
  ["packages/services/src/store/kv/c.ts", `import "pino";`, "no-restricted-imports"],
  ["packages/services/src/store/kv/d.ts", `export { randomBytes } from "node:crypto";`, "no-restricted-imports"],
  [
    "packages/services/src/store/kv/e.ts",
    `export const timer: unknown = setTimeout(() => {});`,
    "no-restricted-globals",
  ],
  ["packages/services/src/store/txn/a.ts", `import "../../actors/alarms/fire.ts";`, "no-restricted-imports"],
  [
    "packages/services/src/store/txn/b.ts",
    `import type { A } from "../../actors/transitions/tag.ts"; export type B = A;`,
    "no-restricted-imports",
  ],
  [
    "packages/services/src/store/a.ts",
    `import type { A } from "../actors/create-actors.ts"; export type B = A;`,
    "no-restricted-imports",
  ],
  [
    "packages/services/src/store/watch/a.ts",
    `import type { A } from "../../cluster/host.ts"; export type B = A;`,
    "no-restricted-imports",
  ],
  [
    "packages/services/src/cluster/a.ts",
    `import type { A } from "../actors/transitions/tag.ts"; export type B = A;`,
    "no-restricted-imports",
  ],
  [
    "packages/services/src/cluster/health/a.ts",
    `import type { A } from "../../actors/transitions/tag.ts"; export type B = A;`,
    "no-restricted-imports",
  ],
  [
    "packages/services/src/cluster/autopilot/a.ts",
    `import type { A } from "../../actors/transitions/tag.ts"; export type B = A;`,
    "no-restricted-imports",
  ],
  ["packages/services/src/store/kv/g.test.ts", `import "../../actors/alarms/fire.ts";`, "no-restricted-imports"],
  [
    "packages/services/src/store/kv/h.test.ts",
    `import "../../testing/virtual-cluster.test-support.ts";`,
    "no-restricted-imports",
  ],
  ["packages/services/src/store/kv/i.test-support.ts", `import "../../assembly/services.ts";`, "no-restricted-imports"],
  ["apps/node/src/net/a.ts", `import "../grpc/server.ts";`, "no-restricted-imports"],
  ["apps/node/src/net/tls/b.ts", `import "../../grpc/server.ts";`, "no-restricted-imports"],
  ["apps/node/src/net/tls/c.ts", `import "../../main.ts";`, "no-restricted-imports"],
  ["packages/store-level/src/a.ts", `import "@quorate/replica";`, "no-restricted-imports"],
  ["packages/store-level/src/b.ts", `import "classic-level";`, "no-restricted-imports"],
  ["packages/store-level/src/leveldb/c.ts", `import "classic-level";`, "no-restricted-imports"],
  ["packages/transport-grpc/src/a.ts", `import "@quorate/membership";`, "no-restricted-imports"],
  ["packages/client/src/a.ts", `import "@quorate/replica";`, "no-restricted-imports"],
  [
    "packages/client/src/b.ts",
    `import { defineMachine } from "@quorate/machine"; export const define: unknown = defineMachine;`,
    "no-restricted-imports",
  ],
  ["packages/client/src/c.test.ts", `export { connect } from "node:net";`, "no-restricted-imports"],
  ["packages/client/src/d.io.test.ts", `export { spawnNode } from "@quorate/harness";`, "no-restricted-imports"],
  [
    "packages/client/src/e.test.ts",
    `import { vi } from "vitest"; await vi.waitFor(() => 1);`,
    "no-restricted-properties",
  ],
  ["test/a.test.ts", `export { tmpdir } from "node:os";`, "no-restricted-imports"],
  ["test/b.io.test.ts", `export { spawn } from "node:child_process";`, "no-restricted-imports"],
  ["protos/src/a.ts", `import "@quorate/client";`, "no-restricted-imports"],
  ["apps/demo/src/a.ts", `import "@quorate/replica";`, "no-restricted-imports"],
  ["packages/synod/src/g.ts", `export const now: number = Date.now();`, "no-restricted-globals"],
  ["packages/membership/src/b.ts", `export const chance: number = Math.random();`, "no-restricted-properties"],
  [
    "packages/services/src/api/operations/h.ts",
    `export const use = ({ gate }: { gate: number }): number => gate;`,
    "no-restricted-properties",
  ],
  ["packages/machine/src/c.ts", `export const now: unknown = new Date();`, "no-restricted-globals"],
  [
    "packages/replica/src/d.ts",
    `const { random } = Math; export const r: number = random();`,
    "no-restricted-properties",
  ],
  [
    "packages/replica/src/e.ts",
    `async function save(): Promise<void> {}\nexport function stop(): void { save(); }`,
    "no-floating-promises",
  ],
  [
    "packages/replica/src/f.test.ts",
    `async function save(): Promise<void> {}\nexport function stop(): void { save(); }`,
    "no-floating-promises",
  ],
  [
    "packages/replica/src/g.ts",
    `export function each(list: string[], save: (one: string) => Promise<void>): void { list.forEach(save); }`,
    "no-misused-promises",
  ],
  [
    "packages/membership/src/c.ts",
    `export function f(x: "a" | "b"): number { switch (x) { case "a": return 1; } return 2; }`,
    "switch-exhaustiveness-check",
  ],
  ["apps/node/src/a.ts", `export function f(x: any): unknown { return x; }`, "no-explicit-any"],
  ["apps/node/src/b.ts", `import { c } from "./c.ts"; export const b = (): unknown => c;`, "no-cycle"],
  ["apps/node/src/c.ts", `import { b } from "./b.ts"; export const c = (): unknown => b;`, "no-cycle"],
  ["apps/node/src/d.ts", `import type { E } from "./e.ts"; export type D = E | 1;`, "no-cycle"],
  ["apps/node/src/e.ts", `import type { D } from "./d.ts"; export type E = D[];`, "no-cycle"],
];

const allowed: readonly (readonly [file: string, source: string])[] = [
  ["packages/membership/src/ok.ts", `export { zeroBallot } from "@quorate/synod";`],
  ["packages/store-level/src/ok.ts", `export * from "@quorate/synod/store";`],
  ["packages/store-level/src/leveldb/database.ts", `export { ClassicLevel } from "classic-level";`],
  ["packages/client/src/ok.ts", `import type { Machine } from "@quorate/machine"; export type M = Machine;`],
  ["packages/synod/src/ok.test.ts", `import "vitest"; import "node:fs"; import "./index.ts";`],
  ["packages/synod/src/ok.test-support.ts", `import "fast-check"; export const now: number = Date.now();`],
  ["packages/replica/src/repair/ok.ts", `import "../api/ports.ts"; import "./tour.ts";`],
  ["packages/replica/src/api/ok.test.ts", `import "../core.ts";`],
  [
    "packages/services/src/store/kv/ok.ts",
    `export { createHash } from "node:crypto"; import "../base/error.ts"; import "@quorate/protos/codecs";`,
  ],
  ["packages/services/src/store/kv/ok.test.ts", `import "../../testing/store-nodes.test-support.ts";`],
  ["packages/services/src/actors/steps/ok.ts", `import "../../store/txn/plan.ts"; import "../../cluster/host.ts";`],
  ["apps/node/src/net/tls/ok.ts", `import "../listener.ts"; import "../../base/log.ts";`],
  ["packages/client/src/ok.io.test.ts", `import "node:net"; import "@quorate/harness/wait";`],
  ["test/ok.e2e.test.ts", `import "node:net"; import "@quorate/harness";`],
  ["apps/node/src/ok.ts", `import "@quorate/store-level"; import "fastify";`],
];

const tree = mkdtempSync(join(tmpdir(), "quorate-lint-"));
const found = new Map<string, string[]>();

beforeAll(async () => {
  cpSync(join(root, "oxlint.config.ts"), join(tree, "oxlint.config.ts"));
  cpSync(join(root, "tools/layout.ts"), join(tree, "tools/layout.ts"));
  cpSync(join(root, "tsconfig.base.json"), join(tree, "tsconfig.base.json"));
  for (const [file, source] of [...forbidden, ...allowed]) {
    mkdirSync(dirname(join(tree, file)), { recursive: true });
    writeFileSync(join(tree, file), `${source}\n`);
  }
  const ended = await run(join(root, "node_modules/.bin/oxlint"), ["--format=json"], { cwd: tree, deadlineMs: hangMs });
  const report: { diagnostics: { filename: string; code: string }[] } = JSON.parse(ended.stdout);
  for (const { filename, code } of report.diagnostics) found.set(filename, [...(found.get(filename) ?? []), code]);
});

afterAll(() => rmSync(tree, { recursive: true }));

describe("the lint rules", () => {
  it.each(forbidden)("report a violation in %s: %s", (file, _source, rule) => {
    expect(found.get(file)?.join()).toContain(`(${rule})`);
  });

  it.each(allowed)("accept %s: %s", (file) => {
    expect(found.get(file)?.filter((code) => /restricted|promises|cycle/.test(code)) ?? []).toEqual([]);
  });
});

import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "@quorate/harness/ports";
import { afterAll, beforeAll, expect, it } from "vitest";
import { runExample } from "../../tools/checks/examples.ts";
import { readPages } from "../docs/blocks.ts";
import { installPackages, removeInstallations } from "../support/installations.ts";

// Runs the manual's replica with the admin RPC in a project that has only the packed tarballs.

const project = mkdtempSync(join(tmpdir(), "quorate-admin-"));
beforeAll(() => installPackages(project));
afterAll(() => removeInstallations(project));

function blockOf(page: string, excerpt: string): string {
  const block = readPages()
    .get(`docs/guides/${page}.md`)
    ?.find(({ code }) => code.includes(excerpt));
  if (block === undefined) throw new Error(`${page}.md has no block with ${excerpt}`);
  return block.code;
}

/** Grows a cluster of the program to three members, and replaces a dead one and then the founder. */
async function expectReplacements(program: string): Promise<void> {
  expect(program.trim().split("\n").length).toBeLessThan(40);
  const cwd = mkdtempSync(join(project, "run-"));
  writeFileSync(join(cwd, "member.mts"), program);
  const urls: string[] = [];
  while (urls.length < 5) urls.push(`http://127.0.0.1:${await freePort()}`);
  const code = `
    url=(none ${urls.join(" ")})
    await() { until grep -qs "$2" "m$1.log"; do kill -0 "\${pid[$1]}"; sleep 0.1; done; }
    start() { node member.mts "m$1" "\${url[$1]}" "\${@:2}" > "m$1.log" & pid[$1]=$!; await "$1" listening; }
    trap 'kill $(jobs -p); wait' EXIT
    export QUORATE_ENDPOINTS=\${url[1]} QUORATE_TIMEOUT=1m
    start 1 --form
    for n in 2 3 4 5; do start $n; done
    quorate reconfig --members "m1=\${url[1]},m2=\${url[2]},m3=\${url[3]}"
    kill -KILL "\${pid[3]}"
    quorate member replace m3 m4 --peer-urls "\${url[4]}"
    await 4 'reads hello'
    quorate member replace m1 m5 --peer-urls "\${url[5]}" --change-id second
    wait "\${pid[1]}"
    await 5 'reads hello'
    quorate member list --endpoints "\${url[5]}"
    quorate doctor --endpoints "\${url[5]}"
    quorate reconfig status --endpoints "\${url[2]}" 2>&1`;
  const binaries = join(project, "node_modules/.bin");
  const result = await runExample({ language: "sh", code, place: "here" }, { cwd, binaries, nodeArguments: [] });
  expect(result.code, result.output).toBe(0);
  expect(result.stdout.match(/^m\d(?=, )/gm)?.toSorted()).toEqual(["m2", "m4", "m5"]);
  expect(result.stdout).toContain("serve only the admin RPC");
  expect(result.stdout).toContain("last change second (add m5; remove m1): DONE");
}

const program = blockOf("custom-register", "admin: true");

it("quorate member replace works on a short program that serves a replica", () => expectReplacements(program));

it("quorate member replace works on the same program with the manual's custom store", () => {
  writeFileSync(join(project, "sqlite-store.mts"), blockOf("custom-store", "export function createSqliteStore"));
  const custom = program
    .replace(/import \{ openLevelStore .*/, 'import { createSqliteStore } from "../sqlite-store.mts";')
    .replace(/openLevelStore\(.*/, 'createSqliteStore(node + ".db");');
  expect(custom).not.toMatch(/level/i);
  return expectReplacements(custom);
});

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "@quorate/harness/ports";
import { expect, it, onTestFinished } from "vitest";
import { ExitCode } from "../base/exit-code.ts";
import { addAdministrator, createTestNodes } from "../embedded/cluster.test-support.ts";
import { startNode } from "./process.test-support.ts";

it("a node needs the token file to join a cluster with authentication, but not to restart", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-token-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const n1 = await createTestNodes().start("n1");
  const token = await addAdministrator(n1);
  await n1.auth.change({ enabled: true });
  const file = join(folder, "token");
  const start = (...flags: string[]) => {
    const node = startNode(["--name", "n2", "--data-dir", join(folder, "n2"), "--join", n1.url, ...flags], {
      QUORATE_TOKEN_FILE: file,
    });
    onTestFinished(async () => {
      node.child.kill("SIGKILL");
      await node.ended();
    });
    return node;
  };

  const early = start();
  expect(await early.ended()).toBe(ExitCode.usage);
  expect(early.stderr()).toContain("cannot read the token file");

  writeFileSync(file, token);
  const listen = ["--listen-url", `http://127.0.0.1:${await freePort()}`];
  const joined = start(...listen);
  await joined.ready();
  joined.child.kill("SIGTERM");
  await joined.ended();

  rmSync(file);
  await start(...listen).ready();
  await n1.put("needs", "both members");
});

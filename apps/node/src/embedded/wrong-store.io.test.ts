import { rmSync } from "node:fs";
import { freePort } from "@quorate/harness/ports";
import { expect, it } from "vitest";
import { createTestNodes } from "./cluster.test-support.ts";
import { createEmbeddedLogger } from "./log.ts";
import { open } from "./open.ts";

const mismatch = { name: "QuorateError", reason: "STORE_MISMATCH" };

it("a founder that has lost its directory stops when a member returns, and does not open again", async () => {
  const { start, directoryOf } = createTestNodes();
  const a = await start("a");
  const b = await start("b", { join: [a.url] });
  await Promise.all([a.close(), b.close()]);
  rmSync(directoryOf("a"), { recursive: true });
  const second = await start("a");
  start("b").catch(() => undefined);
  expect(await second.closed).toMatchObject({ reason: "failed", error: mismatch });
  const options = { name: "a", dir: directoryOf("a"), listen: a.url };
  await expect(open(options)).rejects.toThrow("contains a second cluster");
});

it("a node that has formed a cluster alone does not ignore options that name another one", async () => {
  const { start } = createTestNodes();
  const [a, b] = [await start("a"), await start("b")];
  await b.close();
  await expect(start("b", { join: [a.url] })).rejects.toMatchObject(mismatch);
  const peers = { b: b.url, c: `http://127.0.0.1:${await freePort()}` };
  await expect(start("b", { peers })).rejects.toThrow("has created alone, but peers lists b, c");
  await (await start("b", { join: [b.url] })).put("k", "v");
});

it("an embedded node logs warnings and errors unless it is told otherwise", () => {
  const levelOf = (logLevel?: "silent") => createEmbeddedLogger("a", { log: undefined, logLevel }).level;
  expect([levelOf(), levelOf("silent")]).toEqual(["warn", "silent"]);
});

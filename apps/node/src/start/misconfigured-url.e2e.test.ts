import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "@quorate/harness/ports";
import { eventually } from "@quorate/harness/wait";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type NodeProcess, startWithFlags, startNode } from "./process.test-support.ts";
import { LogThrottle } from "../base/log-throttle.ts";

let folder: string;
let node: NodeProcess | undefined;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-misled-"));
});
afterEach(async () => {
  node?.child.kill("SIGKILL");
  await node?.ended();
  node = undefined;
  rmSync(folder, { recursive: true });
});

describe("a node with a misconfigured URL", () => {
  it("exits with 64 and advice if --join points to itself", async () => {
    const port = await freePort();
    const urls = ["--listen-url", `http://127.0.0.1:${port}`, "--listen-http-url", "http://127.0.0.1:0"];
    const data = ["--name", "n2", "--data-dir", join(folder, "n2")];
    node = startWithFlags([...data, ...urls, "--join", `http://localhost:${port}`]);
    expect(await node.ended()).toBe(64);
    expect(node.stderr()).toMatch(/points to n2 itself.*\n.*running member.*--form/);
  });

  it("logs where it listens if --initial-cluster lists it at another URL", async () => {
    const [wrong, other] = [await freePort(), await freePort()];
    const list = `n1=http://127.0.0.1:${wrong},n2=http://127.0.0.1:${other}`;
    const started = startNode(["--name", "n1", "--data-dir", join(folder, "n1"), "--initial-cluster", list]);
    node = started;
    await eventually(() =>
      expect(started.stderr()).toMatch(
        new RegExp(`lists n1 at http://127.0.0.1:${wrong}, but .*It listens on http://127.0.0.1:\\d+: set n1=http`),
      ),
    );
  });
});

it("LogThrottle logs a new message immediately, and a repeated one after a minute", () => {
  const throttle = new LogThrottle();
  const messages = [
    ["a", 0],
    ["a", 1_000],
    ["b", 2_000],
    ["b", 61_000],
    ["b", 62_000],
  ] as const;
  expect(messages.map(([text, atMs]) => throttle.shouldLog(text, atMs))).toEqual([true, false, true, false, true]);
});

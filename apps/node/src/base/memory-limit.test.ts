import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { groupLimit } from "./memory-limit.ts";

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "quorate-memory-"));
});
afterEach(() => rmSync(root, { recursive: true }));

const none = "9223372036854771712";

describe("the memory that a process may use", () => {
  it.each<[string, string, Readonly<Record<string, string>>, number]>([
    ["a container's", "0::/", { "memory.max": "512", "memory.high": "max" }, 512],
    ["a service's", "0::/system.slice/q.service", { "system.slice/q.service/memory.max": "512" }, 512],
    ["that of a container around a service", "0::/system.slice/q.service", { "memory.max": "512" }, 512],
    ["that of a pod around a container", "0::/pod/q", { "pod/memory.max": "512", "pod/q/memory.max": "max" }, 512],
    ["where the system begins to slow it down", "0::/", { "memory.max": "700", "memory.high": "512" }, 512],
    [
      "that of an older system",
      "5:cpu,cpuacct:/q\n4:memory:/docker/q\n0::/",
      { "memory/docker/q/memory.limit_in_bytes": "512", "memory/memory.limit_in_bytes": none },
      512,
    ],
    ["that of a container there", "4:memory:/docker/q", { "memory/memory.limit_in_bytes": "512" }, 512],
    ["without a limit", "0::/", { "memory.max": "max" }, Number.POSITIVE_INFINITY],
    ["elsewhere", "", {}, Number.POSITIVE_INFINITY],
  ])("is %s", (_, groups, files, expected) => {
    write("proc/self/cgroup", `${groups}\n`);
    for (const [file, limit] of Object.entries(files)) write(join("sys/fs/cgroup", file), `${limit}\n`);
    expect(groupLimit(root)).toBe(expected);
  });
});

function write(file: string, text: string): void {
  mkdirSync(dirname(join(root, file)), { recursive: true });
  writeFileSync(join(root, file), text);
}

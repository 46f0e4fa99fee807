import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { cgroupMemoryLimit } from "./memory-limit.ts";

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "quorate-memory-"));
});
afterEach(() => rmSync(root, { recursive: true }));

const none = "9223372036854771712";

describe("cgroupMemoryLimit", () => {
  it.each<[string, string, Readonly<Record<string, string>>, number]>([
    ["in a container", "0::/", { "memory.max": "512", "memory.high": "max" }, 512],
    ["in a systemd service", "0::/system.slice/q.service", { "system.slice/q.service/memory.max": "512" }, 512],
    ["in an unlimited service inside a limited container", "0::/system.slice/q.service", { "memory.max": "512" }, 512],
    [
      "in an unlimited container inside a limited pod",
      "0::/pod/q",
      { "pod/memory.max": "512", "pod/q/memory.max": "max" },
      512,
    ],
    ["if memory.high is below memory.max", "0::/", { "memory.max": "700", "memory.high": "512" }, 512],
    [
      "under cgroup v1",
      "5:cpu,cpuacct:/q\n4:memory:/docker/q\n0::/",
      { "memory/docker/q/memory.limit_in_bytes": "512", "memory/memory.limit_in_bytes": none },
      512,
    ],
    [
      "in a cgroup v1 container that sees its own cgroup as the root",
      "4:memory:/docker/q",
      { "memory/memory.limit_in_bytes": "512" },
      512,
    ],
    ["if the cgroup is unlimited", "0::/", { "memory.max": "max" }, Number.POSITIVE_INFINITY],
    ["on a system without cgroups", "", {}, Number.POSITIVE_INFINITY],
  ])("returns the lowest limit, or Infinity if there is none, %s", (_, groups, files, expected) => {
    write("proc/self/cgroup", `${groups}\n`);
    for (const [file, limit] of Object.entries(files)) write(join("sys/fs/cgroup", file), `${limit}\n`);
    expect(cgroupMemoryLimit(root)).toBe(expected);
  });
});

function write(file: string, text: string): void {
  mkdirSync(dirname(join(root, file)), { recursive: true });
  writeFileSync(join(root, file), text);
}

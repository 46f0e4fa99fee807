// @isolated: replaces globals
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { configureHeap, heapFlags, nodeHeapProfile } from "./heap.ts";

vi.mock("./inherited-descriptors.ts", () => ({ hasInheritedDescriptors: () => false }));

const execve = vi.fn<NonNullable<typeof process.execve>>();
const mebibyte = 1024 ** 2;

beforeEach(() => {
  vi.stubEnv("NODE_OPTIONS", undefined);
  execve.mockReset();
});
afterEach(() => {
  vi.unstubAllEnvs();
  vi.unstubAllGlobals();
});

/** Replaces the global `process` with one that has these overrides. */
function stubProcess(overrides: Readonly<Record<string, unknown>>): void {
  const constrainedMemory = (): number => 8_192 * mebibyte;
  const own = Object.getOwnPropertyDescriptors({ channel: undefined, execve, constrainedMemory, ...overrides });
  vi.stubGlobal("process", Object.create(process, own));
}

describe("heapFlags", () => {
  it.each([
    [128, ["--max-semi-space-size=2", "--max-old-space-size=64"]],
    [512, ["--max-semi-space-size=16", "--max-old-space-size=204"]],
    [1_500, ["--max-semi-space-size=32", "--max-old-space-size=750"]],
    [65_536, ["--max-semi-space-size=32", "--initial-old-space-size=96"]],
  ])("sizes the heap for %i MiB of memory", (mebibytes, flags) => {
    expect(heapFlags(mebibytes * mebibyte, "")).toEqual(flags);
  });

  it.each([
    ["--max-semi-space-size=8", ["--max-old-space-size=204"]],
    ["--max_old_space_size=300", ["--max-semi-space-size=16"]],
    ["--max-semi-space-size=8 --max-heap-size=300", []],
  ])("does not override the user's %s", (userFlags, flags) => {
    expect(heapFlags(512 * mebibyte, userFlags)).toEqual(flags);
  });

  it.each(["--max-old-space-size=100", "--initial-heap-size=50"])(
    "sets no initial heap size if the user passed %s",
    (userFlags) => {
      expect(heapFlags(8_192 * mebibyte, userFlags).join()).not.toContain("initial");
    },
  );
});

describe("configureHeap", () => {
  it("re-executes the process with the heap flags before its own flags", async () => {
    stubProcess({ execArgv: ["--inspect"], argv: ["node", "main.js", "start"] });
    await configureHeap(nodeHeapProfile);
    const flags = [...heapFlags(8_192 * mebibyte, ""), "--inspect"];
    const { execPath, env } = process;
    expect(execve.mock.calls).toEqual([[execPath, [execPath, ...flags, "main.js", "start"], env]]);
  });

  it.each(["--max-semi-space-size=8", "--max_semi_space_size=8"])(
    "does not re-execute a process that already has %s",
    async (flag) => {
      stubProcess({ execArgv: [flag] });
      await configureHeap(nodeHeapProfile);
      stubProcess({ execArgv: [] });
      vi.stubEnv("NODE_OPTIONS", flag);
      await configureHeap(nodeHeapProfile);
      expect(execve).not.toHaveBeenCalled();
    },
  );

  it("sets the malloc mmap threshold if memory is small, and re-executes only once", async () => {
    vi.stubEnv("MALLOC_MMAP_THRESHOLD_", undefined);
    vi.stubEnv("MALLOC_TRIM_THRESHOLD_", undefined);
    stubProcess({
      execArgv: ["--max-semi-space-size=8", "--max-old-space-size=204"],
      constrainedMemory: () => 512 * mebibyte,
    });
    await configureHeap(nodeHeapProfile);
    await configureHeap(nodeHeapProfile);
    expect(execve.mock.calls).toEqual([
      [process.execPath, expect.anything(), expect.objectContaining({ MALLOC_MMAP_THRESHOLD_: "131072" })],
    ]);
  });

  it.each([
    ["with an IPC channel", { channel: {} }],
    ["if an argument names a descriptor", { argv: ["node", "main.js", "--config-file=/dev/fd/9"] }],
    ["on Windows", { platform: "win32" }],
    ["without the child process permission", { permission: { has: (scope: string) => scope !== "child" } }],
  ])("does not re-execute the process %s", async (_, overrides) => {
    stubProcess(overrides);
    await configureHeap(nodeHeapProfile);
    expect(execve).not.toHaveBeenCalled();
  });
});

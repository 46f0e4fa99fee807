import { describe, expect, it } from "vitest";
import { findChromium, type Host } from "./find-chromium.ts";

describe("findChromium", () => {
  it("prefers the browser that QUORATE_CHROMIUM names", async () => {
    const { machine } = createFakeHost({
      files: ["/opt/mine", "/usr/bin/chromium"],
      env: { QUORATE_CHROMIUM: "/opt/mine" },
    });
    expect(await findChromium(machine)).toBe("/opt/mine");
  });

  it("rejects instead of falling back if QUORATE_CHROMIUM names a missing file", async () => {
    const { machine } = createFakeHost({ files: ["/usr/bin/chromium"], env: { QUORATE_CHROMIUM: "/opt/gone" } });
    await expect(findChromium(machine)).rejects.toThrow('QUORATE_CHROMIUM is "/opt/gone": no program is there');
  });

  it("finds an installed browser in PATH and installs nothing", async () => {
    const { machine, commands } = createFakeHost({ files: ["/opt/google/google-chrome", "/usr/bin/apt-get"] });
    expect(await findChromium(machine)).toBe("/opt/google/google-chrome");
    expect(commands).toEqual([]);
  });

  it("installs the browser with apt-get if none is found, with a deadline for each command", async () => {
    const { machine, commands } = createFakeHost({ files: ["/usr/bin/apt-get"], installs: "/usr/bin/chromium" });
    expect(await findChromium(machine)).toBe("/usr/bin/chromium");
    expect(commands).toEqual([
      "/usr/bin/apt-get update",
      "/usr/bin/apt-get install -y --no-install-recommends chromium",
    ]);
  });

  it.each([
    ["is not root", { files: ["/usr/bin/apt-get"], isRoot: false }, "there is none, and it cannot be installed"],
    ["has no apt-get", { files: [] }, "there is none, and it cannot be installed"],
    ["has no network", { files: ["/usr/bin/apt-get"], failure: "no route\nmore" }, "apt-get failed: no route."],
    ["still has no browser after the installation", { files: ["/usr/bin/apt-get"] }, "apt-get installed none"],
  ])("rejects with one line of advice if the host %s", async (_, settings, why) => {
    const error = await findChromium(createFakeHost(settings).machine).catch((caught: unknown) => caught);
    expect(error).toBeInstanceOf(Error);
    const { message } = error as Error;
    expect(message).toContain(why);
    expect(message).toContain("set QUORATE_CHROMIUM to its path");
    expect(message).not.toContain("\n");
  });
});

interface Settings {
  readonly files: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly isRoot?: boolean;
  /** The file that the installation creates. */
  readonly installs?: string;
  readonly failure?: string;
}

/** A fake host that records commands instead of running them. */
function createFakeHost({ files, env = {}, isRoot = true, installs, failure }: Settings) {
  const existingFiles = new Set(files);
  const commands: string[] = [];
  const machine: Host = {
    env: { PATH: "/usr/local/bin:/usr/bin::/opt/google", ...env },
    isRoot,
    isExecutable: (path) => existingFiles.has(path),
    run: async (program, args, deadlineMs) => {
      expect(deadlineMs).toBeGreaterThan(0);
      commands.push([program, ...args].join(" "));
      if (failure !== undefined) throw new Error(failure);
      if (args[0] === "install" && installs !== undefined) existingFiles.add(installs);
    },
  };
  return { machine, commands };
}

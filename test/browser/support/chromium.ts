import { createTempDirectory, runCommand } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { type Browser, chromium } from "playwright-core";
import { findChromium, type Host } from "./find-chromium.ts";
import { isExecutable } from "../../support/programs.ts";

const flags = [
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];

/**
 * Starts a headless Chromium with an empty profile. The browser is closed and its files are removed when this process
 * exits, at the latest.
 */
export async function launchChromium(): Promise<Browser> {
  const executablePath = await findChromium(thisMachine);
  // Besides its profile, Chromium leaves a socket directory in TMPDIR.
  const { path: folder, remove } = createTempDirectory("browser");
  try {
    const browser = await chromium.launch({
      executablePath,
      args: flags,
      // The sandbox does not work for root, which runs the tests in a container. Only our own pages are opened.
      chromiumSandbox: false,
      headless: true,
      env: { ...process.env, TMPDIR: folder },
      timeout: hangMs,
    });
    browser.once("disconnected", remove);
    return browser;
  } catch (error) {
    remove();
    throw error;
  }
}

const thisMachine: Host = {
  env: process.env,
  isRoot: process.getuid?.() === 0,
  isExecutable,
  async run(program, args, timeoutMs) {
    const { code, stderr } = await runCommand(program, args, { timeoutMs, env: { DEBIAN_FRONTEND: "noninteractive" } });
    if (code !== 0) throw new Error(stderr.trim().split("\n").at(-1) || `${program} exited with ${code}`);
  },
};

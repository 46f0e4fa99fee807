import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Browser, chromium } from "playwright-core";
import { findChromium, type Host } from "./find-chromium.ts";
import { isExecutable } from "../../support/programs.ts";

/** The timeout for finding, installing if necessary, and starting a browser. */
export const BROWSER_MS = 460_000;
const LAUNCH_MS = 30_000;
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
  const folder = mkdtempSync(join(tmpdir(), "quorate-browser-"));
  const remove = (): void => rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  process.once("exit", remove);
  const cleanUp = (): void => {
    process.off("exit", remove);
    remove();
  };
  try {
    const browser = await chromium.launch({
      executablePath,
      args: flags,
      // The sandbox does not work for root, which runs the tests in a container. Only our own pages are opened.
      chromiumSandbox: false,
      headless: true,
      env: { ...process.env, TMPDIR: folder },
      timeout: LAUNCH_MS,
    });
    browser.once("disconnected", cleanUp);
    return browser;
  } catch (error) {
    cleanUp();
    throw error;
  }
}

const thisMachine: Host = {
  env: process.env,
  isRoot: process.getuid?.() === 0,
  isExecutable,
  run: (program, args, timeout) =>
    new Promise((resolve, reject) => {
      const env = { ...process.env, DEBIAN_FRONTEND: "noninteractive" };
      execFile(program, args, { timeout, env, maxBuffer: 64 * 1024 * 1024 }, (error, _, stderr) => {
        if (error === null) resolve();
        else reject(new Error(stderr.trim().split("\n").at(-1) || error.message, { cause: error }));
      });
    }),
};

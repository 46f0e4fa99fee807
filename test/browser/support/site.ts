import { spawn } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { withTimeout } from "@quorate/harness/wait";

/** The built visualizer, served by the command that users run. */
export interface Site {
  /** Ends with a slash. */
  readonly url: string;
  /** Stops the server. It is also killed when this process exits. */
  close(): Promise<void>;
}

const root = join(import.meta.dirname, "../../..");
const READY_MS = 20_000;
const END_MS = 10_000;

/** Runs `tools/visualizer.ts` on a free port. This is `npm run visualizer` without the build step. */
export async function startSite(): Promise<Site> {
  const child = spawn(process.execPath, [join(root, "tools/visualizer.ts"), "--port", "0"], {
    cwd: root,
    stdio: ["ignore", "pipe", "pipe"],
  });
  let stderr = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => (stderr += text));
  const ended = new Promise<void>((resolve) => {
    child.once("error", (error) => {
      stderr += error.message;
      resolve();
    });
    child.once("close", () => resolve());
  });
  const killNow = (): void => void child.kill("SIGKILL");
  process.once("exit", killNow);
  const close = async (): Promise<void> => {
    child.kill("SIGTERM");
    await withTimeout("the visualizer to end", END_MS, ended).catch(killNow);
    process.off("exit", killNow);
  };
  const address = new Promise<string>((resolve) => {
    createInterface({ input: child.stdout }).on("line", (line) => {
      const [, url] = /^visualizer: (http\S+)/.exec(line) ?? [];
      if (url !== undefined) resolve(url);
    });
  });
  const early = ended.then(() => Promise.reject(new Error(`the visualizer ended early: ${stderr.trim()}`)));
  early.catch(() => undefined);
  try {
    return { url: await withTimeout("the visualizer's address", READY_MS, Promise.race([address, early])), close };
  } catch (error) {
    await close();
    throw error;
  }
}

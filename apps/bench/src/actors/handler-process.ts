import { fork } from "node:child_process";
import { extname } from "node:path";
import { withTimeout } from "@quorate/harness/wait";
import { killAndWait, killOnExit } from "../clusters/cleanup.ts";
import { type OnClose, TIMEOUT_MS } from "./system.ts";

/** Starts the process that runs an application's handlers, and waits for its first message. */
export async function startHandlerProcess(
  name: "quorate-worker" | "restate-service",
  args: readonly string[],
  onClose: OnClose,
): Promise<{ readonly pid: number; readonly message: unknown }> {
  const script = new URL(`./${name}${extname(import.meta.url)}`, import.meta.url);
  // By default, Restate's SDK logs every invocation.
  const env = { ...process.env, NODE_ENV: "production", RESTATE_LOGGING: "ERROR" };
  const child = killOnExit(fork(script, args, { env, stdio: ["ignore", "ignore", "inherit", "ipc"] }));
  onClose(() => killAndWait(child));
  const ready = new Promise((resolve, reject) => {
    child.once("message", resolve).once("close", () => reject(new Error(`${name} exited before it was ready`)));
  });
  return { pid: child.pid ?? 0, message: await withTimeout(`${name} to start`, TIMEOUT_MS, ready) };
}

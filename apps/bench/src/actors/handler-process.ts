import { withTimeout } from "@quorate/harness/wait";
import { forkModule, nextMessage } from "../fork.ts";
import type { OnClose } from "../suite.ts";
import { TIMEOUT_MS } from "./system.ts";

/** Starts the process that runs an application's handlers, and waits for its first message. */
export async function startHandlerProcess(
  name: "quorate-worker" | "restate-service",
  args: readonly string[],
  onClose: OnClose,
): Promise<{ readonly pid: number; readonly message: unknown }> {
  // By default, Restate's SDK logs every invocation.
  const child = forkModule(`actors/${name}`, args, { NODE_ENV: "production", RESTATE_LOGGING: "ERROR" });
  onClose(async () => void (await child.kill()));
  return { pid: child.pid ?? 0, message: await withTimeout(`${name} to start`, TIMEOUT_MS, nextMessage(child)) };
}

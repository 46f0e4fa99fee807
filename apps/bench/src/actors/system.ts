import { withTimeout } from "@quorate/harness/wait";
import type { StoreCluster } from "../clusters/cluster.ts";
import { forkModule, nextMessage } from "../fork.ts";
import type { OnClose } from "../suite.ts";

/** The application that every actor system implements. */
export interface ActorDriver {
  /** Increments a counter, and resolves with its new value. */
  add(id: string): Promise<unknown>;
  /** Like `add`, and also sends a message that increments the counter `to`. */
  send(id: string, to: string): Promise<unknown>;
  read(id: string): Promise<unknown>;
  /** Runs a workflow whose three effects each double the value, and resolves with the result. */
  runWorkflow(id: string, value: number): Promise<unknown>;
}

/** Three nodes, a process that runs the application's handlers, and a client of the first node. */
export interface ActorSystem extends ActorDriver {
  /** The processes of the nodes and the handlers. */
  readonly pids: readonly number[];
  /** Set if the nodes report their replication work. */
  readonly cluster?: StoreCluster;
}

/** The time limit for starting a system, and for finishing the work of a slice. */
export const TIMEOUT_MS = 60_000;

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

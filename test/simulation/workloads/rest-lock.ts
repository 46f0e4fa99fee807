import type { CallOptions } from "@quorate/client";
import type { ClientProcess } from "../context.ts";
import { type RestLockRequest, restLockPath } from "../nodes.ts";

/** Sends one lock request on a new connection. Resolves with the fencing token, or with undefined if there is none. */
export async function postLock(
  process: ClientProcess,
  endpoint: string,
  request: RestLockRequest,
  { timeoutMs, signal }: CallOptions & { timeoutMs: number },
): Promise<number | undefined> {
  const connection = await process.transport.connect(endpoint).ready;
  if (connection === undefined) return undefined;
  const { promise, resolve } = Promise.withResolvers<number | undefined>();
  const giveUp = (): void => resolve(undefined);
  const timer = setTimeout(giveUp, timeoutMs);
  signal?.addEventListener("abort", giveUp);
  const events = { message: (bytes: Buffer) => resolve(Number(bytes.toString())), ended: giveUp };
  connection.call(restLockPath, undefined, events).write(Buffer.from(JSON.stringify(request)));
  const fence = await promise;
  clearTimeout(timer);
  connection.destroy();
  return fence;
}

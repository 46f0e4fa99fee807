import { type Client, type ConnectOptions, connect } from "@quorate/client";
import { hangMs } from "@quorate/harness/wait";
import { onTestFinished } from "vitest";

/** Connects a client until the test ends. Its timeout only detects hangs. */
export function connectClient(url: string, options: Partial<ConnectOptions> = {}): Client {
  const client = connect({ endpoints: [url], timeoutMs: hangMs, ...options });
  onTestFinished(() => client.close());
  return client;
}

import { join } from "node:path";
import type { Client } from "@quorate/client";
import { createTempDirectory } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { hangMs } from "@quorate/harness/wait";
import { onTestFinished, vi } from "vitest";
import { type EmbeddedNode, open } from "./open.ts";
import * as settings from "./options.ts";
import type { OpenOptions } from "./options.ts";

const { readOpenOptions } = settings;

/**
 * Opens a node whose timeouts only detect hangs, including those for which `open()` has no option.
 * It creates a cluster without listening for an existing one, and logs nothing to stderr.
 */
export function openEmbeddedNode(options: OpenOptions): Promise<EmbeddedNode> {
  using _ = vi.spyOn(settings, "readOpenOptions").mockImplementation((given) => {
    const read = readOpenOptions(given);
    const startOptions = { ...read.startOptions, requestTimeoutMs: hangMs, reconfigTimeoutMs: hangMs };
    return { ...read, startOptions, founding: { foundingWaitMs: 0 } };
  });
  return open({ timeoutMs: hangMs, log: () => {}, ...options });
}

export interface TestNodes {
  /** Opens a node on a free port, or reopens it on its directory and its previous port. */
  readonly start: (name: string, options?: OpenOptions) => Promise<EmbeddedNode>;
  readonly directoryOf: (name: string) => string;
  /** All messages that the node has logged. */
  readonly logOf: (name: string) => string;
}

/** Returns a factory for real nodes in this process, which are closed and removed after the test. */
export function createTestNodes(): TestNodes {
  const { path: folder, remove } = createTempDirectory("nodes");
  const urls = new Map<string, string>();
  const logs = new Map<string, string>();
  const opening: Promise<EmbeddedNode>[] = [];
  const finished = new AbortController();
  onTestFinished(async () => {
    finished.abort();
    await Promise.allSettled(opening.map(async (node) => (await node).close()));
    remove();
  });
  const directoryOf = (name: string): string => join(folder, name);
  const logOf = (name: string): string => logs.get(name) ?? "";
  const start: TestNodes["start"] = async (name, options = {}) => {
    const pending = openEmbeddedNode({
      name,
      dir: directoryOf(name),
      listen: urls.get(name) ?? `${options.tls === undefined ? "http" : "https"}://127.0.0.1:${await freePort()}`,
      log: (entry) => void logs.set(name, `${logOf(name)}${JSON.stringify(entry)}\n`),
      signal: finished.signal,
      ...options,
    });
    opening.push(pending);
    const node = await pending;
    urls.set(name, node.url);
    return node;
  };
  return { start, directoryOf, logOf };
}

/** Adds the administrator `root` and returns a token for it. */
export async function addAdministrator({ auth }: Pick<Client, "auth">): Promise<string> {
  await auth.change({ addUser: "root" });
  await auth.change({ giveRole: { user: "root", role: "admin" } });
  return (await auth.change({ addToken: "root" })).token ?? "";
}

import { rmSync } from "node:fs";
import { join } from "node:path";
import { type Client, type ConnectOptions, connect } from "@quorate/client";
import { hangMs } from "@quorate/harness/wait";
import { onTestFinished } from "vitest";
import { createProject } from "./release.ts";

/** Installs a release, or the current packages, until the test ends. `script` is its `quorate` program. */
export async function install(release?: string): Promise<{ readonly project: string; readonly script: string }> {
  const project = await createProject(release);
  onTestFinished(() => rmSync(project, { recursive: true, force: true }));
  return { project, script: join(project, "node_modules/@quorate/node/dist/main.js") };
}

/** Opens a client until the test ends. */
export function openClient(options: ConnectOptions): Client {
  const client = connect({ timeoutMs: hangMs, ...options });
  onTestFinished(() => client.close());
  return client;
}

import { rmSync } from "node:fs";
import { join } from "node:path";
import { type Client, type ConnectOptions, connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { hangMs } from "@quorate/harness/wait";
import { onTestFinished } from "vitest";
import { createProject, redirectionEnv } from "./release.ts";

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

/** Starts the members of an unpacked cluster on new ports. `members` maps their names to their stored URLs. */
export async function startArchivedMembers(
  cluster: Cluster,
  members: Readonly<Record<string, string>>,
  flags: readonly string[] = [],
): Promise<void> {
  const nodes = await Promise.all(
    Object.entries(members).map(async ([name, url]) => ({ name, url, port: await freePort() })),
  );
  const options = { env: redirectionEnv(nodes), settle: false };
  await Promise.all(
    nodes.map(({ name, url, port }) =>
      cluster.start(name, [...flags, "--listen-url", `http://127.0.0.1:${port}`, "--advertise-url", url], options),
    ),
  );
}

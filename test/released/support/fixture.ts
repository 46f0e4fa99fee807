import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { type Client, type ConnectOptions, connect } from "@quorate/client";
import type { Cluster, ReadyNode } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { eventually, hangMs } from "@quorate/harness/wait";
import { onTestFinished } from "vitest";
import { unpack } from "./archive.ts";
import { createProject, extraArchivePath, redirectionEnv } from "./release.ts";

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

/** Maps the names of the members of an archived cluster to their stored URLs. */
type Members = Readonly<Record<string, string>>;

/** Unpacks a further archive of a release into the directory of a cluster. */
export async function unpackMembers({ directory }: Cluster, release: string, name: string): Promise<Members> {
  await unpack(extraArchivePath(release, name), directory);
  const { members }: { members: Members } = JSON.parse(readFileSync(join(directory, "expected.json"), "utf8"));
  return members;
}

/** Starts and reaches nodes by name. Archived members listen at other URLs than those that they advertise. */
export interface Nodes {
  /** `script` is the program of another release. */
  readonly start: (name: string, flags?: readonly string[], script?: string) => Promise<ReadyNode>;
  readonly urlOf: (name: string) => string;
  /** Opens a client that uses only this node. */
  readonly clientOf: (name: string, token?: string) => Client;
}

/** Assigns new ports to the members of an unpacked cluster, and to `others`. */
export async function planNodes(cluster: Cluster, members: Members, others: readonly string[] = []): Promise<Nodes> {
  const nodes = await Promise.all(
    [...Object.keys(members), ...others].map(async (name) => {
      const port = await freePort();
      return { name, port, url: members[name] ?? `http://127.0.0.1:${port}` };
    }),
  );
  const options = { env: redirectionEnv(nodes), settle: false };
  const urlOf = (name: string): string => `http://127.0.0.1:${nodes.find((node) => node.name === name)?.port}`;
  return {
    urlOf,
    start: (name, flags = [], script) =>
      cluster.start(name, [...flags, "--listen-url", urlOf(name), "--advertise-url", members[name] ?? urlOf(name)], {
        ...options,
        script,
      }),
    clientOf: (name, token) => openClient({ endpoints: [urlOf(name)], discovery: false, token }),
  };
}

/** Starts all members of an unpacked cluster on new ports. */
export async function startArchivedMembers(
  cluster: Cluster,
  members: Members,
  flags: readonly string[] = [],
): Promise<Nodes> {
  const nodes = await planNodes(cluster, members);
  await Promise.all(Object.keys(members).map((name) => nodes.start(name, flags)));
  return nodes;
}

export async function waitUntilHealthy({ info }: ReadyNode): Promise<void> {
  await eventually("a healthy node", async () => (await fetch(`${info.httpUrl}/healthz`)).ok);
}

import { execFileSync, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, rmSync } from "node:fs";
import { createConnection } from "node:net";
import { join } from "node:path";
import type { Client } from "@quorate/client";
import { type Cluster, type CommandResult, type NodeProcess, quorate } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { withTimeout, eventually, hangMs } from "@quorate/harness/wait";
import { withClient } from "../support/cluster-fixture.ts";

/** What can happen to a host. `dead` is permanent. A `reimaged` host restarts its node on an empty directory. */
export const faults = ["dead", "full", "rolled back", "reimaged"] as const;
export type Fault = (typeof faults)[number];

/** A machine that runs one node. Its name gives its role: n for a voter, w for a witness, s for a standby. */
export interface Host {
  readonly name: string;
  readonly url: string;
  /** The data directory is the only thing that the node keeps on this disk. */
  readonly disk: string;
  readonly directory: string;
  process?: NodeProcess;
  /** The flags of the latest start. */
  flags: readonly string[];
  fault: Fault | undefined;
}

/** The hosts of one cluster, with methods that inject faults into them. */
export class Site {
  readonly hosts = new Map<string, Host>();
  readonly #cluster: Cluster;
  readonly #mounts: string[] = [];
  readonly #canMount = canMount();
  #disks = 0;
  /** Counts the scenarios that have used this site, so that each has its own files and keys. */
  round = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  get urls(): readonly string[] {
    return [...this.hosts.values()].map(({ url }) => url);
  }

  host(name: string): Host {
    const host = this.hosts.get(name);
    if (host === undefined) throw new Error(`there is no host ${name}`);
    return host;
  }

  file(name: string): string {
    return join(this.#cluster.directory, `${this.round}-${name}`);
  }

  /** Gives the named host a new address and an empty disk. With the right to mount, the disk is small enough to fill. */
  async provision(name: string): Promise<Host> {
    const disk = this.file(`disk-${this.#disks++}`);
    mkdirSync(disk);
    if (this.#canMount) {
      execFileSync("mount", ["-t", "tmpfs", "-o", "size=32m", "tmpfs", disk]);
      this.#mounts.push(disk);
    }
    const url = `http://127.0.0.1:${await freePort()}`;
    const host = { name, url, disk, directory: join(disk, "data"), flags: [], fault: undefined };
    this.hosts.set(name, host);
    return host;
  }

  /** Starts a node, and does not wait for it. */
  spawn(host: Host, flags: readonly string[]): NodeProcess {
    host.flags = flags;
    const listen = flags.includes("--listen-url") ? [] : ["--listen-url", host.url];
    return (host.process = this.#cluster.spawn(host.name, [...listen, ...flags], { directory: host.directory }));
  }

  async start(host: Host, flags: readonly string[]): Promise<void> {
    await withTimeout(`${host.name} to be ready`, hangMs, this.spawn(host, flags).ready);
  }

  /** The flags in the host's service configuration. */
  configuredFlags({ name, url }: Host): readonly string[] {
    return ["--join", this.urls.filter((other) => other !== url).join(), ...roleFlags(name)];
  }

  /** Forms a cluster from all hosts. The first must be a voter, and starts with `flags`. */
  async formCluster(flags: readonly string[]): Promise<void> {
    const hosts = [...this.hosts.values()];
    const members = hosts.filter(({ name }) => !name.startsWith("s"));
    await Promise.all(
      members.map((host, index) => this.start(host, index === 0 ? flags : ["--standby", ...roleFlags(host.name)])),
    );
    const target = members.map(({ name, url }) => {
      return { name, peerUrl: url, role: name.startsWith("w") ? ("witness" as const) : ("voter" as const) };
    });
    await this.withClient(this.urls.slice(0, 1), (client) =>
      eventually("the cluster to form", () => client.reconfigure(target)),
    );
    const standbys = hosts.filter((host) => !members.includes(host));
    await Promise.all(standbys.map((host) => this.start(host, this.configuredFlags(host))));
  }

  /** Takes the disk snapshot to which a host is rolled back. */
  async snapshotDisk({ name, directory, process }: Host): Promise<void> {
    await eventually(`a snapshot of ${name}`, () => {
      rmSync(this.file(`${name}.snapshot`), { recursive: true, force: true });
      process?.pause();
      try {
        cpSync(directory, this.file(`${name}.snapshot`), { recursive: true });
        return true;
      } finally {
        process?.resume();
      }
    });
  }

  async kill({ process }: Host): Promise<void> {
    if (process?.running() === true) await process.kill();
  }

  /** Applies all faults at the same moment, and restarts the nodes of the hosts that are still there. */
  async injectFaults(broken: Readonly<Record<string, Fault>>): Promise<void> {
    const hosts = Object.entries(broken).map(([name, fault]) => Object.assign(this.host(name), { fault }));
    await Promise.all(hosts.filter(({ fault }) => fault !== "full").map((host) => this.kill(host)));
    for (const host of hosts) {
      if (host.fault === "full") spawnSync("sh", ["-c", 'cat /dev/zero > "$0"', join(host.disk, "filler")]);
      else rmSync(host.directory, { recursive: true });
      if (host.fault === "rolled back") cpSync(this.file(`${host.name}.snapshot`), host.directory, { recursive: true });
      if (host.fault === "dead") delete host.process;
      else if (host.process?.running() !== true) this.spawn(host, this.configuredFlags(host));
    }
  }

  /** Resolves when every running node accepts connections. */
  async waitUntilListening(): Promise<void> {
    for (const host of this.hosts.values()) {
      await eventually(`${host.name} to listen`, async () => {
        if (host.process?.running() !== true) return true;
        const socket = createConnection(Number(new URL(host.url).port), "127.0.0.1");
        return await once(socket, "connect").finally(() => socket.destroy());
      });
    }
  }

  freeSpace(host: Host): void {
    rmSync(join(host.disk, "filler"));
    host.fault = undefined;
  }

  /** Runs the CLI, by default against all hosts. */
  cli(args: readonly string[]): Promise<CommandResult> {
    return quorate(args, { env: { QUORATE_ENDPOINTS: this.urls.join() } });
  }

  withClient<Result>(endpoints: readonly string[], use: (client: Client) => Promise<Result>): Promise<Result> {
    return withClient({ endpoints, timeoutMs: hangMs }, use);
  }

  logs(): string {
    return this.#cluster.logs();
  }

  async close(): Promise<void> {
    await Promise.all([...this.hosts.values()].map((host) => this.kill(host)));
    for (const disk of this.#mounts) execFileSync("umount", ["-l", disk]);
    await this.#cluster.close();
  }
}

/** Whether this process may mount the small disks. */
export function canMount(): boolean {
  return spawnSync("unshare", ["-m", "true"]).status === 0;
}

function roleFlags(name: string): readonly string[] {
  return name.startsWith("n") ? [] : ["--role", name.startsWith("w") ? "witness" : "standby"];
}

import { mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Client } from "@quorate/client";
import type { Cluster, NodeProcess } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { eventually, hangMs } from "@quorate/harness/wait";
import { addAdministrator, withClient } from "../../cluster/support/cluster-fixture.ts";
import { failpointEnv } from "../../cluster/support/failpoints.ts";

/** The platform around a controller: it runs nodes, and writes the file of desired members. It never changes members. */
export class Fleet {
  readonly step: string | undefined;
  readonly membersFile: string;
  readonly backups: string;
  readonly tokenFiles: Readonly<Record<"admin" | "app", string>>;
  /** The names in `membersFile`. */
  desired: readonly string[] = [];
  readonly #cluster: Cluster;
  readonly #urls = new Map<string, string>();
  readonly #nodes = new Map<string, NodeProcess>();
  #token: string | undefined;

  /** Every node can be held at the failpoint `step`, because any of them may coordinate a change. */
  constructor(cluster: Cluster, step: string | undefined) {
    const pathOf = (name: string) => join(cluster.directory, name);
    [this.#cluster, this.step] = [cluster, step];
    [this.membersFile, this.backups] = [pathOf("members"), pathOf("backups")];
    this.tokenFiles = { admin: pathOf("admin.token"), app: pathOf("app.token") };
    mkdirSync(this.backups);
  }

  /** Forms a cluster with authentication, an administrator, and a user that may only use the keys under `app/`. */
  async form(names: readonly string[]): Promise<void> {
    await this.#cluster.form(...names.map((name) => ({ name, env: this.#env })));
    for (const node of this.#cluster.runningNodes()) {
      this.#nodes.set(node.name, node);
      this.#urls.set(node.name, node.info.grpcUrl);
    }
    this.desire(names);
    this.#token = await this.withClient(addAdministrator);
    writeFileSync(this.tokenFiles.admin, `${this.#token}\n`);
    await this.withClient(async ({ auth }) => {
      await auth.change({ addRole: "app" });
      for (const right of ["read", "write"])
        await auth.change({ grant: { role: "app", permission: { right, on: "kv/app/", prefix: true } } });
      await auth.change({ addUser: "app" });
      await auth.change({ giveRole: { user: "app", role: "app" } });
      writeFileSync(this.tokenFiles.app, `${(await auth.change({ addToken: "app" })).token}\n`);
      await auth.change({ enabled: true });
    });
  }

  /** Runs `use` with an administrator's client of the desired members, or of other nodes. */
  withClient<Result>(use: (client: Client) => Promise<Result>, endpoints = this.urls): Promise<Result> {
    return withClient({ endpoints, tls: this.#cluster.tls, token: this.#token, timeoutMs: hangMs }, use);
  }

  node(name: string): NodeProcess {
    const found = this.#nodes.get(name);
    if (found === undefined) throw new Error(`no node "${name}" was started`);
    return found;
  }

  /** The URLs of the desired members. */
  get urls(): string[] {
    return this.desired.map((name) => this.#urls.get(name) ?? "");
  }

  /** The desired members, as NAME=URL. */
  get entries(): string[] {
    return this.desired.map((name) => `${name}=${this.#urls.get(name)}`);
  }

  desire(names: readonly string[]): void {
    this.desired = names;
    writeFileSync(`${this.membersFile}.new`, this.entries.join("\n"));
    renameSync(`${this.membersFile}.new`, this.membersFile);
  }

  /** Starts nodes, each at its last URL if it has one. */
  async start(...names: readonly string[]): Promise<void> {
    const started = names.map(async (name) => {
      const url = this.#urls.get(name) ?? `https://127.0.0.1:${await freePort()}`;
      const node = this.#cluster.spawn(name, ["--listen-url", url, "--wait-to-join"], { env: this.#env });
      this.#urls.set(name, url);
      this.#nodes.set(name, node);
      // A node exits if it was removed while it was down.
      await eventually(`${name} to start`, () => node.stdout() !== "" || !node.running());
    });
    await Promise.all(started);
  }

  /** Restarts a node on an empty directory. */
  async wipe(name: string): Promise<void> {
    await this.node(name).kill();
    rmSync(this.node(name).directory, { recursive: true });
    await this.start(name);
  }

  /** Restarts a node with its data at a new URL. */
  async move(name: string): Promise<void> {
    await this.node(name).stop();
    this.#urls.delete(name);
    await this.start(name);
  }

  /** Runs `begin`, waits until a node is held at the failpoint, and runs `action` with that node before any other passes it. */
  async atFailpoint(
    begin: () => Promise<void>,
    action: (coordinator: NodeProcess) => Promise<unknown>,
  ): Promise<NodeProcess> {
    const seen = [...this.#nodes.values()].map((node) => ({ node, length: node.stderr().length }));
    writeFileSync(this.#blocker, "");
    await begin();
    const { node } = await eventually(`a node to reach ${this.step}`, () =>
      seen.find((one) => one.node.stderr().includes(`: ${this.step}`, one.length)),
    );
    await action(node);
    rmSync(this.#blocker);
    return node;
  }

  get #blocker(): string {
    return join(this.#cluster.directory, "blocker");
  }

  get #env(): Readonly<Record<string, string>> {
    return this.step === undefined ? {} : failpointEnv(this.step, `block:${this.#blocker}`);
  }
}

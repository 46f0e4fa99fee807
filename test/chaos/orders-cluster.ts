import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { type Client, type ConnectOptions, connect } from "@quorate/client";
import { type Cluster, createCluster, type ManagedProcess, quorate, spawnProcess } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { eventually, hangMs } from "@quorate/harness/wait";
import type { EffectRun } from "../actors/handlers.ts";
import { addAdministrator } from "../cluster/support/cluster-fixture.ts";
import type { Random } from "./random.ts";

const machinesFile = fileURLToPath(new URL("../actors/machines.ts", import.meta.url));
const workerFile = fileURLToPath(new URL("orders-worker.ts", import.meta.url));
const standby = "standby";
const workerCount = 2;

/** The node and worker processes of one shop, with methods that inject faults into them. */
export class ShopCluster {
  readonly counts = { nodeKills: 0, workerKills: 0, replacements: 0 };
  /** The administrator's token, once authentication is enabled. */
  token: string | undefined;
  readonly #cluster: Cluster;
  readonly #random: Random;
  readonly #urls = new Map<string, string>();
  readonly #workers: ManagedProcess[] = [];
  readonly #clients: Client[] = [];
  readonly #runsFile: string;
  #voters: readonly string[] = [];

  private constructor(cluster: Cluster, random: Random) {
    this.#cluster = cluster;
    this.#random = random;
    this.#runsFile = join(cluster.directory, "runs");
    writeFileSync(this.#runsFile, "");
  }

  /** With `isSecure`, the cluster uses TLS and authentication, and its workers connect only to a standby. */
  static async create(random: Random, isSecure: boolean): Promise<ShopCluster> {
    return new ShopCluster(await createCluster({ flags: ["--machines", machinesFile], tls: isSecure }), random);
  }

  /** Starts three voters and the workers, on an empty store or from a backup. */
  async start(restore?: { readonly file: string; readonly token: string | undefined }): Promise<void> {
    const isSecure = this.#cluster.tls !== undefined;
    await this.#start("n1", ["--form", ...(restore === undefined ? [] : ["--restore", restore.file])]);
    this.#voters = ["n1"];
    this.token = restore?.token;
    if (isSecure && restore === undefined) await this.#enableAuthentication();
    const joining = ["--join", this.#url("n1")];
    for (const name of ["n2", "n3"]) await this.#start(name, joining);
    this.#voters = ["n1", "n2", "n3"];
    if (isSecure) await this.#start(standby, [...joining, "--role", "standby"]);
    while (this.#workers.length < workerCount) this.#workers.push(this.#startWorker());
  }

  /** Creates a client of the current voters, which follows membership changes. It is closed with the cluster. */
  client(): Client {
    const client = connect(this.#options());
    this.#clients.push(client);
    return client;
  }

  /** Kills a voter or the standby with SIGKILL, and restarts it. */
  async killNode(): Promise<void> {
    const name = this.#random.pick([...this.#voters, ...(this.#urls.has(standby) ? [standby] : [])]);
    await this.#cluster.node(name).kill();
    this.counts.nodeKills++;
    await sleep(this.#random.between(0, 1_500));
    await this.#start(name, name === standby ? ["--join", this.#url(this.#voters.at(0)!), "--role", "standby"] : []);
  }

  /** Kills a worker with SIGKILL, and starts another. */
  async killWorker(): Promise<void> {
    const index = this.#random.below(workerCount);
    this.#checkWorkers();
    await this.#workers.at(index)!.kill();
    this.counts.workerKills++;
    this.#workers[index] = this.#startWorker();
  }

  /** Kills a voter permanently and replaces it with a new node. */
  async replaceVoter(): Promise<void> {
    const [old, name] = [this.#random.pick(this.#voters), `n${this.#urls.size + 1}`];
    await this.#start(name, ["--standby"]);
    await this.#cluster.node(old).kill();
    this.#voters = this.#voters.filter((voter) => voter !== old);
    const client = this.client();
    const target = [...this.#voters, name].map((voter) => ({ name: voter, peerUrl: this.#url(voter) }));
    await eventually(`${name} to replace ${old}`, () => client.reconfigure(target, { timeoutMs: hangMs }));
    client.close();
    this.#voters = [...this.#voters, name];
    this.counts.replacements++;
  }

  /** Runs `quorate backup save`, and resolves with the file. */
  async saveBackup(): Promise<string> {
    const { tls, directory } = this.#cluster;
    const file = join(directory, "backup");
    const files = tls === undefined ? [] : ["--cacert", tls.ca, "--cert", tls.cert, "--key", tls.key];
    const command = ["backup", "save", file, "--endpoints", this.#options().endpoints.join(), ...files];
    const { code, stderr } = await quorate(command, { env: this.#env() });
    if (code !== 0) throw new Error(`backup save exited with ${code}: ${stderr}`);
    return file;
  }

  /** Returns every effect attempt that a worker has started. */
  effectAttempts(): readonly EffectRun[] {
    const lines = readFileSync(this.#runsFile, "utf8").split("\n").slice(0, -1);
    return lines.map((line) => JSON.parse(line) as EffectRun);
  }

  /** Throws if a worker or a voter has exited unexpectedly. */
  checkAlive(): void {
    this.#checkWorkers();
    const dead = this.#voters.find((name) => !this.#cluster.node(name).running());
    if (dead !== undefined) throw new Error(`${dead} exited by itself`);
  }

  logs(): string {
    return this.#cluster.logs();
  }

  /** Ends all processes, and keeps their files. */
  async stop(): Promise<void> {
    for (const client of this.#clients) client.close();
    await Promise.all([...this.#workers, ...this.#cluster.runningNodes()].map((one) => one.kill()));
  }

  /** Ends all processes, and removes their files. */
  async close(): Promise<void> {
    await this.stop();
    await this.#cluster.close();
  }

  async #start(name: string, flags: readonly string[]): Promise<void> {
    const scheme = this.#cluster.tls === undefined ? "http" : "https";
    if (!this.#urls.has(name)) this.#urls.set(name, `${scheme}://127.0.0.1:${await freePort()}`);
    const env = flags.includes("--join") ? this.#env() : {};
    // The next fault may strike while a restarted voter is still catching up.
    await this.#cluster.start(name, ["--listen-url", this.#url(name), ...flags], {
      env,
      settle: flags.includes("--join"),
    });
  }

  #startWorker(): ManagedProcess {
    const via = this.#urls.has(standby) ? { endpoints: [this.#url(standby)], discovery: false } : {};
    const env = { WORKER: JSON.stringify({ file: this.#runsFile, options: { ...this.#options(), ...via } }) };
    const args = ["--conditions=@quorate/source", workerFile];
    return this.#cluster.adopt(spawnProcess(process.execPath, args, { name: "worker", env, stdio: "pipe" }));
  }

  #checkWorkers(): void {
    if (!this.#workers.every((worker) => worker.running())) throw new Error("a worker exited by itself");
  }

  async #enableAuthentication(): Promise<void> {
    this.token = await addAdministrator(this.client());
    await this.client().auth.change({ enabled: true });
  }

  #options(): ConnectOptions & { readonly endpoints: readonly string[] } {
    const endpoints = this.#voters.map((name) => this.#url(name));
    return { endpoints, tls: this.#cluster.tls, token: this.token, timeoutMs: 20_000 };
  }

  #env(): Record<string, string> {
    return this.token === undefined ? {} : { QUORATE_TOKEN: this.token };
  }

  #url(name: string): string {
    return this.#urls.get(name)!;
  }
}

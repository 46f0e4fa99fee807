import { readFile, readdir } from "node:fs/promises";
import { join } from "node:path";
import { type Client, type ConnectOptions, connect } from "@quorate/client";
import { machineFiles } from "@quorate/demo";
import { type Cluster, type CommandResult, createCluster, type NodeProcess, quorate } from "@quorate/harness";
import { Network } from "@quorate/harness/network";
import { freePort } from "@quorate/harness/ports";
import { withTimeout, eventually, hangMs } from "@quorate/harness/wait";
import { reminderFile } from "../../chaos/load/services.ts";
import { type Random, createSeededRandom } from "../../chaos/random.ts";
import { addAdministrator } from "../support/cluster-fixture.ts";

/** The timeout of every wait. It grows with the number of keys, because a returning voter copies all of them. */
export const withinMs: number = hangMs + Number(process.env["WITNESS_KEYS"] ?? 0);

/** A cluster of real node processes with TLS and authentication. */
export class SecureCluster {
  readonly random: Random = createSeededRandom(Number(process.env["SEED"]));
  readonly cluster: Cluster;
  readonly network: Network;
  readonly #processes = new Map<string, NodeProcess>();
  readonly #addresses = new Map<string, { readonly url: string; readonly peerUrl: string }>();
  readonly #clients: Client[] = [];
  readonly #hasProxies: boolean;
  #token: string | undefined;

  private constructor(cluster: Cluster, hasProxies: boolean) {
    this.#hasProxies = hasProxies;
    this.cluster = cluster;
    const namesByPid = () =>
      new Map([...this.#processes].flatMap(([name, { pid }]) => (pid ? [[pid, name] as const] : [])));
    this.network = new Network({ namesByPid });
  }

  /** With `proxies`, peers reach each other through proxies, so that {@link isolate} works. Clients never use them. */
  static async create({ proxies = false } = {}): Promise<SecureCluster> {
    const flags = [...machineFiles, reminderFile].flatMap((file) => ["--machines", file]);
    return new SecureCluster(await createCluster({ flags, tls: true }), proxies);
  }

  /** The TLS files and, once authentication is enabled, the administrator's token. */
  get credentials(): Pick<ConnectOptions, "tls" | "token" | "discovery"> {
    return { tls: this.cluster.tls, token: this.#token, discovery: !this.#hasProxies };
  }

  /** The environment with which a node can join. */
  get env(): Record<string, string> {
    return this.#token === undefined ? {} : { QUORATE_TOKEN: this.#token };
  }

  url(name: string): string {
    return this.#addresses.get(name)!.url;
  }

  process(name: string): NodeProcess {
    return this.#processes.get(name)!;
  }

  /** Starts a node on its previous address and data, if it had any, and resolves when it is ready. */
  async start(name: string, ...flags: readonly string[]): Promise<void> {
    if (!this.#addresses.has(name)) await this.assignNewAddress(name);
    await withTimeout(`${name} to be ready`, withinMs, this.#spawn(name, flags).ready);
  }

  /** Restarts a node that may not become ready, and resolves when it accepts requests. */
  async startUntilListening(name: string): Promise<void> {
    this.#spawn(name, []);
    const client = this.client([name]);
    await eventually(`${name} to listen`, () => client.health(this.url(name)));
  }

  #spawn(name: string, flags: readonly string[]): NodeProcess {
    const { url, peerUrl } = this.#addresses.get(name)!;
    const urls = ["--listen-url", url, "--advertise-url", peerUrl];
    const started = this.cluster.spawn(name, [...urls, ...flags], { env: flags.includes("--join") ? this.env : {} });
    this.#processes.set(name, started);
    return started;
  }

  /** Gives a stopped node a new address. */
  async assignNewAddress(name: string): Promise<void> {
    const port = await freePort();
    const url = `https://127.0.0.1:${port}`;
    const peerUrl = this.#hasProxies ? (await this.network.openProxy(name, port)).replace("http:", "https:") : url;
    this.#addresses.set(name, { url, peerUrl });
  }

  async enableAuthentication(via: string): Promise<void> {
    this.#token = await addAdministrator(this.client([via]));
    await this.client([via]).auth.change({ enabled: true });
  }

  /** Creates a client of exactly these nodes. It is closed with the cluster. */
  client(names: readonly string[], options: Partial<ConnectOptions> = {}): Client {
    const endpoints = names.map((name) => this.url(name));
    const client = connect({ ...this.credentials, endpoints, discovery: false, timeoutMs: withinMs, ...options });
    this.#clients.push(client);
    return client;
  }

  /** Runs the CLI against one node, and retries if it cannot connect in time, which can happen on a busy machine. */
  cli(via: string, ...args: readonly string[]): Promise<CommandResult> {
    const { ca, cert, key } = this.cluster.tls!;
    const tls = ["--cacert", ca, "--cert", cert, "--key", key];
    return eventually(`a connection to ${via}`, async () => {
      const end = await quorate([...args, "--endpoints", this.url(via), ...tls], { env: this.env });
      return /no endpoint responded.*outcome: not-applied/.test(end.stderr) ? undefined : end;
    });
  }

  /** Holds all traffic between a node and its peers. Clients still reach it. */
  isolate(name: string): void {
    const fault = { kind: "impair", there: { kind: "hold" }, back: { kind: "hold" } } as const;
    for (const other of this.#addresses.keys()) {
      if (other === name) continue;
      this.network.link(name, other).set(fault);
      this.network.link(other, name).set(fault);
    }
  }

  heal(): void {
    this.network.heal();
  }

  /** Waits until each of the nodes `via` lists exactly these members and roles, with no change in progress. */
  async waitForRoles(
    roles: Readonly<Record<string, string>>,
    via: readonly string[] = Object.keys(roles),
  ): Promise<void> {
    const formatRoles = (pairs: readonly (readonly [string, unknown])[]): string =>
      pairs
        .map((pair) => pair.join("="))
        .toSorted()
        .join(" ");
    const wanted = formatRoles(Object.entries(roles));
    for (const name of via) {
      const client = this.client([name], { timeoutMs: 5_000 });
      const hasRoles = async (): Promise<boolean> => {
        const { members, joint } = await client.members();
        const found = formatRoles(members.map((member) => [member.name, member.role]));
        if (joint || found !== wanted) throw new Error(`it lists ${found}${joint ? ", during a change" : ""}`);
        return true;
      };
      await eventually(`the roles ${wanted} at ${name}`, hasRoles, withinMs);
      client.close();
    }
  }

  /** Whether any file in a node's data directory contains the text. */
  async hasOnDisk(name: string, text: string): Promise<boolean> {
    for (const entry of await readdir(this.process(name).directory, { recursive: true, withFileTypes: true })) {
      if (entry.isFile() && (await readFile(join(entry.parentPath, entry.name))).includes(text)) return true;
    }
    return false;
  }

  async close(): Promise<void> {
    for (const client of this.#clients) client.close();
    await Promise.all([...this.#processes.values()].filter((node) => node.running()).map((node) => node.kill()));
    await this.cluster.close();
    await this.network.close();
  }
}

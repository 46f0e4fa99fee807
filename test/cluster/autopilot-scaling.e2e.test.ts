import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { type Client, connect } from "@quorate/client";
import { type Cluster, createCluster, type ManagedProcess, spawnProcess } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { eventually, hangMs } from "@quorate/harness/wait";
import type { OpenOptions } from "@quorate/node";
import { expect, it, onTestFailed, onTestFinished } from "vitest";
import { createSeededRandom } from "../chaos/random.ts";
import { addAdministrator } from "./support/cluster-fixture.ts";

// `packages/services/src/cluster/autopilot/scaling.test.ts` scales further, and in several steps, in virtual time.

const script = fileURLToPath(new URL("autopilot-service.ts", import.meta.url));
const seed = Number(process.env["SEED"]);

/** The processes of a service, each with an embedded node. */
class Service {
  readonly running = new Map<string, ManagedProcess>();
  readonly written: string[] = [];
  readonly failures: string[] = [];
  readonly urls: Readonly<Record<string, string>>;
  readonly #cluster: Cluster;

  constructor(cluster: Cluster, urls: Readonly<Record<string, string>>) {
    this.#cluster = cluster;
    this.urls = urls;
  }

  /** Starts a process, and resolves after its first write. */
  async start(name: string, bootstrap: OpenOptions): Promise<void> {
    const { ca } = this.#cluster.tls!;
    const [certFile, keyFile] = ["node.pem", "node.key"].map((file) => join(dirname(ca), file));
    const tls = { certFile, keyFile, trustedCaFile: ca, clientCertAuth: true };
    const dir = join(this.#cluster.directory, name);
    const options = { name, dir, listen: this.urls[name], tls, timeoutMs: hangMs, ...bootstrap };
    const started = spawnProcess(process.execPath, [script], { name, env: { OPTIONS: JSON.stringify(options) } });
    this.running.set(name, this.#cluster.adopt(started));
    createInterface(started.child.stdout!).on("line", (line) => {
      if (line.startsWith("written ")) this.written.push(line.slice("written ".length));
      else this.failures.push(line);
    });
    await this.waitForWrite(name);
  }

  /** Stops the processes concurrently. */
  async stop(names: readonly string[]): Promise<void> {
    const stop = async (name: string): Promise<void> => {
      expect(await this.running.get(name)!.stop()).toEqual({ code: 0, signal: null });
      this.running.delete(name);
    };
    await Promise.all(names.map(stop));
  }

  async waitForWrite(name: string): Promise<void> {
    const { length } = this.written;
    const hasWritten = () => this.written.slice(length).some((key) => key.startsWith(`written/${name}/`)) || undefined;
    // Several processes start at once.
    await eventually(`a write of ${name}`, hasWritten, 3 * hangMs);
  }
}

async function enableAuthentication(client: Client, asRoot: (token?: string) => Client): Promise<string | undefined> {
  const token = await addAdministrator(client);
  await asRoot(token).auth.change({ enabled: true });
  return token;
}

it(`autopilot keeps three voters while an embedded service scales from 3 to 6 processes and back (SEED=${seed})`, async () => {
  const cluster = await createCluster({ flags: [], tls: true });
  const names = Array.from({ length: 6 }, (_, index) => `p${index + 1}`);
  const urls: Record<string, string> = {};
  for (const name of names) urls[name] = `https://127.0.0.1:${await freePort()}`;
  const service = new Service(cluster, urls);
  onTestFinished(async () => {
    await Promise.all([...service.running.values()].map((each) => each.kill()));
    await cluster.close();
  });
  onTestFailed(() => console.error(cluster.logs()));
  const clientWith = (token?: string): Client => {
    const client = connect({ endpoints: Object.values(urls), tls: cluster.tls, token, timeoutMs: hangMs });
    onTestFinished(() => client.close());
    return client;
  };

  const first = names.slice(0, 3);
  const peers = Object.fromEntries(Object.entries(urls).slice(0, 3));
  await Promise.all(first.map((name) => service.start(name, { peers })));
  const token = await enableAuthentication(clientWith(), clientWith);
  const admin = clientWith(token);
  // The replacement timeout never expires here, so the cluster stays available only if stopping voters hand their role
  // to a standby.
  await admin.autopilot.set({ voters: 3, replaceAfterMs: 3_600_000 });
  const listVoters = async (): Promise<readonly string[]> => (await admin.members()).members.map(({ name }) => name);
  const sizes = new Set<number>();
  const sampling = new AbortController();
  onTestFinished(() => sampling.abort());
  const sampled = (async () => {
    for (; !sampling.signal.aborted; await sleep(50)) sizes.add((await listVoters()).length);
  })();

  await Promise.all(
    names.slice(3).map((name) => service.start(name, { join: Object.values(peers), role: "standby", token })),
  );
  expect((await admin.members()).standbys).toHaveLength(3);

  const random = createSeededRandom(seed);
  const standbys = names.slice(3);
  expect((await listVoters()).toSorted()).toEqual(first);
  await service.stop([...random.shuffled(first).slice(0, 2), ...random.shuffled(standbys).slice(0, 1)]);

  const remaining = [...service.running.keys()];
  await Promise.all(remaining.map((name) => service.waitForWrite(name)));
  await eventually("a healthy cluster", async () => (await admin.autopilot.status()).reason === "healthy");
  expect((await listVoters()).toSorted()).toEqual(remaining.toSorted());
  sampling.abort();
  await sampled;
  expect([...sizes]).toEqual([3]);
  const { history } = await admin.autopilot.status();
  expect(history.filter(({ action }) => action.cause !== "leaving" || !action.add)).toEqual([]);
  expect(service.failures).toEqual([]);
  const acknowledged = [...service.written];
  const stored = new Set(await Array.fromAsync(admin.listKeys({ prefix: "written/" })));
  expect(acknowledged.filter((key) => !stored.has(key))).toEqual([]);
  // No standby is left, so these voters remove themselves. The last one cannot, and its `close` rejects.
  const exits = await Promise.all(remaining.map((name) => service.running.get(name)!.stop()));
  expect(exits.filter(({ code }) => code !== 0)).toEqual([{ code: 1, signal: null }]);
  // Its cause depends on whether another voter is still leaving.
  expect(cluster.logs()).toContain("could not leave its cluster");
});

import { isDeepStrictEqual } from "node:util";
import { startGateway } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { createSeededRandom } from "../chaos/random.ts";
import { withCluster } from "../cluster/support/cluster-fixture.ts";
import { Endpoint, type Method } from "./differential/endpoint.ts";
import { Requests, zeroByte } from "./differential/requests.ts";
import { WatchRecorder } from "./differential/watch-recorder.ts";
import { startEtcd } from "./support/etcd.ts";

const seed = Number(process.env["SEED"]);
/** A full run sets REQUESTS=100000. TMPDIR=/dev/shm makes it faster. */
const requestCount = Number(process.env["REQUESTS"] ?? 2000);
const timeout = 8 * hangMs + 50 * requestCount;
const allKeys = { key: zeroByte, range_end: zeroByte };

/** Masks the fields that may differ: server IDs, terms, remaining TTLs, and the order of leases and of their keys. */
function normalize(reply: unknown): unknown {
  return JSON.parse(JSON.stringify(reply), function (this: object, name, value) {
    if (name === "cluster_id" || name === "member_id" || name === "raft_term") return "present";
    if (name === "TTL" && "grantedTTL" in this) return Number(value) > 0 && Number(value) <= Number(this.grantedTTL);
    if (name === "keys" || name === "leases")
      return (value as unknown[]).map((item) => JSON.stringify(item)).toSorted();
    // Some builds of etcd, such as Debian's, do not repeat the message of a JSON error in this field.
    return name === "error" && "message" in this && value === this.message ? undefined : value;
  });
}

/** Sends each request to etcd and to the gateway, and fails at the first difference. */
class Comparison {
  /** The number of random requests, without those that synchronize the watches. */
  sent = 0;
  readonly tally: Record<string, number> = {};
  readonly #endpoints: readonly Endpoint[];
  readonly #random = createSeededRandom(seed);
  readonly #draw = new Requests(this.#random);
  #recorders: WatchRecorder[] = [];
  #latestWatchStart = 0;
  #compactRevision = 0;
  readonly #revisionsWithRepeats = new Set<number>();

  constructor(etcdUrl: string, gatewayUrl: string) {
    this.#endpoints = [new Endpoint(etcdUrl), new Endpoint(gatewayUrl)];
  }

  /** Runs requests beside a new watch stream. */
  async round(): Promise<void> {
    const draw = this.#draw;
    const choices: [weight: number, step: () => Promise<unknown>][] = [
      [40, () => this.#call("Range", draw.range())],
      [45, () => this.#call("Put", draw.put())],
      [8, () => this.#call("DeleteRange", draw.deleteRange())],
      [70, () => this.#call("Txn", draw.txn())],
      [9, () => this.#call("LeaseGrant", draw.grant())],
      [3, () => this.#call("LeaseRevoke", { ID: draw.leaseId() })],
      [4, () => this.#call("LeaseKeepAlive", { ID: draw.leaseId() })],
      [6, () => this.#call("LeaseTimeToLive", { ID: draw.leaseId(), keys: this.#random.chance(0.7) })],
      [2, () => this.#call("LeaseLeases", {})],
      [1, () => this.#grantShortLease()],
      [7, () => this.#createWatch(draw.watch())],
      [2, () => this.#cancelWatch(1 + this.#random.below(6))],
      [3, () => this.#compact(draw.nearRevision())],
    ];
    const steps = choices.flatMap(([weight, step]) => Array.from({ length: weight }, () => step));
    this.#recorders = this.#endpoints.map((endpoint) => new WatchRecorder(endpoint));
    await this.#createWatch({ ...allKeys, prev_kv: true, start_revision: 0 });
    for (let count = 0; count < 250; count++, this.sent++) await this.#random.pick(steps)();
    await this.#compareWatches();
    for (const recorder of this.#recorders) recorder.close();
    await this.#call("Watch", { create_request: { ...allKeys, prev_kv: true, start_revision: draw.revision } });
  }

  /** Resolves with whether the request succeeded. */
  async #call(method: Method, request: object): Promise<boolean> {
    const api = method === "Watch" || this.#random.chance(0.1) ? "json" : "grpc";
    const replies = await Promise.all(this.#endpoints.map((endpoint) => endpoint[api](method, request)));
    this.#compare({ api, method, request }, replies);
    const { header, message } = replies.at(0)!;
    this.#draw.revision = Math.max(this.#draw.revision, Number(header?.revision ?? 0));
    for (const name of [api, message ?? method]) this.#count(name);
    return message === undefined;
  }

  async #compact(revision: number | string): Promise<void> {
    await this.#compareWatches();
    // etcd 3.5.16 can lose a key, and then crash, if it compacts at a revision that changed the key twice.
    if (this.#revisionsWithRepeats.has(Number(revision))) revision = 0;
    if (await this.#call("Compact", { revision, physical: true })) this.#compactRevision = Number(revision);
  }

  /** Each server chooses the ID. The lease may expire before it is revoked. */
  async #grantShortLease(): Promise<void> {
    const request = { TTL: this.#random.below(5) - 1 };
    const grant = async (endpoint: Endpoint) => {
      const { ID, ...reply } = await endpoint.grpc("LeaseGrant", request);
      await endpoint.grpc("LeaseRevoke", { ID });
      return { ...reply, ID: Number(ID) > 0 };
    };
    this.#compare(request, await Promise.all(this.#endpoints.map(grant)));
  }

  async #createWatch(request: ReturnType<Requests["watch"]>): Promise<void> {
    this.#latestWatchStart = Math.max(this.#latestWatchStart, request.start_revision);
    const isCompacted = request.start_revision > 0 && request.start_revision < this.#compactRevision;
    await Promise.all(this.#recorders.map((recorder) => recorder.create(request, isCompacted)));
  }

  async #cancelWatch(id: number): Promise<void> {
    await this.#compareWatches();
    await Promise.all(this.#recorders.map((recorder) => recorder.cancel(id)));
  }

  /** Precedes a cancellation or a compaction, which would otherwise race with the delivery of events. */
  async #compareWatches(): Promise<void> {
    // etcd reports no progress before every watch has started. A new revision also rules out an earlier report.
    do await this.#call("Put", { key: zeroByte });
    while (this.#draw.revision < this.#latestWatchStart);
    const received = await Promise.all(this.#recorders.map((recorder) => recorder.takeThrough(this.#draw.revision)));
    this.#compare("watches", received);
    for (const item of Object.values(received.at(0)!).flat()) this.#count("kv" in item ? "events" : "watch responses");
    const changedAt = new Map<string, string>();
    for (const { kv } of received.at(0)!["0"] ?? []) {
      if (kv === undefined) continue;
      if (changedAt.get(kv.key) === kv.mod_revision) this.#revisionsWithRepeats.add(Number(kv.mod_revision));
      changedAt.set(kv.key, kv.mod_revision);
    }
  }

  #compare(subject: unknown, replies: readonly unknown[]): void {
    const [etcd, gateway] = replies.map(normalize);
    if (isDeepStrictEqual(gateway, etcd)) return;
    expect(gateway, `SEED=${seed}, request ${this.sent}: ${JSON.stringify(subject)}`).toEqual(etcd);
  }

  #count(name: string): void {
    this.tally[name] = (this.tally[name] ?? 0) + 1;
  }
}

it(`answers ${requestCount} random requests as etcd 3.5 does`, { timeout }, async (context) => {
  const etcd = await startEtcd(context);
  await withCluster(
    { names: ["n1"], flags: [] },
    async (cluster) => {
      const gateway = await startGateway(cluster, { flags: ["--auto-compaction-retention=0"] });
      const comparison = new Comparison(etcd.url, gateway.url);
      while (comparison.sent < requestCount) await comparison.round();
      console.info(`SEED=${seed}`, comparison.tally);
      expect(comparison.tally["Txn"]).toBeGreaterThan(requestCount / 10);
      expect(comparison.tally["events"]).toBeGreaterThan(requestCount / 10);
    },
    timeout,
  );
});

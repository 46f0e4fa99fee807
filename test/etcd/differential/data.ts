import { expect } from "vitest";
import type { Comparison } from "./comparison.ts";
import type { Endpoint, Method } from "./endpoint.ts";
import { isDenial } from "./exceptions.ts";
import { type Requests, allKeys, zeroByte } from "./requests.ts";
import { WatchRecorder } from "./watch-recorder.ts";

/** A user's watch stream, with a recorder for each server. */
interface Stream {
  readonly user: string;
  readonly recorders: readonly WatchRecorder[];
}

type Watch = ReturnType<Requests["watch"]>;

/** Compares the KV, Lease and Watch services. */
export class DataScenario {
  readonly #both: Comparison;
  /** The first is root's, and its first watch sees every change. */
  #streams: Stream[] = [];
  #latestWatchStart = 0;
  readonly #revisionsWithRepeats = new Set<number>();

  constructor(both: Comparison) {
    this.#both = both;
  }

  /** Runs requests of all users, and then `rest`, beside new watch streams. */
  async round(rest: () => Promise<void>): Promise<void> {
    const both = this.#both;
    const { draw, random } = both;
    const call = (method: Method, request: object, user = both.anyUser()) =>
      both.call(method, this.#orderRanges(request, user), user);
    this.#streams = ["root", both.anyUser()].map((user) => ({
      user,
      recorders: both.endpoints.map((each) => new WatchRecorder(each, user)),
    }));
    await this.#createWatch(this.#streams.at(0)!, { ...allKeys, prev_kv: true, start_revision: 0 });
    await both.run(250, [
      [40, () => call("Range", draw.range())],
      [45, () => call("Put", draw.put())],
      [8, () => call("DeleteRange", draw.deleteRange())],
      [70, () => call("Txn", draw.txn())],
      [9, () => call("LeaseGrant", draw.grant())],
      [3, () => call("LeaseRevoke", { ID: draw.leaseId() })],
      [4, () => call("LeaseKeepAlive", { ID: draw.leaseId() })],
      [6, () => call("LeaseTimeToLive", { ID: draw.leaseId(), keys: random.chance(0.7) })],
      [2, () => call("LeaseLeases", {})],
      [1, () => this.#grantShortLease()],
      [10, () => this.#createWatch(random.pick(this.#streams), draw.watch())],
      [2, () => this.#cancelWatch(random.pick(this.#streams), 1 + random.below(6))],
      [4, () => this.#compact(draw.nearRevision())],
    ]);
    await rest();
    await this.#compareWatches();
    for (const recorder of this.#streams.flatMap(({ recorders }) => recorders)) recorder.close();
    const [user, watch] = [both.anyUser(), { ...allKeys, prev_kv: true, start_revision: draw.revision }];
    if (await this.#isComparable(watch, user)) await call("Watch", { create_request: watch }, user);
  }

  /** Swaps the bounds of the inverted ranges that need a permission. */
  #orderRanges<Request>(request: Request, user: string): Request {
    if (user === "root" || !this.#both.isAuthEnabled) return request;
    return JSON.parse(JSON.stringify(request), (_, value) => {
      const { key, range_end } = value;
      if (!range_end || range_end === zeroByte || atob(key) <= atob(range_end)) return value;
      this.#both.except("inverted range");
      return { ...value, key: range_end, range_end: key };
    });
  }

  /** If not, asserts that the gateway denies the watch, as both servers deny a read of its range. */
  async #isComparable({ key, range_end }: Watch, user: string): Promise<boolean> {
    const both = this.#both;
    if (range_end !== zeroByte || !isDenial(await both.call("Range", { key: key || zeroByte, range_end }, user)))
      return true;
    both.except("unbounded watch");
    const reply = await both.gateway.call(both.prepare("Watch", { create_request: { key, range_end } }, user));
    expect(reply).toMatchObject({ result: { canceled: true } });
    return false;
  }

  async #compact(revision: number | string): Promise<void> {
    const both = this.#both;
    await this.#compareWatches();
    if (this.#revisionsWithRepeats.has(Number(revision))) return both.except("compaction at a repeated change");
    const { header } = await both.call("Compact", { revision, physical: true }, both.anyUser());
    if (header) both.compactions.push(Number(revision));
  }

  /** Each server chooses the ID. The lease may expire before it is revoked. */
  async #grantShortLease(): Promise<void> {
    const both = this.#both;
    const call = both.prepare("LeaseGrant", { TTL: both.random.below(5) - 1 });
    const grant = async (endpoint: Endpoint) => {
      const { ID, ...reply } = await endpoint.call(call);
      await endpoint.call({ ...call, method: "LeaseRevoke", request: { ID } });
      return { ...reply, ID: Number(ID) > 0 };
    };
    await both.settle(call, both.endpoints.map(grant));
  }

  async #createWatch({ user, recorders }: Stream, drawn: Watch): Promise<void> {
    const request = this.#orderRanges(drawn, user);
    if (!(await this.#isComparable(request, user))) return;
    this.#latestWatchStart = Math.max(this.#latestWatchStart, request.start_revision);
    const isCompacted = request.start_revision > 0 && request.start_revision < (this.#both.compactions.at(-1) ?? 0);
    await Promise.all(recorders.map((recorder) => recorder.create(request, isCompacted)));
  }

  async #cancelWatch({ recorders }: Stream, id: number): Promise<void> {
    await this.#compareWatches();
    await Promise.all(recorders.map((recorder) => recorder.cancel(id)));
  }

  /** Precedes a cancellation or a compaction, which would otherwise race with the delivery of events. */
  async #compareWatches(): Promise<void> {
    const both = this.#both;
    // etcd reports no progress before every watch has started. A new revision also rules out an earlier report.
    do await both.call("Put", { key: zeroByte });
    while (both.draw.revision < this.#latestWatchStart);
    for (const { recorders } of this.#streams) {
      const received = await Promise.all(recorders.map((recorder) => recorder.takeThrough(both.draw.revision)));
      both.compare("watches", received);
      for (const item of Object.values(received.at(0)!).flat()) both.count("kv" in item ? "events" : "watch responses");
      const changedAt = new Map<string, string>();
      for (const { kv } of received.at(0)!["0"] ?? []) {
        if (kv === undefined) continue;
        if (changedAt.get(kv.key) === kv.mod_revision) this.#revisionsWithRepeats.add(Number(kv.mod_revision));
        changedAt.set(kv.key, kv.mod_revision);
      }
    }
  }
}

import { eventually } from "@quorate/harness/wait";
import { expect } from "vitest";
import type { Comparison } from "./comparison.ts";
import type { Call, Endpoint, Reply } from "./endpoint.ts";
import { isDenial } from "./exceptions.ts";
import { allKeys, base64 } from "./requests.ts";

/** A call of Lock or Campaign, whose key is in the queue. */
interface Claim {
  readonly call: Call;
  readonly lease: string;
  readonly key: string;
  readonly hasWaited: boolean;
  readonly pending: readonly Promise<Reply>[];
  readonly cancellation: AbortController;
}

const claimsMax = 6;

/** Compares the Lock and Election services on one name. Each step waits for its effects, so revisions are equal. */
export class QueueScenario {
  readonly #both: Comparison;
  readonly #name: string;
  readonly #leases: string[] = [];
  readonly #queue: Claim[] = [];
  /** The waiters whose keys were deleted. */
  readonly #evicted: Claim[] = [];
  readonly #observers: { readonly received: Reply[][]; stop(): Promise<unknown> }[] = [];
  #head: Reply["kv"];

  constructor(both: Comparison) {
    this.#both = both;
    this.#name = both.random.pick(["", "b", "b/", "\xc3\xa9"]);
  }

  async run(): Promise<void> {
    const both = this.#both;
    const name = base64(this.#name);
    // This keeps each revision within the twelve keys that etcd sorts predictably.
    await both.call("DeleteRange", allKeys);
    await both.run(25, [
      [10, () => this.#claim()],
      [2, () => this.#repeat()],
      [5, () => this.#release(both.anyUser())],
      [4, () => this.#proclaim()],
      [2, () => this.#cancel()],
      [1, () => this.#evict()],
      [2, () => this.#observe()],
      [2, () => both.call("Leader", { name }, both.anyUser())],
      [1, () => both.call(both.random.pick(["Lock", "Campaign"]), { name, lease: 99 }, both.anyUser())],
      [1, () => both.call(both.random.pick(["Unlock", "Proclaim", "Resign"]), {}, both.anyUser())],
    ]);
    while (this.#queue.length > 0) await this.#release("root");
    for (const { call, pending } of this.#evicted)
      await (call.method === "Lock" ? both.settle(call, pending) : Promise.all(pending));
    for (const observer of this.#observers) {
      await observer.stop();
      both.compare("Observe", observer.received);
      for (const _ of observer.received.at(0)!) both.count("Observe");
    }
    for (const ID of this.#leases) await both.call("LeaseRevoke", { ID });
  }

  async #claim(): Promise<void> {
    const both = this.#both;
    if (this.#queue.length >= claimsMax) return;
    const id = both.random.pick([250n, -250n, 2n ** 62n]) + BigInt(this.#leases.length);
    const [lease, key, cancellation] = [String(id), base64(`${this.#name}/${id.toString(16)}`), new AbortController()];
    this.#leases.push(lease);
    await both.call("LeaseGrant", { ID: lease, TTL: 86_400 });
    const call = { ...both.prepare(...this.#drawClaim(lease), both.anyUser()), signal: cancellation.signal };
    const pending = both.endpoints.map((endpoint) => endpoint.call(call));
    const waits = await Promise.all(
      both.endpoints.map((each, index) => this.#isWaiting(each, key, pending.at(index)!)),
    );
    both.compare(call, waits);
    const hasWaited = waits.at(0)!;
    if (hasWaited) both.count("waiters");
    else if ((await both.settle(call, pending)).header === undefined) return;
    this.#queue.push({ call, lease, key, hasWaited, pending, cancellation });
    await this.#catchUp();
  }

  /** Resolves once a claim has either been answered or joined the queue behind another. */
  async #isWaiting(endpoint: Endpoint, key: string, pending: Promise<Reply>): Promise<boolean> {
    if (this.#queue.length === 0) return false;
    let isAnswered = false;
    void Promise.allSettled([pending]).then(() => (isAnswered = true));
    await eventually("a reply or a key", () => isAnswered || hasKey(endpoint, key));
    return !isAnswered;
  }

  async #repeat(): Promise<void> {
    const [holder] = this.#queue;
    if (holder === undefined) return;
    if (holder.hasWaited) return this.#both.except("repeated claim");
    const both = this.#both;
    const call = both.prepare(...this.#drawClaim(holder.lease), both.anyUser());
    if (call.method === "Campaign") both.except("header of a repeated campaign");
    const mask = call.method === "Campaign" ? { header: {} } : {};
    await both.settle(
      call,
      both.endpoints.map(async (each) => ({ ...(await each.call(call)), ...mask })),
    );
    await this.#catchUp();
  }

  async #release(user: string): Promise<void> {
    const [both, holder] = [this.#both, this.#queue[0]];
    if (holder === undefined) return;
    await both.run(1, [
      [2, () => both.call("Unlock", { key: holder.key }, user)],
      [2, () => both.call("Resign", { leader: this.#drawLeader(holder) }, user)],
      [1, () => both.call("LeaseRevoke", { ID: holder.lease }, user)],
    ]);
    await this.#catchUp();
    if (this.#head?.key === holder.key) return;
    this.#queue.shift();
    const [next] = this.#queue;
    if (next) await both.settle(next.call, next.pending);
  }

  async #proclaim(): Promise<void> {
    const [both, holder] = [this.#both, this.#queue[0]];
    if (holder === undefined) return;
    await both.call("Proclaim", { leader: this.#drawLeader(holder), value: this.#drawValue() }, both.anyUser());
    await this.#catchUp();
  }

  async #cancel(): Promise<void> {
    const [both, waiter] = [this.#both, this.#takeWaiter()];
    if (waiter === undefined) return;
    waiter.cancellation.abort();
    expect(await Promise.all(waiter.pending)).toEqual([{}, {}]);
    if (both.isAuthEnabled) {
      both.except("cancelled waiter");
      await both.etcd.call(both.prepare("DeleteRange", { key: waiter.key }));
    }
    for (const endpoint of both.endpoints)
      await eventually("the waiter to leave", async () => !(await hasKey(endpoint, waiter.key)));
    both.count("cancelled waiters");
  }

  async #evict(): Promise<void> {
    const waiter = this.#takeWaiter();
    if (waiter === undefined) return;
    await this.#both.call("LeaseRevoke", { ID: waiter.lease });
    this.#both.except("waiter loses its key");
    expect(await waiter.pending[1]).toMatchObject({ message: "mutex: session is expired" });
    this.#evicted.push(waiter);
  }

  async #observe(): Promise<void> {
    const [both, stopping] = [this.#both, new AbortController()];
    const call = { ...both.prepare("Observe", { name: base64(this.#name) }, both.anyUser()), signal: stopping.signal };
    if (isDenial(await both.call("Leader", call.request, call.user))) {
      both.except("denied observer");
      return expect(await both.gateway.call(call)).toSatisfy(isDenial);
    }
    const received: Reply[][] = [[], []];
    const reading = both.endpoints.map(async (endpoint, index) => {
      for await (const reply of endpoint.replies(call)) received.at(index)!.push(reply);
    });
    const stop = () => {
      stopping.abort();
      return Promise.all(reading);
    };
    this.#observers.push({ received, stop });
    await this.#catchUp();
  }

  /** Reads the first key of the queue, and waits until every observer has it. */
  async #catchUp(): Promise<void> {
    const { kv } = await this.#both.call("Leader", { name: base64(this.#name) });
    this.#head = kv;
    const isHead = (reply: Reply) => ((reply["result"] ?? reply) as Reply).kv?.mod_revision === kv?.mod_revision;
    if (kv)
      await eventually("the observers", () =>
        this.#observers.every(({ received }) => received.every((each) => each.some(isHead))),
      );
  }

  #takeWaiter(): Claim | undefined {
    if (this.#queue.length < 2) return undefined;
    return this.#queue.splice(1 + this.#both.random.below(this.#queue.length - 1), 1)[0];
  }

  #drawClaim(lease: string): ["Lock" | "Campaign", object] {
    const request = { name: base64(this.#name), lease };
    return this.#both.random.chance(0.5) ? ["Lock", request] : ["Campaign", { ...request, value: this.#drawValue() }];
  }

  #drawLeader({ key, lease }: Claim): object {
    const { random } = this.#both;
    return {
      name: base64(this.#name),
      key: random.chance(0.05) ? "" : key,
      rev: random.chance(0.15) ? random.below(2) : this.#head?.create_revision,
      lease: random.chance(0.05) ? 99 : lease,
    };
  }

  #drawValue(): string {
    return base64(this.#both.random.pick(["", "1", "\xfe"]));
  }
}

async function hasKey(endpoint: Endpoint, key: string): Promise<boolean> {
  return "kvs" in (await endpoint.call({ api: "grpc", method: "Range", request: { key }, user: "root" }));
}

/** Each server chooses a lease, and thus the key, so their histories differ afterwards. */
export async function compareClaimWithoutLease(both: Comparison): Promise<void> {
  const call = both.prepare("Campaign", { name: base64("b") });
  const campaign = async (endpoint: Endpoint): Promise<Reply> => {
    const { lease, key } = (await endpoint.call(call))["leader"] as { lease: string; key: string };
    expect(atob(key)).toBe(`b/${BigInt(lease).toString(16)}`);
    return { ...(await endpoint.call({ ...call, method: "LeaseTimeToLive", request: { ID: lease } })), ID: "chosen" };
  };
  await both.settle(call, both.endpoints.map(campaign));
}

import { withTimeout } from "@quorate/primitives";
import { timers } from "../log/timing.ts";
import type { Member } from "../wire/messages.ts";
import { methods } from "../wire/methods.ts";
import type { GatewayOptions } from "./api.ts";
import { membersPrefix } from "./namespace.ts";
import { idOf } from "./replica.ts";

/** The interval of {@link Members.register}. */
export const registrationIntervalMs = 5_000;
const ttlMs = 3 * registrationIntervalMs;
const listTimeoutMs = 500;
const leaveTimeoutMs = 1_000;
const codec = methods.memberList.response;

/** The running gateways. Each keeps a native key with a TTL, whose value is a member list with only itself. */
export class Members {
  readonly #client: GatewayOptions["client"];
  readonly #prefix: string;
  readonly #key: string;
  readonly #self: Member;
  #others: readonly Member[] = [];
  #refreshing: Promise<void> | undefined;

  constructor({ client, namespace, name, peerUrl, clientUrls }: GatewayOptions, clusterId: string) {
    this.#client = client;
    this.#self = { id: idOf(peerUrl), name, peerUrls: [peerUrl], clientUrls };
    this.#prefix = membersPrefix(namespace, clusterId);
    this.#key = this.#prefix + this.#self.id.toString(16);
  }

  async register(signal: AbortSignal | undefined): Promise<void> {
    await this.#client.put(this.#key, codec.encode({ members: [this.#self] }), { ttlMs, signal });
    await this.#refresh(signal);
  }

  /** Falls back to the last known list, because clients ask for it to find another gateway when this one fails. */
  async list(): Promise<readonly Member[]> {
    await withTimeout(timers, listTimeoutMs, this.#refresh()).catch(() => undefined);
    return [this.#self, ...this.#others].toSorted((a, b) => Number(a.id - b.id));
  }

  /** If this fails, the key expires. */
  async leave(): Promise<void> {
    await this.#client.delete(this.#key, { timeoutMs: leaveTimeoutMs }).catch(() => undefined);
  }

  #refresh(signal?: AbortSignal): Promise<void> {
    return (this.#refreshing ??= this.#read(signal).finally(() => (this.#refreshing = undefined)));
  }

  async #read(signal: AbortSignal | undefined): Promise<void> {
    const others: Member[] = [];
    for await (const { key, value } of this.#client.list({ prefix: this.#prefix, signal })) {
      try {
        if (key !== this.#key) others.push(...codec.decode(value).members);
      } catch {
        // A stray key never expires, so failing on it would freeze the list.
      }
    }
    this.#others = others;
  }
}

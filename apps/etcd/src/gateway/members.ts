import { withTimeout } from "@quorate/primitives";
import { formatMax } from "../log/format.ts";
import { timers } from "../log/timing.ts";
import { EtcdError, etcdError } from "../wire/errors.ts";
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

/**
 * The gateways of a namespace. Each keeps a native key whose value is a member list with only itself. The key outlasts
 * the process, because some clients read the list only once. The revision in its header is the newest log format
 * that the gateway reads.
 */
export class Members {
  readonly #client: GatewayOptions["client"];
  readonly #prefix: string;
  readonly #key: string;
  readonly #self: Member;
  readonly #leavesOnStop: boolean;
  #others: readonly Member[] = [];
  #outdated: readonly Member[] = [];
  #refreshing: Promise<void> | undefined;

  constructor(
    { client, namespace, name, peerUrl, clientUrls, leavesOnStop = false }: GatewayOptions,
    clusterId: string,
  ) {
    this.#client = client;
    this.#leavesOnStop = leavesOnStop;
    this.#self = { id: idOf(peerUrl), name, peerUrls: [peerUrl], clientUrls, isLearner: false };
    this.#prefix = membersPrefix(namespace, clusterId);
    this.#key = this.#prefix + this.#self.id.toString(16);
  }

  /** The URLs of the other gateways, as last read. */
  get peerUrls(): readonly string[] {
    return this.#others.flatMap(({ peerUrls }) => peerUrls);
  }

  /** Writes even if the key exists, so that an idle gateway notices full disks. */
  async register(signal: AbortSignal | undefined): Promise<void> {
    const options = { signal, ...(this.#leavesOnStop && { ttlMs }) };
    await this.#client.put(
      this.#key,
      codec.encode({ header: { revision: formatMax }, members: [this.#self] }),
      options,
    );
    await this.#refresh(signal);
  }

  /** Falls back to the last known list, because clients ask for it to find another gateway when this one fails. */
  async list(): Promise<readonly Member[]> {
    await withTimeout(timers, listTimeoutMs, this.#refresh()).catch(() => undefined);
    return [this.#self, ...this.#others].toSorted((a, b) => Number(a.id - b.id));
  }

  /** Rejects if a command of the newest format would stop a gateway (E7). */
  async requireUpgraded(): Promise<void> {
    await this.#read(undefined);
    const names = this.#outdated.map(({ name, id }) => `${name} (${id.toString(16)})`).join(", ");
    if (names !== "")
      throw new EtcdError(9, `users, roles and alarms need release 0.5.0 on every member; upgrade or remove ${names}`);
  }

  /** A gateway that is still running registers again. */
  async remove(id: bigint): Promise<void> {
    const { deleted } = await this.#client.delete(this.#prefix + id.toString(16));
    // A read that began earlier may still find the key.
    await this.#refreshing?.catch(() => undefined);
    this.#others = this.#others.filter((member) => member.id !== id);
    if (deleted === 0) throw etcdError("memberNotFound");
  }

  /** Leaves the list if so configured. If that fails, the key expires. */
  async close(): Promise<void> {
    if (!this.#leavesOnStop) return;
    await this.#client.delete(this.#key, { timeoutMs: leaveTimeoutMs }).catch(() => undefined);
  }

  #refresh(signal?: AbortSignal): Promise<void> {
    return (this.#refreshing ??= this.#read(signal).finally(() => (this.#refreshing = undefined)));
  }

  async #read(signal: AbortSignal | undefined): Promise<void> {
    const [others, outdated]: [Member[], Member[]] = [[], []];
    for await (const { key, value } of this.#client.list({ prefix: this.#prefix, signal })) {
      try {
        if (key === this.#key) continue;
        const { header, members } = codec.decode(value);
        others.push(...members);
        if ((header?.revision ?? 1) < formatMax) outdated.push(...members);
      } catch {
        // A stray key never expires, so failing on it would freeze the list.
      }
    }
    this.#others = others;
    this.#outdated = outdated;
  }
}

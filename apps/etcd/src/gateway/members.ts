import { withTimeout } from "@quorate/primitives";
import { type Peer, formatMax } from "../log/format.ts";
import { timers } from "../log/timing.ts";
import { etcdError } from "../wire/errors.ts";
import type { Member } from "../wire/messages.ts";
import { methods } from "../wire/methods.ts";
import type { GatewayOptions, Membership } from "./api.ts";
import { idOf, membersPrefix } from "./namespace.ts";
import { throwUnavailable } from "./replica.ts";

/** The interval of {@link Members.register}. */
export const registrationIntervalMs = 5_000;
/** A gateway that has not registered for this long is taken to have stopped. */
export const registrationTtlMs: number = 3 * registrationIntervalMs;
const listTimeoutMs = 500;
const leaveTimeoutMs = 1_000;
const codec = methods.memberList.response;

interface Registration {
  readonly id: bigint;
  readonly url: string | undefined;
  /** Absent or 0 if the stored registration has none. */
  readonly processHash: bigint | undefined;
  /** Changes each time that another gateway registers. */
  readonly revision?: string;
}

/**
 * The gateways of a namespace. Each keeps a native key whose value is a member list with only itself. The key outlasts
 * the process, because some clients read the list only once. The revision in its header is the newest log format
 * that the gateway reads, and the member ID there is a hash of its process ID.
 */
export class Members {
  readonly membership: Membership | undefined;
  readonly #options: GatewayOptions;
  readonly #prefix: string;
  readonly #key: string;
  readonly #self: Member;
  readonly #own: Registration & { readonly processHash: bigint };
  #registrations: readonly Registration[] = [];
  #others: readonly Member[] = [];
  #nodes: readonly Member[] = [];
  #refreshing: Promise<void> | undefined;

  constructor(options: GatewayOptions, clusterId: string, processId: string) {
    const { namespace, name, peerUrl, clientUrls, memberId, membership } = options;
    this.#options = options;
    this.membership = membership;
    this.#self = { id: memberId ?? idOf(peerUrl), name, peerUrls: [peerUrl], clientUrls, isLearner: false };
    this.#own = { id: this.#self.id, url: peerUrl, processHash: idOf(processId) };
    this.#prefix = membersPrefix(namespace, clusterId);
    this.#key = this.#prefix + this.#self.id.toString(16);
  }

  /** The URLs of the other gateways, as last read. */
  get peerUrls(): readonly string[] {
    return this.#others.flatMap(({ peerUrls }) => peerUrls);
  }

  /** The URL of another gateway, as last read. */
  urlOf(id: bigint): string | undefined {
    return this.#registrations.find((each) => each.id === id)?.url;
  }

  /** The gateway of a process, as last read. A URL alone can be ambiguous, because every host has the same default. */
  findProcess({ id, url }: Peer): Pick<Registration, "id" | "revision"> | undefined {
    const [all, hash] = [[...this.#registrations, this.#own], idOf(id)];
    return all.find(({ processHash }) => processHash === hash) ?? all.find((each) => each.url === url);
  }

  /** As last read. */
  isLearner(id: bigint): boolean {
    return this.#nodes.some((node) => node.id === id && node.isLearner === true);
  }

  /** The members, as last read. */
  get known(): readonly Member[] {
    const listed = new Map([this.#self, ...this.#others].map((gateway) => [gateway.id, gateway]));
    for (const node of this.#nodes) {
      // A node has a shortened name if its member's name is not a valid node name.
      const { name = node.name, clientUrls = [] } = listed.get(node.id) ?? {};
      listed.set(node.id, { ...node, name, clientUrls });
    }
    return [...listed.values()].toSorted((a, b) => Number(a.id - b.id));
  }

  /** Writes even if the key exists, so that an idle gateway notices full disks. */
  async register(signal: AbortSignal | undefined): Promise<void> {
    const { client, report, leavesOnStop } = this.#options;
    const options = { signal, ...(leavesOnStop && { ttlMs: registrationTtlMs }) };
    const list = codec.encode({
      header: { revision: formatMax, memberId: this.#own.processHash },
      members: [this.#self],
    });
    await client.put(this.#key, report ? Buffer.concat([await report(), list]) : list, options);
    await this.#refresh(signal);
  }

  /** Falls back to the last known list, because clients ask for it to find another gateway when this one fails. */
  list(): Promise<readonly Member[]> {
    return this.listLatest(listTimeoutMs).catch(() => this.known);
  }

  /** Reflects every change that completed before the call (E12), and rejects without a quorum. */
  async listLatest(timeoutMs: number = this.#options.timeoutMs ?? 7_000): Promise<readonly Member[]> {
    await withTimeout(timers, timeoutMs, this.#refreshAgain().catch(throwUnavailable), () => {
      throw etcdError("timeout");
    });
    return this.known;
  }

  /** A standalone gateway that is still running registers again. */
  async remove(id: bigint): Promise<void> {
    if ((await this.membership?.listMembers())?.some((node) => node.id === id))
      return await this.membership?.removeMember(id);
    const { deleted } = await this.#options.client.delete(this.#prefix + id.toString(16));
    // A read that began earlier may still find the key.
    await this.#refreshing?.catch(() => undefined);
    this.#others = this.#others.filter((member) => member.id !== id);
    this.#registrations = this.#registrations.filter((each) => each.id !== id);
    if (deleted === 0) throw etcdError("memberNotFound");
  }

  /** Leaves the list if so configured. If that fails, the key expires. */
  async close(): Promise<void> {
    if (!this.#options.leavesOnStop) return;
    await this.#options.client.delete(this.#key, { timeoutMs: leaveTimeoutMs }).catch(() => undefined);
  }

  /** A read that began earlier may miss a change that has completed. */
  #refreshAgain(): Promise<void> {
    const refresh = (): Promise<void> => this.#refresh();
    return Promise.resolve(this.#refreshing).then(refresh, refresh);
  }

  #refresh(signal?: AbortSignal): Promise<void> {
    return (this.#refreshing ??= this.#read(signal).finally(() => (this.#refreshing = undefined)));
  }

  async #read(signal: AbortSignal | undefined): Promise<void> {
    const others: Member[] = [];
    const registrations: Registration[] = [];
    for await (const { key, value, revision } of this.#options.client.list({
      prefix: this.#prefix,
      snapshot: false,
      signal,
    })) {
      try {
        if (key === this.#key) continue;
        const { header, members } = codec.decode(value);
        others.push(...members);
        for (const { id, peerUrls } of members)
          registrations.push({ id, url: peerUrls[0], processHash: header?.memberId, revision });
      } catch {
        // A stray key never expires, so failing on it would freeze the list.
      }
    }
    const nodes = await this.membership?.listMembers();
    const obsolete = nodes === undefined ? [] : others.filter((gateway) => this.#isObsolete(gateway, nodes));
    this.#nodes = nodes ?? [];
    this.#others = others.filter((gateway) => !obsolete.includes(gateway));
    this.#registrations = registrations.filter(({ id }) => !obsolete.some((gateway) => gateway.id === id));
    for (const { id } of obsolete) await this.#options.client.delete(this.#prefix + id.toString(16), { signal });
  }

  /** Whether a key was left by a removed member, or by a standalone gateway whose URL this member has taken over. */
  #isObsolete({ id, peerUrls: [url = ""] }: Member, nodes: readonly Member[]): boolean {
    const isStandalone = id === idOf(url);
    return isStandalone ? url === this.#self.peerUrls[0] : !nodes.some((node) => node.id === id);
  }
}

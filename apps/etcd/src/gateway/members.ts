import { withTimeout } from "@quorate/primitives";
import { formatMax } from "../log/format.ts";
import { timers } from "../log/timing.ts";
import { EtcdError, etcdError } from "../wire/errors.ts";
import type { Member } from "../wire/messages.ts";
import { methods } from "../wire/methods.ts";
import type { GatewayOptions, Membership } from "./api.ts";
import { idOf, membersPrefix } from "./namespace.ts";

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
  readonly membership: Membership | undefined;
  readonly #client: GatewayOptions["client"];
  readonly #prefix: string;
  readonly #key: string;
  readonly #self: Member;
  readonly #leavesOnStop: boolean;
  #others: readonly Member[] = [];
  #nodes: readonly Member[] = [];
  #outdated: readonly Member[] = [];
  #refreshing: Promise<void> | undefined;

  constructor(
    { client, namespace, name, peerUrl, clientUrls, memberId, membership, leavesOnStop = false }: GatewayOptions,
    clusterId: string,
  ) {
    this.membership = membership;
    this.#client = client;
    this.#leavesOnStop = leavesOnStop;
    this.#self = { id: memberId ?? idOf(peerUrl), name, peerUrls: [peerUrl], clientUrls, isLearner: false };
    this.#prefix = membersPrefix(namespace, clusterId);
    this.#key = this.#prefix + this.#self.id.toString(16);
  }

  /** The URLs of the other gateways, as last read. */
  get peerUrls(): readonly string[] {
    return this.#others.flatMap(({ peerUrls }) => peerUrls);
  }

  /** The ID of the gateway that others reach at this URL, as last read. */
  idAt(url: string | undefined): bigint | undefined {
    return [this.#self, ...this.#others].find(({ peerUrls }) => peerUrls[0] === url)?.id;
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
    // A read that began earlier may miss a change that has completed.
    const refresh = (): Promise<void> => this.#refresh();
    await withTimeout(timers, listTimeoutMs, Promise.resolve(this.#refreshing).then(refresh, refresh)).catch(
      () => undefined,
    );
    const listed = new Map([this.#self, ...this.#others].map((gateway) => [gateway.id, gateway]));
    for (const node of this.#nodes) listed.set(node.id, { ...node, clientUrls: listed.get(node.id)?.clientUrls ?? [] });
    return [...listed.values()].toSorted((a, b) => Number(a.id - b.id));
  }

  /** Rejects if a command of the newest format would stop a gateway (E7). */
  async requireUpgraded(): Promise<void> {
    await this.#read(undefined);
    const names = this.#outdated.map(({ name, id }) => `${name} (${id.toString(16)})`).join(", ");
    if (names !== "")
      throw new EtcdError(9, `users, roles and alarms need release 0.5.0 on every member; upgrade or remove ${names}`);
  }

  /** A standalone gateway that is still running registers again. */
  async remove(id: bigint): Promise<void> {
    if ((await this.membership?.listMembers())?.some((node) => node.id === id))
      return await this.membership?.removeMember(id);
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
    const nodes = await this.membership?.listMembers();
    const obsolete = nodes === undefined ? [] : others.filter((gateway) => this.#isObsolete(gateway, nodes));
    this.#nodes = nodes ?? [];
    this.#others = others.filter((gateway) => !obsolete.includes(gateway));
    this.#outdated = outdated.filter((gateway) => !obsolete.includes(gateway));
    for (const { id } of obsolete) await this.#client.delete(this.#prefix + id.toString(16), { signal });
  }

  /** Whether a key was left by a removed member, or by a standalone gateway whose URL this member has taken over. */
  #isObsolete({ id, peerUrls: [url = ""] }: Member, nodes: readonly Member[]): boolean {
    const isStandalone = id === idOf(url);
    return isStandalone ? url === this.#self.peerUrls[0] : !nodes.some((node) => node.id === id);
  }
}

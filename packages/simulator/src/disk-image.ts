import { type Configuration, type Member, votersOf } from "@quorate/membership";
import { type Envelope, emptyEnvelope, encodeEnvelope } from "@quorate/replica/internal";
import { type Ballot, type Register, zeroBallot } from "@quorate/synod";
import { type ClientOptions, accounts } from "./bank.ts";
import { imageProposer, imageTransaction, imageUpdate } from "./invariants/writes-wait-for-level.ts";
import { bytesOf } from "./text.ts";

export interface DiskImageOptions extends ClientOptions {
  /** The stable configuration in which the values were proposed. */
  readonly origin: Configuration;
  /** The stable configuration whose voters store them: `origin`, or the result of a membership change since. */
  readonly current: Configuration;
}

/** The first format level with lock transactions. */
const locksLevel = 2;

/**
 * Puts registers on the disks of a stopped cluster as if they had been written below format level 7, which no node does
 * (R26). Their writes are added to the histories, and their votes are reported to the observer.
 */
export class DiskImage {
  readonly #options: DiskImageOptions;
  /** The voters of the origin, and those of the current configuration. */
  readonly #voters: readonly Member[];
  readonly #holders: readonly Member[];

  constructor(options: DiskImageOptions) {
    this.#options = options;
    this.#voters = votersOf(options.origin);
    this.#holders = votersOf(options.current);
  }

  write(): void {
    const { plan, stream, workload, origin } = this.#options;
    for (const key of workload.keys.slice(plan.counters)) {
      const kind = stream.pick(["absent", "deleted", "chosen", "unchosen", "unchosen"]);
      if (kind === "deleted") this.#choose(key, {});
      if (kind === "absent" || kind === "deleted") continue;
      this.#choose(key, { payload: bytesOf("old;"), version: 1 });
      const [call, output] = [workload.nextTimestamp(), { done: true, content: "old;" }];
      const done = { output, call, return: workload.nextTimestamp(), outcome: "applied" } as const;
      workload.history.push({ client: imageProposer, key, input: { kind: "write", tag: "old" }, ...done });
      if (kind === "unchosen" && this.#voters.length > 1) this.#leaveUnchosen(key);
    }
    if (plan.transfers > 0 && (origin.level ?? 1) >= locksLevel) this.#leaveTransfer();
  }

  /** Stores a value that all voters have accepted. A minority of the holders may lack it. */
  #choose(key: string, content: Partial<Envelope>): void {
    const { stream } = this.#options;
    const register = this.#accept(key, 1, content, this.#voters);
    const majority = Math.floor(this.#holders.length / 2) + 1;
    const holders = stream.shuffled(this.#holders).slice(0, stream.between(majority, this.#holders.length));
    for (const holder of holders) this.#store(holder, key, register);
  }

  /**
   * Stores an append that only one voter has accepted. A membership change below level 7 may have copied it to a majority,
   * and overlooked a higher ballot with another append. A read must therefore not trust that majority (R43).
   */
  #leaveUnchosen(key: string): void {
    const { stream, watch, origin, current, cluster } = this.#options;
    const staying = this.#voters.filter(({ store }) => this.#holders.some((holder) => holder.store === store));
    const [first, second] = stream.shuffled(staying);
    if (first === undefined) return;
    const register = this.#append(key, 2, first);
    if (origin === current) {
      for (const holder of this.#holders) {
        const stored = cluster.node(holder.node).disk.image.registers.get(key);
        this.#store(holder, key, { accepted: zeroBallot, value: undefined, ...stored, promised: register.promised });
      }
      return this.#store(first, key, register);
    }
    for (const holder of this.#holders) this.#store(holder, key, register);
    watch.reach("an old membership change had copied an unchosen value");
    if (second !== undefined && this.#voters.length > 2) this.#store(second, key, this.#append(key, 3, second));
  }

  #append(key: string, counter: number, voter: Member): Register {
    const { workload } = this.#options;
    const input = { kind: "append", tag: `old${counter}` } as const;
    workload.history.push({ client: input.tag, key, input, call: workload.nextTimestamp(), outcome: "unknown" });
    return this.#accept(key, counter, { payload: bytesOf(`old;${input.tag};`), version: 2 }, [voter]);
  }

  /** Stores a transfer whose coordinator stopped before or after its commit. The commit record has no revisions. */
  #leaveTransfer(): void {
    const { stream, bank, watch } = this.#options;
    const [[primaryKey], { key, content }] = [accounts, imageUpdate];
    const transaction = imageTransaction;
    const transactionState = { lock: { transaction, primaryKey, attempt: 0 }, commitRecord: undefined };
    const locked = { ballot: zeroBallot, transactionState };
    this.#choose(key, locked);
    watch.reach("old data had an unfinished transaction");
    if (stream.chance(0.3)) return this.#choose(primaryKey, locked);
    const commitRecord = { transaction, secondaryUpdates: [{ key, write: { payload: bytesOf(content) } }] };
    this.#choose(primaryKey, {
      payload: bytesOf("-5"),
      version: 1,
      transactionState: { lock: undefined, commitRecord },
    });
    const input = { kind: "transfer", from: 0, to: 1, amount: 5 } as const;
    const done = { output: [0, 0], call: bank.nextTimestamp(), return: bank.nextTimestamp() };
    bank.history.push({ client: imageProposer, input, ...done, outcome: "applied" });
  }

  #accept(key: string, counter: number, content: Partial<Envelope>, voters: readonly Member[]): Register {
    const { watch, origin } = this.#options;
    const ballot: Ballot = { epoch: origin.epoch, counter, proposer: imageProposer };
    for (const { store } of voters) watch.witness.accepted(key, ballot, store);
    return { promised: ballot, accepted: ballot, value: encodeEnvelope({ ...emptyEnvelope, ballot, ...content }) };
  }

  #store({ node }: Member, key: string, register: Register): void {
    this.#options.cluster.node(node).disk.preload(key, register);
  }
}

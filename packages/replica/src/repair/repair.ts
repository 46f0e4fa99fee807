import { type Member, suspendedIn } from "@quorate/membership";
import { type ProposerId, type StoreId, isQuorum, quorumOf } from "@quorate/synod";
import type { AcceptorHost } from "../acceptor/acceptor-host.ts";
import type { Exchange } from "../rounds/exchange.ts";
import type { Frame } from "../api/frame.ts";
import type { ConfigurationInForce } from "../membership/configuration-in-force.ts";
import { reservedEnd } from "../content/keys.ts";
import type { QuorumContext } from "../rounds/phase.ts";
import type { AcceptorStore, Clock, Failpoint } from "../api/ports.ts";
import type { Proposer } from "../proposer/proposer.ts";
import type { RepairRate } from "../api/replica.ts";
import type { MemberReplicationLag, ReplicationLag } from "../api/standing.ts";
import { RepairRequests } from "./requests.ts";
import { Jobs } from "./jobs.ts";
import { LagTracker } from "./lag.ts";
import { restAfter } from "./throttle.ts";
import {
  type Finding,
  type Range,
  type AntiEntropyPass,
  isLastOf,
  judge,
  backgroundPassOf,
  rangeOf,
  urgentPassOf,
} from "./anti-entropy-pass.ts";

export interface RepairOptions {
  readonly self: StoreId;
  /** Whether this process formatted the store, so that it cannot have missed anything. */
  readonly isNew: boolean;
  readonly host: AcceptorHost;
  readonly store: AcceptorStore;
  readonly inForce: ConfigurationInForce;
  readonly exchange: Exchange;
  /** Whether a member supports digest comparison and reports its lag. Release 0.1.0 does not. */
  readonly knowsDigests: (member: Member) => boolean;
  readonly proposer: Proposer;
  readonly clock: Clock;
  readonly tempo: RepairRate;
  readonly pageBytesMax: number;
  /** How long to wait for a member's response once another member has responded. */
  readonly roundMs: number;
  readonly failpoint: Failpoint;
  readonly onFatal: (error: Error) => void;
}

/** The failpoint that is reached before an immediate anti-entropy pass starts. */
export const repairFailpoint = "repair-begin";

/** The polling interval while the store may not vote yet. */
const soonMs = 50;

/** The delay before a process compares its first range, in multiples of `hurryMs`: 1.5 s by default. */
const startRests = 70;

/** The maximum number of ranges compared concurrently, so that a slow link does not slow the comparison. */
const rangesMax = 4;

/**
 * Anti-entropy: continuously compares this store with the other voters' and copies what it missed (R29). It runs fast
 * after a start, after a membership change, and when an unresponsive member returns. Otherwise it runs slowly and
 * eventually reads every record, so that corruption is found before the record is needed (R19).
 */
export class Repair {
  readonly #options: RepairOptions;
  readonly #requests: RepairRequests;
  readonly #jobs: Jobs;
  readonly #standings: LagTracker;
  readonly #endListening: () => void;
  /** The stores to compare with urgently, each with the last key to compare, or undefined for all keys. */
  readonly #wanted = new Map<StoreId, string | undefined>();
  /** Stores left out of the urgent comparison because a majority is enough; needed if another one does not answer. */
  readonly #spare = new Set<StoreId>();
  /** Stores whose frames may have been lost during the comparison. They are compared again after it. */
  readonly #doubted = new Set<StoreId>();
  /** The stores compared since this one was opened, or since the members changed. */
  readonly #compared = new Set<StoreId>();
  /** For each other store, the latest process that has sent a request to this one. */
  readonly #askers = new Map<StoreId, ProposerId>();
  readonly #ranges = new Set<Promise<void>>();
  #urgent: AntiEntropyPass | undefined;
  /** The background pass. An urgent pass suspends it. */
  #background: AntiEntropyPass | undefined;
  #isBehind: boolean;
  #comparedAtMs: number | undefined;
  /** The lowest observed latency of a range comparison, and the excess of the latest one over it. */
  #quickestMs: number = Number.POSITIVE_INFINITY;
  #answersLateMs = 0;
  #isStepping = false;
  #isWoken = false;
  #cancel: () => void = () => {};
  #adoptedEpoch: number;
  #stopped = false;

  constructor(options: RepairOptions) {
    const { clock, roundMs, inForce, isNew, tempo } = options;
    this.#options = options;
    this.#standings = new LagTracker(clock);
    this.#requests = new RepairRequests({
      ...options,
      timeoutMs: roundMs,
      hasHeard: (store, sinceMs) => this.#standings.hasHeard(store, sinceMs),
      onLate: (store) => this.#doubted.add(store),
    });
    this.#jobs = new Jobs({ ...options, requests: this.#requests });
    this.#isBehind = !isNew;
    this.#adoptedEpoch = inForce.context().epoch;
    this.#endListening = inForce.onAdopted(({ configuration }) => this.#adopted(configuration.epoch));
    this.#begin();
    // Start after a delay: a new process is slow, and would take CPU time from other nodes on the same machine.
    this.#later(startRests * tempo.hurryMs);
  }

  /** The lag of this store. */
  get standing(): ReplicationLag {
    const { clock } = this.#options;
    return {
      isBehind: this.#isBehind,
      missing: this.#jobs.missing,
      comparedMs: this.#comparedAtMs === undefined ? undefined : Math.round(clock.now() - this.#comparedAtMs),
    };
  }

  /** The lag of each voter, as last known to this node. Empty on a node that is not a voter. */
  get members(): readonly MemberReplicationLag[] {
    const { self } = this.#options;
    return (this.#electorate()?.members ?? []).map((member) =>
      member.store === self
        ? { node: member.node, store: self, ...this.standing, answers: true }
        : this.#standings.of(member),
    );
  }

  /**
   * Called for each frame from another store. The first request from a new process shows that its accepts arrive from
   * now on. Earlier ones may have been lost, so the ranges compared so far are compared with it again.
   */
  hears({ from, messages }: Frame): void {
    this.#standings.hears(from);
    const [first] = messages;
    if (first?.kind !== "question") return;
    if (first.body.kind === "compare") this.#standings.tells(from.store, first.body.standing);
    if (this.#askers.get(from.store) === from.process) return;
    this.#askers.set(from.store, from.process);
    const { stores, after } = this.#urgent ?? {};
    const isCompared = stores?.has(from.store) === true || this.#spare.has(from.store);
    if (after !== undefined && isCompared) this.#wanted.set(from.store, after);
  }

  stop(): void {
    this.#stopped = true;
    this.#cancel();
    this.#endListening();
    this.#requests.stop();
  }

  /** Returns the voters to compare with. Undefined unless the configuration is stable and this store is a voter. */
  #electorate(): QuorumContext | undefined {
    const { inForce } = this.#options;
    return inForce.role === "voter" && inForce.configuration?.kind === "stable" ? inForce.dataElectorate() : undefined;
  }

  /**
   * Restarts the comparison if the members changed in any epoch since the previous adoption, which may be several epochs
   * back. With the same members (R25), completed comparisons stay valid.
   */
  #adopted(epoch: number): void {
    const { since = epoch } = this.#electorate() ?? {};
    const { role, configuration } = this.#options.inForce;
    // A suspended voter misses writes from now on.
    if (role === "suspended") this.#isBehind = true;
    const isUnderWay = this.#isBehind || this.#urgent !== undefined || this.#wanted.size > 0;
    const haveMembersChanged = since > this.#adoptedEpoch;
    // A failover keeps `since` (W5), but leaves no voter to compare with.
    const isFailedOver = configuration !== undefined && suspendedIn(configuration) !== undefined;
    this.#adoptedEpoch = epoch;
    if (haveMembersChanged || isUnderWay || isFailedOver) this.#begin();
  }

  /** Starts a full comparison with all members, after the store opens or the membership changes. */
  #begin(): void {
    const electorate = this.#electorate();
    [this.#urgent, this.#background] = [undefined, undefined];
    // The new members may have a higher latency.
    this.#quickestMs = Number.POSITIVE_INFINITY;
    this.#wantAll(electorate);
    this.#standings.keep(storesOf(this.#others(electorate)));
    if (electorate !== undefined) this.#settle(electorate);
    this.#isWoken = true;
    if (!this.#isStepping) this.#later(this.#options.tempo.hurryMs);
  }

  #wantAll(electorate: QuorumContext | undefined): void {
    this.#compared.clear();
    this.#wanted.clear();
    this.#spare.clear();
    this.#doubted.clear();
    for (const { store } of this.#others(electorate)) this.#wanted.set(store, undefined);
  }

  #others(electorate: QuorumContext | undefined): readonly Member[] {
    return electorate?.members.filter(({ store }) => store !== this.#options.self) ?? [];
  }

  #later(delayMs: number): void {
    if (this.#stopped) return;
    const { clock } = this.#options;
    const dueMs = clock.now() + delayMs;
    this.#cancel();
    this.#cancel = clock.after(delayMs, () => {
      [this.#isStepping, this.#isWoken] = [true, false];
      this.#step(clock.now() - dueMs).then(
        (restMs) => {
          this.#isStepping = false;
          this.#later(this.#isWoken ? this.#options.tempo.hurryMs : restMs);
        },
        (error: unknown) => this.#fail(error),
      );
    });
  }

  #fail(error: unknown): void {
    // Errors are expected while the store is being closed.
    if (!this.#stopped) this.#options.onFatal(error instanceof Error ? error : new Error(String(error)));
  }

  /** Starts to compare the next range. Resolves with the delay before the following one. */
  async #step(lateMs: number): Promise<number> {
    const { host, store, tempo, pageBytesMax } = this.#options;
    const electorate = this.#electorate();
    // In a joint configuration, the change itself copies missing data (R7). Only voters are compared.
    if (electorate === undefined) return tempo.everyMs;
    // A copy could expose a value to clients that is in none of the backup's store snapshots (R25).
    if (electorate.gate?.isOpen === false) return soonMs;
    if (this.#urgent === undefined) for (const store of this.#doubted) this.#wanted.set(store, undefined);
    // An urgent pass is pointless while the disk is full, because nothing could be copied.
    const isUrgent = this.#urgent === undefined && this.#wanted.size > 0 && !host.isFull;
    if (isUrgent && !(await this.#hurry(electorate))) return soonMs;
    this.#background ??= backgroundPassOf(storesOf(this.#others(electorate)));
    const pass = this.#urgent ?? this.#background;
    const page = await store.list(pass.after ?? reservedEnd, tempo.entriesMax, pageBytesMax);
    const range = rangeOf(pass.after, page);
    const isLast = isLastOf(pass, range);
    pass.after = range.end;
    this.#begun(this.#compare(electorate, pass, range));
    while (this.#ranges.size >= (isLast ? 1 : rangesMax)) await Promise.race(this.#ranges);
    // An urgent pass also ends if no member responds. They are compared when they respond again.
    const isOver = isLast || (pass.isUrgent && pass.stores.size === 0);
    const isDone = !isOver || (await this.#finish(electorate, pass));
    // The other members may be under more client load than this process.
    const busyMs = Math.max(lateMs, this.#answersLateMs);
    return restAfter(tempo, { isUrgent: pass.isUrgent && isDone, isBehind: this.#isBehind, lateMs: busyMs });
  }

  /** Starts an urgent pass, unless this store may not vote yet and so could not store any copies. */
  async #hurry(electorate: QuorumContext): Promise<boolean> {
    const { host, self, failpoint } = this.#options;
    await failpoint(repairFailpoint);
    const mended = await host.storeRepairCopies(
      { ...electorate.context, to: self },
      { keys: [], ballots: [], values: [] },
    );
    if (mended === undefined || this.#isOver(electorate)) return false;
    this.#spareSome(electorate);
    this.#urgent = urgentPassOf(this.#wanted);
    this.#wanted.clear();
    this.#doubted.clear();
    this.#jobs.forgetFailed();
    return true;
  }

  /**
   * Skips the members beyond a majority. A majority has every chosen value (R6), and each comparison takes CPU time
   * from clients. The slow pass covers the skipped members later. Each member prefers those before it in the list,
   * which spreads the load.
   */
  #spareSome(electorate: QuorumContext): void {
    const { self, knowsDigests } = this.#options;
    const { members } = electorate;
    const at = members.findIndex(({ store }) => store === self);
    const needed: StoreId[] = [...this.#compared];
    for (const member of [...members.slice(0, at).toReversed(), ...members.slice(at + 1).toReversed()]) {
      const { store } = member;
      if (!this.#wanted.has(store)) continue;
      const isDoubted = this.#doubted.has(store) || this.#wanted.get(store) !== undefined;
      // While the disk was full, the background pass may have covered a majority. A pass still needs one member.
      const isNeeded = this.#wanted.size === 1 || !this.#isMajority(electorate, needed);
      if (isDoubted || !knowsDigests(member) || isNeeded) needed.push(store);
      else {
        this.#wanted.delete(store);
        this.#spare.add(store);
      }
    }
  }

  #begun(comparing: Promise<void>): void {
    const ended = comparing
      .catch((error: unknown) => this.#fail(error))
      .then(() => {
        this.#ranges.delete(ended);
      });
    this.#ranges.add(ended);
  }

  /** Compares a range with other members, part by part, and begins to copy what is missing. */
  async #compare(electorate: QuorumContext, pass: AntiEntropyPass, whole: Range): Promise<void> {
    const { tempo, clock } = this.#options;
    for (let range: Range | undefined = whole; range !== undefined; ) {
      // The background pass includes unresponsive members, and so detects their return.
      const asked = this.#others(electorate).filter(({ store }) => !pass.isUrgent || pass.stores.has(store));
      const findings = await this.#ask(electorate, asked, range);
      if (this.#isOver(electorate)) return;
      for (const [store, finding] of findings) if (finding === "silent") pass.stores.delete(store);
      const { lacking, ahead, rest } = judge(range, findings);
      await this.#jobs.room();
      for (const member of asked) {
        const lacks = lacking.get(member.store);
        if (lacks !== undefined) this.#jobs.copy(member, electorate.context, lacks);
        if (!this.#options.knowsDigests(member)) this.#help(electorate, member, ahead.get(member.store));
      }
      if (pass.isUrgent && lacking.size > 0 && this.#jobs.missing > 0) this.#isBehind = true;
      range = rest;
      if (rest === undefined) return;
      await new Promise<void>((resolve) => {
        clock.after(tempo.hurryMs, resolve);
      });
    }
  }

  async #ask(
    { context }: QuorumContext,
    asked: readonly Member[],
    range: Range,
  ): Promise<ReadonlyMap<StoreId, Finding>> {
    const { clock } = this.#options;
    const question = { ...range, standing: this.standing };
    const askedAtMs = clock.now();
    const heard = await this.#requests.compare(asked, context, question);
    const tookMs = clock.now() - askedAtMs;
    this.#quickestMs = Math.min(this.#quickestMs, tookMs);
    this.#answersLateMs = tookMs - this.#quickestMs;
    const findings = new Map<StoreId, Finding>();
    for (const [index, { finding, standing }] of heard.entries()) {
      const { store } = asked[index] as Member;
      findings.set(store, finding);
      if (standing !== undefined) this.#standings.tells(store, standing);
      const isBack = this.#standings.answers(store, finding !== "silent");
      // If the peer has restarted, it accepted nothing while it was down, and it runs its own comparison. Recheck it
      // only if needed.
      const isNeeded = this.#isBehind || !this.#options.knowsDigests(asked[index] as Member);
      if (isBack === "same" || (isBack === "new" && isNeeded)) this.#doubted.add(store);
    }
    return findings;
  }

  #isOver({ context }: QuorumContext): boolean {
    return this.#stopped || this.#options.inForce.context().configuration !== context.configuration;
  }

  /**
   * Repairs a member whose release has no anti-entropy, using identity rounds. The first responsive member that
   * supports anti-entropy runs them.
   */
  #help(electorate: QuorumContext, { store }: Member, keys: readonly string[] | undefined): void {
    if (keys === undefined) return;
    this.#standings.tells(store, { isBehind: keys.length > 0, missing: keys.length, comparedMs: 0 });
    const { self, knowsDigests } = this.#options;
    const helps = (member: Member) => knowsDigests(member) && this.#standings.of(member).answers;
    const first = electorate.members.find((member) => member.store === self || helps(member));
    if (first?.store === self) this.#jobs.refresh(keys);
  }

  /** Completes a pass. Resolves with false if some registers could not be copied. */
  async #finish(electorate: QuorumContext, pass: AntiEntropyPass): Promise<boolean> {
    await this.#jobs.idle();
    if (this.#isOver(electorate)) return true;
    if (pass.isUrgent) this.#urgent = undefined;
    else this.#background = undefined;
    for (const store of pass.stores) this.#compared.add(store);
    // Some members did not respond, so the skipped ones are needed after all.
    if (!this.#isMajority(electorate, this.#compared))
      for (const store of this.#spare) this.#wanted.set(store, undefined);
    this.#spare.clear();
    if (this.#jobs.failed === 0) {
      // This store has not caught up while another store still has to be compared again.
      if (this.#wanted.size === 0) this.#settle(electorate);
      return true;
    }
    this.#isBehind = true;
    this.#wantAll(electorate);
    return false;
  }

  /** Once this store has been compared with a majority, counting itself, it lacks no chosen value (R6). */
  #settle(electorate: QuorumContext): void {
    if (!this.#isMajority(electorate, this.#compared)) return;
    this.#isBehind = false;
    this.#comparedAtMs = this.#options.clock.now();
  }

  /** Whether these stores and this one are a majority. */
  #isMajority({ members }: QuorumContext, others: Iterable<StoreId>): boolean {
    return isQuorum(quorumOf(storesOf(members)), [this.#options.self, ...others]);
  }
}

function storesOf(members: readonly Member[]): readonly StoreId[] {
  return members.map(({ store }) => store);
}

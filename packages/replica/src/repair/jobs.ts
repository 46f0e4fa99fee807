import type { Member } from "@quorate/membership";
import { compareBallots } from "@quorate/synod";
import type { Context } from "../peers/exchange.ts";
import type { Proposer } from "../proposer/proposer.ts";
import { selectProvenCopies } from "./proof.ts";
import type { RepairRequests } from "./requests.ts";
import type { MissingRegister } from "./difference.ts";
import type { Dependencies } from "../membership/dependencies.ts";

export interface RepairJobsOptions
  extends Pick<Dependencies, "self" | "host" | "clock" | "exchange" | "currentConfiguration" | "roundMs"> {
  readonly proposer: Pick<Proposer, "runIdentityRound">;
  readonly requests: Pick<RepairRequests, "fetch">;
}

/** The maximum number of concurrent jobs. Comparison continues while values are transferred and synced. */
const jobsMax = 4;

/**
 * The concurrency, timeout and attempts per key of one job's Paxos rounds, which rewrite values that could not be
 * copied directly.
 */
const roundsMax = 16;
const roundMs = 5_000;
const attemptsMax = 3;

/** Copies the registers that this store was found to lack, and runs identity rounds for rejected copies (R29). */
export class RepairJobs {
  readonly #options: RepairJobsOptions;
  readonly #running = new Set<Promise<void>>();
  #remaining = 0;
  #failed = 0;
  #copied = 0;

  constructor(options: RepairJobsOptions) {
    this.#options = options;
  }

  /** The number of registers that this store is known to lack. */
  get missing(): number {
    return this.#remaining + this.#failed;
  }

  /** The number of missing registers that could not be copied. */
  get failed(): number {
    return this.#failed;
  }

  /** The number of missing registers that have been copied. */
  get copied(): number {
    return this.#copied;
  }

  /** Called when a new comparison begins, which rediscovers the registers that are still missing. */
  resetFailed(): void {
    this.#failed = 0;
  }

  /** Starts a job that copies registers from a member. */
  copy(member: Member, context: Context, missingRegisters: readonly MissingRegister[]): void {
    // Skip keys that were written locally since the range was read.
    const wanted = missingRegisters.filter((missing) => !this.#isUpToDate(missing));
    if (wanted.length > 0) this.#runJob(wanted.length, (done) => this.#copy(member, context, wanted, done));
  }

  /** Starts identity rounds, which make every member accept the current values of these keys. */
  runIdentityRounds(keys: readonly string[]): void {
    if (keys.length > 0) this.#runJob(keys.length, (done) => this.#runIdentityRounds(keys, done));
  }

  /** Resolves when another job may begin. */
  async waitForSlot(): Promise<void> {
    while (this.#running.size >= jobsMax) await Promise.race(this.#running);
  }

  /** Resolves when no job is running. */
  async waitUntilIdle(): Promise<void> {
    while (this.#running.size > 0) await Promise.race(this.#running);
  }

  #isUpToDate({ key, ballot }: MissingRegister): boolean {
    const cached = this.#options.host.cachedRegisterOf(key);
    return cached !== undefined && compareBallots(cached.accepted, ballot) >= 0;
  }

  /** Runs a job. Keys that it has not reported as done when it ends have failed. */
  #runJob(size: number, job: (done: (count: number) => void) => Promise<void>): void {
    let remaining = size;
    this.#remaining += size;
    const done = (count: number) => {
      remaining -= count;
      this.#remaining -= count;
    };
    const running = job(done)
      .catch(() => undefined)
      .then(() => {
        this.#running.delete(running);
        this.#failed += remaining;
        done(remaining);
      });
    this.#running.add(running);
  }

  async #copy(
    member: Member,
    context: Context,
    wanted: readonly MissingRegister[],
    done: (count: number) => void,
  ): Promise<void> {
    const { requests, host, self, currentConfiguration } = this.#options;
    // A full disk accepts no copies. The remaining keys count as missing until there is space.
    for (let rest: readonly string[] = wanted.map(({ key }) => key); rest.length > 0 && !host.isFull; ) {
      const fetched = await requests.fetch(member, context, rest);
      // The member is not responding. Identity rounds need only a quorum.
      if (fetched === undefined) return this.#runIdentityRounds(rest, done);
      const { configuration } = currentConfiguration;
      if (configuration?.epoch !== context.epoch) return;
      const { proven, unproven } = await selectProvenCopies(this.#options, configuration, fetched.copies);
      const mended = await host.storeRepairCopies({ ...context, to: self }, proven);
      if (mended === undefined) return;
      this.#copied += mended.taken;
      // A value with a transaction record is usually in flight, and has arrived by now. Otherwise it needs a round (M9).
      const recorded = new Set(fetched.recorded);
      const uncopied = wanted.filter((missing) => recorded.has(missing.key) && !this.#isUpToDate(missing));
      const needRounds = [...mended.refused, ...uncopied.map(({ key }) => key), ...unproven];
      done(rest.length - fetched.rest.length - needRounds.length);
      await this.#runIdentityRounds(needRounds, done);
      rest = fetched.rest;
    }
  }

  /**
   * Rewrites the keys with Paxos rounds that keep their values. If only one member has a value, a majority without it
   * may respond first every time, so all attempts except the last wait for every member.
   */
  async #runIdentityRounds(keys: readonly string[], done: (count: number) => void): Promise<void> {
    const { proposer, clock } = this.#options;
    const queue = keys.map((key) => ({ key, tries: 0 }));
    while (queue.length > 0) {
      const batch = queue.splice(0, roundsMax);
      const rounds = batch.map(({ key, tries }) =>
        proposer.runIdentityRound(key, clock.now() + roundMs, tries + 1 < attemptsMax),
      );
      const results = await Promise.allSettled(rounds);
      const failed = batch.filter((_, index) => results[index]?.status === "rejected");
      done(batch.length - failed.length);
      // Retry failed keys here, so that a single failure does not cause another full comparison.
      for (const { key, tries } of failed) if (tries + 1 < attemptsMax) queue.push({ key, tries: tries + 1 });
    }
  }
}

import type { Applied } from "../api/change.ts";
import type { Clock } from "../api/ports.ts";
import { Draft } from "./draft.ts";
import type { Locked } from "./interventions.ts";
import type { Member, Run, Verdict } from "./member.ts";
import { type ResolutionBounds, checked, writesBytesMax } from "./resolution.ts";

export interface EvaluationOptions extends ResolutionBounds {
  readonly clock: Clock;
  /** Returns a transaction to the queue. */
  readonly requeue: (member: Member) => void;
}

/** What an evaluation needs to know about its group. */
export interface Evaluating {
  readonly members: readonly Member[];
  readonly locked: ReadonlyMap<string, Locked>;
  /** An upper bound on the size of the locked keys in the commit record. */
  readonly keysBytes: number;
  /** Whether a transaction may follow one that writes. */
  readonly isChaining: boolean;
  /** Whether transactions outside the group wait for its keys. */
  readonly isAwaited: () => boolean;
}

/** The result of one transaction, which is valid only if its group commits. */
export interface Evaluated {
  readonly member: Member;
  readonly verdict: Verdict;
  readonly isWriting: boolean;
  /** The revision and version of each of the transaction's keys after it has run. */
  readonly after: readonly Omit<Applied<unknown>, "output">[];
}

/**
 * How long a group evaluates transactions while others wait. It is well below the time after which a blocked operation
 * aborts the group.
 */
export const evaluationMs = 40;

/** Runs the transforms of a group in order, each on the contents that the earlier ones left (R23). */
export class Evaluation {
  readonly draft: Draft;
  /** The transactions that the group will decide. The others have ended or will be queued again. */
  readonly results: Evaluated[] = [];
  readonly #options: EvaluationOptions;
  readonly #group: Evaluating;
  readonly #endMs: number;
  #cancelTimer: (() => void) | undefined;
  #wake: (() => void) | undefined;

  constructor(options: EvaluationOptions, group: Evaluating) {
    this.#options = options;
    this.#group = group;
    this.draft = new Draft(group.locked);
    this.#endMs = options.clock.now() + Math.max(evaluationMs, group.members[0]?.allowanceMs ?? 0);
  }

  async run(): Promise<void> {
    const { clock, requeue } = this.#options;
    const { members, isChaining } = this.#group;
    let sizeMax = Number.POSITIVE_INFINITY;
    let isClosed = false;
    for (const member of members) {
      if (member.isDone()) continue;
      if (isClosed) {
        member.groupSizeMax = Math.min(member.groupSizeMax, sizeMax);
        requeue(member);
        continue;
      }
      member.stage = "evaluating";
      const startedAtMs = clock.now();
      const run = member.run(this.draft.contentsOf(member.keys));
      while (run.verdict === undefined && !member.isDone() && !this.#isOverdue()) await this.#progress(run);
      if (member.isDone()) continue;
      if (run.verdict === undefined) this.#setAside(member, run, startedAtMs);
      else if (!this.#add(member, run.verdict)) {
        // The commit record is full. Smaller groups avoid locking keys for transactions that will not fit.
        sizeMax = Math.max(1, 2 * this.results.length);
        member.groupSizeMax = Math.min(member.groupSizeMax, sizeMax);
        requeue(member);
        isClosed = true;
      }
      isClosed ||= clock.now() >= this.#endMs || (!isChaining && this.draft.isChanged);
    }
    if (!isClosed && isChaining && this.results.length > 1) await this.#refresh();
    this.#cancelTimer?.();
  }

  /** Moves the transactions that prefer the latest values, and whose keys have changed since, to the end. */
  async #refresh(): Promise<void> {
    for (const result of this.results.filter((each) => this.#isOutdated(each))) {
      const { member } = result;
      if (member.isDone() || this.#isOverdue()) continue;
      const run = member.run(this.draft.contentsOf(member.keys));
      while (run.verdict === undefined && !member.isDone() && !this.#isOverdue()) await this.#progress(run);
      // The first result remains valid at its position if the second is late or does not fit.
      if (run.verdict === undefined || member.isDone() || !this.#add(member, run.verdict)) continue;
      this.results.splice(this.results.indexOf(result), 1);
    }
  }

  #isOutdated({ member, verdict, isWriting, after }: Evaluated): boolean {
    if (isWriting || verdict.kind !== "resolved" || verdict.resolution.prefersLatest !== true) return false;
    return member.keys.some((key, index) => this.draft.currentOf(key)?.revision !== after[index]?.revision);
  }

  /** Adds a transaction's result. Returns false, and adds nothing, if its writes do not fit into the commit record. */
  #add(member: Member, unchecked: Verdict): boolean {
    const { draft } = this;
    const verdict = this.#checked(member, unchecked);
    const isWriting = verdict.kind === "resolved" && verdict.resolution.writes.size > 0;
    if (isWriting) {
      // The transaction has passed the size check for a commit record that has only its own keys and writes.
      const { locked, keysBytes } = this.#group;
      const isShared = draft.isChanged || locked.size > member.keys.length;
      if (isShared && draft.bytesWith(verdict.resolution) > writesBytesMax(this.#options, keysBytes)) return false;
      draft.apply(verdict.resolution);
    }
    const after = member.keys.map((key) => {
      const current = draft.currentOf(key);
      return { revision: current?.revision, version: current?.version ?? 0 };
    });
    this.results.push({ member, verdict, isWriting, after });
    return true;
  }

  #checked({ keys }: Member, verdict: Verdict): Verdict {
    try {
      if (verdict.kind === "resolved") checked(verdict.resolution, keys, this.#options);
      return verdict;
    } catch (error) {
      return { kind: "threw", error };
    }
  }

  /** A transform may take as long as it needs if it delays no other transaction of this node. */
  #isOverdue(): boolean {
    const { members, isAwaited } = this.#group;
    return this.#options.clock.now() >= this.#endMs && (members.length > 1 || isAwaited());
  }

  /** Resolves when the run ends, or when it is time to check whether it is overdue. All runs share one timer. */
  #progress(run: Run): Promise<void> {
    const { clock } = this.#options;
    const leftMs = this.#endMs - clock.now();
    this.#cancelTimer ??= clock.after(leftMs > 0 ? Math.min(Math.ceil(leftMs), evaluationMs) : evaluationMs, () => {
      this.#cancelTimer = undefined;
      this.#wake?.();
    });
    return new Promise((resolve) => {
      this.#wake = resolve;
      run.onEnd = resolve;
    });
  }

  /**
   * Lets a slow run continue without locks, and queues its transaction again when it ends. A transform that never ends
   * therefore delays the others only once.
   */
  #setAside(member: Member, run: Run, startedAtMs: number): void {
    const { clock, requeue } = this.#options;
    run.onEnd = () => {
      const tookMs = clock.now() - startedAtMs;
      if (tookMs >= evaluationMs) {
        // If its input has changed, it must run again. It then runs alone, and gets enough time to finish.
        member.groupSizeMax = 1;
        member.allowanceMs = 2 * Math.max(tookMs, member.allowanceMs);
      }
      member.lateRun = run;
      requeue(member);
    };
  }
}

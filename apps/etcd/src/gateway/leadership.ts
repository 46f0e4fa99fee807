import { BoundedMap } from "@quorate/primitives";
import { type Health, checkIntervalMs } from "./health.ts";
import { emptyCommand, takeOver } from "./leader-transfer.ts";
import { type Members, registrationTtlMs } from "./members.ts";
import type { Replica, StoreLog } from "./replica.ts";

/** A leader is gone after this many checks without a sign of life. A pause of this process counts as only one. */
const silentChecksMax = 2;
/** The same for a leader whose only sign of life is its registration. */
const unregisteredChecksMax = registrationTtlMs / checkIntervalMs;

interface LeadershipParts {
  readonly log: StoreLog;
  readonly replica: Replica;
  readonly members: Members;
  readonly health: Health;
}

/**
 * The leader that etcd's clients see: the gateway that wrote the last entry (E12). The log replaces a dead writer only
 * at the next write, so an idle namespace needs an empty one.
 */
export class Leadership {
  readonly #parts: LeadershipParts;
  /** Processes that this gateway has replaced. One that leads again without responding is alive, but out of reach. */
  readonly #replaced = new BoundedMap<string, true>(64);
  #lastActivity = "";
  #silentChecks = 0;
  #checking: Promise<void> | undefined;

  constructor(parts: LeadershipParts) {
    this.#parts = parts;
  }

  /** The leader's member ID. Undefined without a quorum, and while the last writer is being replaced. */
  get leaderId(): bigint | undefined {
    const { members, health } = this.#parts;
    const id = this.#writer?.id;
    return id === undefined || !health.hasLeader || members.isLearner(id) || this.#isWriterGone ? undefined : id;
  }

  /** Call it every {@link checkIntervalMs}. */
  monitor(): Promise<void> {
    const { lastWriter, status } = this.#parts.log;
    const [isReachable, activity] = [status.writerUrl !== undefined, this.#activity];
    if (isReachable && lastWriter !== undefined) this.#replaced.delete(lastWriter.id);
    this.#silentChecks = isReachable || activity !== this.#lastActivity ? 0 : this.#silentChecks + 1;
    this.#lastActivity = activity;
    return this.ensureLeader();
  }

  /** Takes over if there is a quorum, but no leader. */
  ensureLeader(): Promise<void> {
    return (this.#checking ??= this.#takeOverIfNeeded().finally(() => (this.#checking = undefined)));
  }

  async #takeOverIfNeeded(): Promise<void> {
    const { log, replica, members } = this.#parts;
    if (!this.#needsLeader()) return;
    // The writer may have joined or been promoted since the last read.
    await Promise.all([members.listLatest(), log.loadLastWriter()]);
    if (!this.#needsLeader()) return;
    const { lastWriter, status } = log;
    // The voters replace a dead leader, but cannot know that a learner needs a new entry to find a live one.
    if (members.isLearner(replica.memberId) && lastWriter !== undefined) return;
    // A learner or a removed gateway would write a forwarded command itself.
    if (lastWriter !== undefined && status.writerUrl !== undefined) return await takeOver(log, replica);
    // The losers of a race forward to its winner, so the leader changes only once.
    await replica.write(emptyCommand);
    if (lastWriter !== undefined) this.#replaced.set(lastWriter.id, true);
  }

  #needsLeader(): boolean {
    const { health, replica } = this.#parts;
    return this.leaderId === undefined && health.hasLeader && replica.store.migration === undefined;
  }

  get #writer(): ReturnType<Members["findProcess"]> {
    const { log, members } = this.#parts;
    return log.lastWriter && members.findProcess(log.lastWriter);
  }

  /** Changes whenever the writer writes an entry or renews its registration. */
  get #activity(): string {
    return `${this.#parts.log.status.position} ${this.#writer?.revision}`;
  }

  get #isWriterGone(): boolean {
    const { log, members, replica } = this.#parts;
    // Gateways that cannot reach each other would otherwise take turns forever, and a learner would name no leader.
    const isOutOfReach = this.#replaced.get(log.lastWriter?.id ?? "") === true || members.isLearner(replica.memberId);
    const checksMax = isOutOfReach ? unregisteredChecksMax : silentChecksMax;
    return this.#silentChecks >= checksMax && this.#activity === this.#lastActivity;
  }
}

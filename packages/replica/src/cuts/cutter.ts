import {
  type Configuration,
  type Member,
  countsAsCut,
  cutLevel,
  levelOf,
  memberWith,
  votersIn,
  withCut,
} from "@quorate/membership";
import { type StoreId, isQuorum } from "@quorate/synod";
import { openSnapshotsMax } from "../acceptor/kept-cuts.ts";
import type { BackupSnapshot } from "../api/cut.ts";
import { OperationError } from "../api/error.ts";
import type { ResponseBody } from "../api/frame.ts";
import type { Failpoint } from "../api/ports.ts";
import { CutQueue, NoCut, type TakenCut, refused } from "./cut-queue.ts";
import { type GatekeeperOptions, spread } from "./gatekeeper.ts";
import { ReadableCut } from "./readable-cut.ts";

export interface CutterOptions extends Omit<GatekeeperOptions, "onFatal" | "phaseMs"> {
  /** Returns the approximate number of registers. */
  readonly registers: () => number;
  readonly failpoint: Failpoint;
}

/** The failpoints that a node reaches while it takes a backup snapshot. */
export const cutFailpoints = ["cut-ask", "cut-decide", "cut-adopt", "cut-confirm"] as const;

/**
 * How many round timeouts an attempt waits for the snapshotting members. The write barriers abandon a snapshot well
 * before that.
 */
const gateRoundsMax = 10;

/** How many failed proposals are remembered. The stores free the snapshots of any others after their idle timeout. */
const abandonedMax = 16;

type Stable = Extract<Configuration, { readonly kind: "stable" }>;

/** Takes consistent snapshots of all registers, for backups (R25). */
export class Cutter {
  readonly #options: CutterOptions;
  readonly #queue: CutQueue;
  /** Proposals of failed attempts whose epoch is not adopted here yet. They may still be chosen. */
  #abandoned: readonly Stable[] = [];

  constructor(options: CutterOptions) {
    this.#options = options;
    this.#queue = new CutQueue({ ...options, attempt: () => this.#attempt() });
    options.inForce.onAdopted(() => this.#releaseAbandoned());
  }

  /** The number of requests that are waiting for a snapshot. */
  get waiting(): number {
    return this.#queue.waiting;
  }

  /** See `Replica.cut`. */
  take(deadline: number, isWanted: () => boolean): Promise<BackupSnapshot> {
    return this.#queue.take(deadline, isWanted);
  }

  async #attempt(): Promise<TakenCut> {
    const { newId, failpoint } = this.#options;
    await failpoint("cut-ask");
    const from = this.#stable();
    const next = withCut(from, await this.#present(from), newId());
    try {
      await this.#establish(from, next);
    } catch (error) {
      this.#abandoned = [...this.#abandoned, next].slice(-abandonedMax);
      this.#releaseAbandoned();
      throw error;
    }
    const [epoch, level, kept, registers] = [next.epoch, levelOf(next), namedIn(next), this.#options.registers()];
    return {
      open: (onClosed) => new ReadableCut({ ...this.#options, epoch, level, kept, registers, onClosed }),
      release: () => this.#release(next),
    };
  }

  async #establish(from: Stable, next: Stable): Promise<void> {
    const { inForce, register, failpoint, narrate, clock, roundMs } = this.#options;
    await failpoint("cut-decide");
    const decided = await register.decide(from.id, next);
    if (decided.kind !== "chosen") throw new NoCut("MEMBER_UNREACHABLE", decided.detail);
    const isChosen = decided.link.configuration.id === next.id;
    if (isChosen) narrate(`taking a backup snapshot at epoch ${next.epoch}`);
    await failpoint("cut-adopt");
    await spread(this.#options, decided.link);
    if (!isChosen || inForce.configuration?.id !== next.id) throw overtaken();
    if ((await inForce.gate?.waitUntilOpen(clock.now() + gateRoundsMax * roundMs)) === false) {
      throw new NoCut("MEMBER_UNREACHABLE", "a member did not answer");
    }
    await failpoint("cut-confirm");
    await this.#confirm(next);
  }

  /** Returns the current configuration, and throws unless a snapshot epoch can follow it. */
  #stable(): Stable {
    const { inForce, self } = this.#options;
    const { configuration } = inForce;
    if (configuration !== undefined && memberWith(configuration, self) === undefined) {
      throw refused("NOT_A_MEMBER", "this node is not a member of the cluster; use another member");
    }
    if (inForce.role === "suspended") {
      const detail = "this node was suspended before the backup started; retry on a voter";
      throw new OperationError("NOT_READY", "not-applied", detail, { role: "suspended" });
    }
    if (configuration?.kind !== "stable") throw new NoCut("RECONFIG_IN_PROGRESS", "a membership change is in progress");
    const level = levelOf(configuration);
    if (level < cutLevel) {
      const detail = `a backup requires format level ${cutLevel}, but the cluster uses level ${level}; run quorate upgrade first`;
      throw refused("MEMBER_OUTDATED", detail);
    }
    return configuration;
  }

  /** Returns the first voters to answer that form a majority of the voters with this one. */
  async #present({ members }: Stable): Promise<readonly StoreId[]> {
    const { inForce, self } = this.#options;
    const { quorum } = inForce.dataElectorate();
    const present = [self];
    const isEnough = (store: StoreId, body: ResponseBody): boolean => {
      if (body.kind === "met" && !present.includes(store) && !isQuorum(quorum, present)) present.push(store);
      return isQuorum(quorum, present);
    };
    const others = votersIn(members).filter(({ store }) => store !== self);
    if (isQuorum(quorum, present) || (await this.#ask(others, isEnough))) return present;
    throw new NoCut("NO_QUORUM", "no majority of the voters answered");
  }

  /**
   * Confirms that a majority is still in the snapshot's epoch after all snapshotting stores adopted it, and still has
   * its store snapshots. Otherwise a later epoch may have started rounds that only some of the snapshots contain.
   */
  async #confirm(next: Stable): Promise<void> {
    if (this.#options.inForce.configuration?.id !== next.id) throw overtaken();
    const remained = new Set<StoreId>();
    let failure: NoCut | undefined;
    const isDone = (store: StoreId, body: ResponseBody): boolean => {
      if (body.kind !== "met") failure = overtaken();
      else if (body.isKept) remained.add(store);
      else {
        const detail = `${memberWith(next, store)?.node} restarted, or already holds ${openSnapshotsMax} snapshots for other backups`;
        failure = new NoCut("MEMBER_UNREACHABLE", detail);
      }
      return failure !== undefined || countsAsCut(next, remained);
    };
    if (!(await this.#ask(namedIn(next), isDone))) throw new NoCut("MEMBER_UNREACHABLE", "a member did not answer");
    if (failure !== undefined) throw failure;
  }

  /**
   * Asks members whether they are in the current epoch. Resolves to false unless `isDone` is satisfied within a round.
   */
  #ask(members: readonly Member[], isDone: (store: StoreId, body: ResponseBody) => boolean): Promise<boolean> {
    const { exchange, inForce, clock, roundMs } = this.#options;
    return new Promise((resolve) => {
      const end = (isAnswered: boolean) => {
        forget();
        cancel();
        resolve(isAnswered);
      };
      const cancel = clock.after(roundMs, () => end(false));
      let forget = () => {};
      let isOver = false;
      forget = exchange.request(members, inForce.context(), { kind: "meet" }, (store, body) => {
        if (isOver || !isDone(store, body)) return;
        isOver = true;
        end(true);
      });
      // The local store may have replied synchronously.
      if (isOver) forget();
    });
  }

  /** Releases the abandoned proposals that were chosen. If another proposal won the epoch, its snapshots are in use. */
  #releaseAbandoned(): void {
    const { inForce } = this.#options;
    const { epoch } = inForce.context();
    const chosen = this.#abandoned.filter((cut) => inForce.linkAt(cut.epoch)?.configuration.id === cut.id);
    this.#abandoned = this.#abandoned.filter((cut) => cut.epoch > epoch);
    for (const cut of chosen) this.#release(cut);
  }

  /**
   * Asks the members to release a snapshot. No reply is needed: a store that misses the message frees its snapshot
   * after the idle timeout.
   */
  #release(cut: Stable): void {
    const { exchange, inForce } = this.#options;
    const forget = exchange.request(
      namedIn(cut),
      inForce.context(),
      { kind: "release", epoch: cut.epoch },
      () => undefined,
    );
    forget();
  }
}

/** Returns the members that take a store snapshot in this configuration. */
function namedIn({ members, cut = [] }: Stable): readonly Member[] {
  return members.filter(({ store }) => cut.includes(store));
}

function overtaken(): NoCut {
  return new NoCut("MEMBER_UNREACHABLE", "a concurrent backup or membership change started first");
}

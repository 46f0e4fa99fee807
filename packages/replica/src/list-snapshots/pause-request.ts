import { storesIn } from "@quorate/membership/internal";
import type { Dependencies } from "../dependencies/dependencies.ts";
import type { Comparison } from "./comparison.ts";
import type { Pauses } from "./pauses.ts";
import { type SubscribedQuorumOptions, tripMsTo } from "./subscribed-quorum.ts";

export interface PauseRequestOptions
  extends Pick<Dependencies, "clock" | "peers" | "latencyMs" | "roundMs">,
    Pick<SubscribedQuorumOptions, "streams"> {
  readonly pauses: Pick<Pauses, "nextId" | "announce" | "restEndOf">;
}

interface Failures {
  /** The number of pauses that have reached their limit since the last view. */
  readonly failures: () => number;
  readonly onFailure: () => void;
}

/** A pause begins after this many round trips without a view. */
const dueTrips = 3;

/** A pause expires unless it is renewed within this time. */
const ttl = { trips: 4, msMin: 30 };

/** The limit of a pause, in round trips to the farthest voter. It doubles after each failure. */
const limit = { trips: 16, msMin: 250, doublingsMax: 2 };

/**
 * A search for a common state needs only a gap between the writes (L9). Such a pause lasts this many round trips and is
 * not renewed, so it costs a writer one write at most, and waits for only this share of a rest.
 */
const gap = { trips: 1, restShare: 1 / 3 };

/** Decides when the writes to a comparison's keys pause, and for how long (L6, L7). */
export class PauseRequest {
  readonly #options: PauseRequestOptions;
  readonly #comparison: Pick<Comparison, "quorum" | "keys" | "isStuckFor">;
  readonly #failures: Failures;
  #running: { readonly id: number; readonly untilMs: number; renewAtMs: number } | undefined;
  /** The end of the rests that were in force when the pause became due. Later ones could postpone it forever. */
  #notBeforeMs: number | undefined;
  #gapEndMs: number | undefined;

  constructor(
    options: PauseRequestOptions,
    comparison: Pick<Comparison, "quorum" | "keys" | "isStuckFor">,
    failures: Failures,
  ) {
    this.#options = options;
    this.#comparison = comparison;
    this.#failures = failures;
  }

  /** Call it about once per round trip. `waitingSinceMs` is undefined if no request waits for a view, and `needsGap` is true if the writes have left no common state so far. */
  update(waitingSinceMs: number | undefined, needsGap: boolean): void {
    const { clock, pauses } = this.#options;
    const { quorum, keys } = this.#comparison;
    const [nowMs, { tripMs }] = [clock.now(), quorum];
    const ttlMs = Math.ceil(Math.max(ttl.msMin, ttl.trips * tripMs));
    // After a lost message, or beside a dead store, a key stays unsettled until the round timeout, however quiet it is.
    if (waitingSinceMs === undefined || this.#comparison.isStuckFor(ttlMs)) return this.end();
    if (this.#running === undefined) {
      if (needsGap && this.#gapEndMs === undefined && nowMs >= pauses.restEndOf(keys.cover, gap.restShare)) {
        this.#notBeforeMs ??= pauses.restEndOf(keys.cover);
        this.#gapEndMs = nowMs + gap.trips * tripMs;
        this.#announce(pauses.nextId(), Math.ceil(gap.trips * tripMs));
      }
      if (nowMs < Math.max(waitingSinceMs + dueTrips * tripMs, this.#gapEndMs ?? -Infinity)) return;
      this.#notBeforeMs ??= pauses.restEndOf(keys.cover);
      if (nowMs < this.#notBeforeMs) return;
      this.#running = { id: pauses.nextId(), untilMs: nowMs + this.#limitMs(), renewAtMs: nowMs };
    }
    if (nowMs >= this.#running.untilMs) {
      this.end();
      this.#failures.onFailure();
    } else if (nowMs >= this.#running.renewAtMs) {
      this.#running.renewAtMs = nowMs + ttlMs / 3;
      this.#announce(this.#running.id, ttlMs);
    }
  }

  end(): void {
    if (this.#running !== undefined) this.#announce(this.#running.id, 0);
    [this.#running, this.#notBeforeMs, this.#gapEndMs] = [undefined, undefined, undefined];
  }

  #limitMs(): number {
    const farthestMs = tripMsTo(this.#options, storesIn(this.#comparison.quorum.asked.members));
    return (
      Math.max(limit.msMin, limit.trips * farthestMs) * 2 ** Math.min(limit.doublingsMax, this.#failures.failures())
    );
  }

  #announce(id: number, ttlMs: number): void {
    const { pauses, streams } = this.#options;
    const { quorum, keys } = this.#comparison;
    const shouldPassOn = streams.runs(1).size < quorum.asked.members.length;
    pauses.announce({ ...keys.cover, id, ttlMs, shouldPassOn });
  }
}

import type { Member } from "@quorate/membership";
import { type Ballot, type StoreId, isQuorum } from "@quorate/synod";
import type { AnswerBody } from "../api/frame.ts";
import type { KeyRange } from "../api/listing.ts";
import type { Clock } from "../api/ports.ts";
import type { ConfigurationInForce } from "../membership/configuration-in-force.ts";
import type { Exchange, OpenAttempt } from "../rounds/exchange.ts";
import type { Peers } from "../rounds/peers.ts";
import { GapDetector } from "./gap-detector.ts";

export interface StreamsOptions {
  readonly exchange: Pick<Exchange, "open">;
  readonly inForce: Pick<ConfigurationInForce, "dataElectorate">;
  readonly peers: Pick<Peers, "understands">;
  readonly clock: Clock;
  /** A store accepted this ballot for a key. */
  readonly onTold: (store: StoreId, key: string, ballot: Ballot) => void;
  /** Whatever was waited for may be there, or something is missing. */
  readonly onChange: () => void;
}

/** What one member tells. */
interface Stream {
  readonly member: Member;
  readonly attempt: OpenAttempt;
  readonly gaps: GapDetector;
  askedAtMs: number;
  heardAtMs: number;
}

/** How often each member is looked after; asked again this long after the last time, or at once if it owes an answer. */
const lookMs = 250;
const renewMs = 1_000;

/** A member that says nothing for so long is missed: what it accepts meanwhile may never be told. */
const silentMs = 3_000;

/**
 * Has every member tell what it accepts in the range that is watched on this node (R22), and knows of each since when
 * nothing of that was missed.
 */
export class Streams {
  readonly #options: StreamsOptions;
  readonly #streams = new Map<StoreId, Stream>();
  #range: KeyRange | undefined;
  /** Of the last question; each new range and each echo has its own. */
  #number = 0;
  #runs = 0;
  #isDue = false;
  #cancelLook: (() => void) | undefined;

  constructor(options: StreamsOptions) {
    this.#options = options;
  }

  /** Has everything told that is accepted in a range, from the answers to this question on. */
  follow(range: KeyRange): number {
    this.#range = range;
    return this.echo();
  }

  /** A part of the range is enough, or nothing at all. */
  narrow(range: KeyRange | undefined): void {
    this.#range = range;
    if (range === undefined) this.restart();
  }

  /**
   * Asks all members to answer; everything that one has accepted before it answers has been told then. The number is for
   * {@link isHeard}.
   */
  echo(): number {
    if (this.#isDue) return this.#number;
    this.#number++;
    this.#isDue = true;
    // One question serves all who want one in the same tick.
    this.#options.clock.defer(() => {
      this.#isDue = false;
      this.#look(true);
    });
    return this.#number;
  }

  /** The run of each member that has answered a question; see {@link isHeard}. */
  runs(number: number): ReadonlyMap<StoreId, number> {
    const runs = new Map<StoreId, number>();
    for (const [store, { gaps }] of this.#streams) if (gaps.number >= number) runs.set(store, gaps.run);
    return runs;
  }

  /** Whether a member has answered a question, in a run: as long as that lasts, nothing that it accepts is missed. */
  isHeard(store: StoreId, run: number, number: number): boolean {
    const gaps = this.#streams.get(store)?.gaps;
    return gaps !== undefined && gaps.run === run && gaps.number >= number;
  }

  /** Whether a quorum has answered a question. */
  hasQuorum(number: number): boolean {
    const { quorum } = this.#options.inForce.dataElectorate();
    return this.#range !== undefined && isQuorum(quorum, [...this.runs(number).keys()]);
  }

  /** Whether a quorum understands the question at all: release 0.1.0 does not (R26). */
  get isPossible(): boolean {
    const { inForce, peers } = this.#options;
    const { members, quorum } = inForce.dataElectorate();
    const able = members.filter(({ store }) => peers.understands(store, "follow"));
    return isQuorum(
      quorum,
      able.map(({ store }) => store),
    );
  }

  /** Another configuration is in force: what was asked in the last one is not answered any more. */
  restart(): void {
    for (const { attempt } of this.#streams.values()) attempt.forget();
    this.#streams.clear();
    this.#cancelLook?.();
    this.#cancelLook = undefined;
    if (this.#range !== undefined) this.echo();
  }

  /** Asks whoever is to be asked, and gives up on those who are silent. */
  #look(asksAll: boolean): void {
    const { clock, inForce, peers, onChange } = this.#options;
    // All are about to be asked, in a range that may still grow.
    if (this.#range === undefined || (!asksAll && this.#isDue)) return;
    const now = clock.now();
    const question = { kind: "follow", ...this.#range, number: this.#number } as const;
    let isMissing = false;
    for (const member of inForce.dataElectorate().members) {
      if (!peers.understands(member.store, "follow")) {
        // A release may be taken back, and an earlier one tells nothing (R26).
        isMissing = this.#streams.get(member.store)?.gaps.restart() === true || isMissing;
        continue;
      }
      const stream = this.#streams.get(member.store) ?? this.#open(member);
      if (now - stream.heardAtMs > silentMs) isMissing = stream.gaps.restart() || isMissing;
      isMissing = stream.gaps.look(now) || isMissing;
      if (!asksAll && stream.gaps.number === this.#number && now - stream.askedAtMs < renewMs) continue;
      stream.askedAtMs = now;
      stream.attempt.ask(question);
    }
    this.#cancelLook?.();
    this.#cancelLook = clock.after(lookMs, () => this.#look(false));
    if (isMissing) onChange();
  }

  #open(member: Member): Stream {
    const { exchange, inForce, clock } = this.#options;
    const { context } = inForce.dataElectorate();
    const attempt = exchange.open(member, context, (store, body) => this.#hear(store, body));
    const stream = { member, attempt, gaps: new GapDetector(() => ++this.#runs), askedAtMs: 0, heardAtMs: clock.now() };
    this.#streams.set(member.store, stream);
    return stream;
  }

  #hear(store: StoreId, body: AnswerBody): void {
    const stream = this.#streams.get(store);
    if (stream === undefined || body.kind !== "told") return;
    const { clock, onTold, onChange } = this.#options;
    stream.heardAtMs = clock.now();
    // Before it counts as heard: whoever waits for an answer relies on all that was told before it.
    for (const [index, key] of body.keys.entries()) onTold(store, key, body.ballots[index] as Ballot);
    if (stream.gaps.take(body, stream.heardAtMs)) onChange();
  }
}

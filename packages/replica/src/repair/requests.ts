import type { Copies, Member } from "@quorate/membership";
import type { Ballot, StoreId } from "@quorate/synod";
import type { Context, Exchange } from "../rounds/exchange.ts";
import type { ResponseBody, FencedBody } from "../api/frame.ts";
import type { Clock } from "../api/ports.ts";
import type { ReplicationLag } from "../api/standing.ts";
import { digestOf } from "../content/digest.ts";
import type { Finding, Range } from "./anti-entropy-pass.ts";

/**
 * The timeout multiplier while no member has responded. If all are slow, the cause is probably this process or its
 * machine, and a member that is considered unresponsive must be compared again from the start.
 */
const patienceForAll = 5;

/** The most retries of a request to a member that sends other messages, and so is slow rather than down. */
const repetitionsMax = 5;

/** The most concurrent reads from a member that does not support digests, because values may be large. */
const readsMax = 16;

export interface RepairRequestsOptions {
  readonly exchange: Pick<Exchange, "request">;
  /** Whether a member supports digest comparison and reports its lag. Release 0.1.0 does not. */
  readonly knowsDigests: (member: Member) => boolean;
  readonly clock: Clock;
  /** How long to wait for a member's response once another member has responded. */
  readonly timeoutMs: number;
  /** Whether a frame has arrived from a store since `sinceMs`. */
  readonly hasHeard: (store: StoreId, sinceMs: number) => boolean;
  /** Called when a request to a store is retried, because accepts may have been lost too. */
  readonly onLate: (store: StoreId) => void;
}

type CompareBody = Extract<FencedBody, { readonly kind: "compare" }>;

/** A range of this store, with this store's lag. */
type Compared = Range & { readonly standing: ReplicationLag };

/** A member's reply to a comparison, with its lag. */
export interface Heard {
  readonly finding: Finding;
  /** Undefined if the member did not respond, or does not report its lag. */
  readonly standing: ReplicationLag | undefined;
}

/**
 * Sends the requests of anti-entropy. For members that do not support digests, it falls back to scans without values
 * and reads of single registers, which every release supports.
 */
export class RepairRequests {
  readonly #options: RepairRequestsOptions;
  readonly #waiting = new Set<() => void>();

  constructor(options: RepairRequestsOptions) {
    this.#options = options;
  }

  /** Compares a range of this store with the same range of other members. */
  compare(members: readonly Member[], context: Context, range: Compared): Promise<readonly Heard[]> {
    const waiting = new Set<() => void>();
    const { after, end, entries, standing } = range;
    const question = { kind: "compare", after, end, digest: digestOf(entries), standing } as const;
    return Promise.all(members.map((member) => this.#compare(member, context, question, waiting)));
  }

  async #compare(member: Member, context: Context, question: CompareBody, others: Set<() => void>): Promise<Heard> {
    if (!this.#options.knowsDigests(member)) {
      const { after } = question;
      const answer = await this.#ask(member, context, { kind: "scan", after, values: false }, others);
      return { finding: answer?.kind === "scanned" ? answer.page : "silent", standing: undefined };
    }
    const answer = await this.#ask(member, context, question, others);
    if (answer?.kind === "same") return { finding: "same", standing: answer.standing };
    if (answer?.kind === "differs") return { finding: answer.page, standing: answer.standing };
    return { finding: "silent", standing: undefined };
  }

  /**
   * Fetches a member's accepted values for these keys, in order. `rest` are the keys that remain to be fetched.
   * Resolves with undefined if the member does not respond.
   */
  async fetch(
    member: Member,
    context: Context,
    keys: readonly string[],
  ): Promise<{ readonly copies: Copies; readonly rest: readonly string[] } | undefined> {
    if (!this.#options.knowsDigests(member)) return this.#read(member, context, keys);
    const answer = await this.#ask(member, context, { kind: "fetch", keys });
    if (answer?.kind !== "fetched") return undefined;
    const { copies } = answer;
    const last = copies.keys.at(-1);
    return { copies, rest: last === undefined ? [] : keys.slice(keys.indexOf(last) + 1) };
  }

  stop(): void {
    for (const end of this.#waiting) end();
  }

  async #read(
    member: Member,
    context: Context,
    keys: readonly string[],
  ): Promise<{ readonly copies: Copies; readonly rest: readonly string[] } | undefined> {
    const copies = { keys: [] as string[], ballots: [] as Ballot[], values: [] as Uint8Array[] };
    const asked = keys.slice(0, readsMax);
    const answers = await Promise.all(asked.map((key) => this.#ask(member, context, { kind: "read", key })));
    for (const [index, answer] of answers.entries()) {
      if (answer?.kind !== "observed") return undefined;
      if (answer.value === undefined) continue;
      copies.keys.push(asked[index] as string);
      copies.ballots.push(answer.accepted);
      copies.values.push(answer.value);
    }
    return { copies, rest: keys.slice(readsMax) };
  }

  /**
   * Sends a request to a member. Resolves with undefined on timeout or after `stop`. The first reply shortens the
   * timeouts of the `others`, which received the same request.
   */
  #ask(
    member: Member,
    context: Context,
    body: FencedBody,
    others: Set<() => void> = new Set(),
  ): Promise<ResponseBody | undefined> {
    const { exchange, knowsDigests, clock, timeoutMs, hasHeard, onLate } = this.#options;
    const needsDigests = body.kind === "compare" || body.kind === "fetch";
    return new Promise((resolve) => {
      let askedAtMs = clock.now();
      const questions: (() => void)[] = [];
      const settle = (answer: ResponseBody | undefined) => {
        this.#waiting.delete(giveUp);
        others.delete(hurry);
        cancel();
        for (const forget of questions) forget();
        if (answer !== undefined) for (const each of others) each();
        resolve(answer);
      };
      const giveUp = () => settle(undefined);
      const hurry = () => {
        cancel();
        cancel = clock.after(timeoutMs, askAgain);
      };
      const askAgain = () => {
        if (questions.length > repetitionsMax || !hasHeard(member.store, askedAtMs)) return giveUp();
        // The member was restarted with an earlier release, which would drop the entire frame (R26).
        if (needsDigests && !knowsDigests(member)) return giveUp();
        onLate(member.store);
        askedAtMs = clock.now();
        cancel = clock.after(patienceForAll * timeoutMs, askAgain);
        ask();
      };
      const ask = () => questions.push(exchange.request([member], context, body, (_, answer) => settle(answer)));
      let cancel = clock.after(patienceForAll * timeoutMs, askAgain);
      others.add(hurry);
      this.#waiting.add(giveUp);
      ask();
    });
  }
}

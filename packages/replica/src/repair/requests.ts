import type { Copies, Member } from "@quorate/membership";
import type { Ballot, StoreId } from "@quorate/synod";
import type { Context, Exchange } from "../rounds/exchange.ts";
import type { AnswerBody, FencedBody } from "../api/frame.ts";
import type { Clock } from "../api/ports.ts";
import type { Standing } from "../api/standing.ts";
import { digestOf } from "../content/digest.ts";
import type { Finding, Range } from "./anti-entropy-pass.ts";

/**
 * How many times longer to wait while no member has answered. If all are slow, the reason is probably this process or
 * its machine; and a member taken for silent has to be compared from the beginning.
 */
const patienceForAll = 5;

/** How often to repeat a question to a member that sends other messages: it is slow, not silent. */
const repetitionsMax = 5;

/** The most values to ask for at once from a member that does not know digests: they may be large. */
const readsMax = 16;

export interface RepairRequestsOptions {
  readonly exchange: Pick<Exchange, "ask">;
  /** Whether a member supports digest comparison and reports its lag. Release 0.1.0 does not. */
  readonly knowsDigests: (member: Member) => boolean;
  readonly clock: Clock;
  /** How long to wait for an answer once another member has answered. */
  readonly timeoutMs: number;
  /** Whether anything came from a store after some moment. */
  readonly hasHeard: (store: StoreId, sinceMs: number) => boolean;
  /** Called when a question to a store is repeated: accepts may have been lost as well. */
  readonly onLate: (store: StoreId) => void;
}

type CompareBody = Extract<FencedBody, { readonly kind: "compare" }>;

/** A range of this store, and how far this store is behind. */
type Compared = Range & { readonly standing: Standing };

/** A member's answer to a comparison, and how far it is behind. */
export interface Heard {
  readonly finding: Finding;
  /** Undefined if the member was silent, or does not know standings. */
  readonly standing: Standing | undefined;
}

/**
 * Asks other members what they hold. Members that do not know digests yet are asked for pages without values and for
 * single registers, which every version understands.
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
   * Fetches what a member accepted for some keys, in their order; `rest` are the keys still to be asked for. Undefined
   * if the member does not answer.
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
   * Asks a member; undefined if it does not answer in time, or when this is stopped. The first answer shortens the wait
   * for the `others`, which were asked the same.
   */
  #ask(
    member: Member,
    context: Context,
    body: FencedBody,
    others: Set<() => void> = new Set(),
  ): Promise<AnswerBody | undefined> {
    const { exchange, knowsDigests, clock, timeoutMs, hasHeard, onLate } = this.#options;
    const needsDigests = body.kind === "compare" || body.kind === "fetch";
    return new Promise((resolve) => {
      let askedAtMs = clock.now();
      const questions: (() => void)[] = [];
      const settle = (answer: AnswerBody | undefined) => {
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
        // It was started again with an earlier release, which drops the whole frame (R26).
        if (needsDigests && !knowsDigests(member)) return giveUp();
        onLate(member.store);
        askedAtMs = clock.now();
        cancel = clock.after(patienceForAll * timeoutMs, askAgain);
        ask();
      };
      const ask = () => questions.push(exchange.ask([member], context, body, (_, answer) => settle(answer)));
      let cancel = clock.after(patienceForAll * timeoutMs, askAgain);
      others.add(hurry);
      this.#waiting.add(giveUp);
      ask();
    });
  }
}

import type { Frame, Message } from "@quorate/replica";
import type { Stream } from "../random.ts";

const faultKinds = ["message-loss", "message-delay", "message-duplicate"] as const;
type FaultKind = (typeof faultKinds)[number];

/** The probability that a link mishandles a kind of message that has no probability of its own. */
const defaultProbability = 0.03;
/** The longest time until the faults of all links are drawn again. */
const periodMsMax = 400;

export interface MessageFaultsOptions {
  readonly time: { readonly nowMs: number };
  readonly stream: Stream;
  readonly timeScale: number;
  readonly onFault: (kind: FaultKind) => void;
}

/**
 * Makes a link drop, delay or duplicate every message of one kind for a while. Faults of whole frames rarely produce
 * the resulting states, such as a store that receives all proposals but no commit.
 */
export class MessageFaults {
  readonly #options: MessageFaultsOptions;
  readonly #probabilities: Partial<Record<Message["body"]["kind"], number>>;
  /** The faults of the current period, by link and kind of message. */
  readonly #faults = new Map<string, FaultKind | "none">();
  #periodEndMs = 0;

  constructor(options: MessageFaultsOptions) {
    this.#options = options;
    const { stream } = options;
    this.#probabilities = {
      prepare: 0.2,
      prepareAll: 0.2,
      accept: stream.pick([0.05, 0.3]),
      acceptAll: stream.pick([0.2, 0.55]),
      commit: stream.pick([0.3, 0.7]),
      acceptIf: 0.3,
      forget: 0.6,
      ticket: stream.pick([0.2, 0.6]),
      told: stream.pick([0, 0.1]),
      scan: 0.2,
      pause: 0.3,
      view: 0.2,
      fill: 0.15,
    };
  }

  /** Returns the part of a frame that travels normally, if any. Delayed messages and duplicates go to `deliverLate`. */
  apply(frame: Frame, link: string, deliverLate: (part: Frame, delayMs: number) => void): Frame | undefined {
    const { stream, timeScale, onFault } = this.#options;
    const messages: Message[] = [];
    for (const message of frame.messages) {
      const fault = this.#faultOf(link, message);
      if (fault !== "none") onFault(fault);
      if (fault === "none" || fault === "message-duplicate") messages.push(message);
      if (fault === "message-delay" || fault === "message-duplicate") {
        deliverLate({ ...frame, messages: [message] }, stream.between(1, stream.pick([20, 200, 1_500]) * timeScale));
      }
    }
    if (messages.length === frame.messages.length) return frame;
    return messages.length === 0 ? undefined : { ...frame, messages };
  }

  #faultOf(link: string, { body: { kind } }: Message): FaultKind | "none" {
    const { time, stream, timeScale } = this.#options;
    if (time.nowMs >= this.#periodEndMs) {
      this.#faults.clear();
      this.#periodEndMs = time.nowMs + stream.between(1, periodMsMax * timeScale);
    }
    return this.#faults.getOrInsertComputed(`${link} ${kind}`, () =>
      stream.chance(this.#probabilities[kind] ?? defaultProbability) ? stream.pick(faultKinds) : "none",
    );
  }
}

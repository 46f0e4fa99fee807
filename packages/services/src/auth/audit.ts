import type { Clock } from "@quorate/replica";
import type { Logger } from "../base/context.ts";

/** Who did or wanted what. */
export interface Act {
  /** The user; undefined for nobody that is known. */
  readonly user: string | undefined;
  /** The address it came from. */
  readonly from: string;
  /** The call, and what it was about as far as that matters. */
  readonly call: string;
  readonly on?: string | undefined;
}

/** Refusals that are logged in one second; the others of it are counted. */
const linesMax = 20;
const secondMs = 1_000;
/** Names and keys may have a kilobyte each. */
const charactersMax = 200;

/** One line in the log for each refusal, and for each administrative act (R27). */
export class Audit {
  readonly #clock: Clock;
  readonly #log: Logger;
  #lines = 0;
  #more = 0;

  constructor(clock: Clock, log: Logger) {
    this.#clock = clock;
    this.#log = log;
  }

  allowed(act: Act): void {
    this.#log.info({ audit: "allowed", ...shown(act) }, "an administrative act");
  }

  /** Whoever floods the node with calls does not flood its log. */
  refused(act: Act, reason: string): void {
    if (this.#lines === 0) this.#clock.after(secondMs, () => this.#count());
    if (this.#lines++ < linesMax) this.#log.warn({ audit: "refused", reason, ...shown(act) }, "a call was refused");
    else this.#more++;
  }

  #count(): void {
    if (this.#more > 0)
      this.#log.warn({ audit: "refused", more: this.#more }, "more calls were refused in that second");
    this.#lines = 0;
    this.#more = 0;
  }
}

function shown({ user, from, call, on }: Act): object {
  const what = on === undefined ? {} : { on: on.slice(0, charactersMax) };
  return { user: user?.slice(0, charactersMax) ?? null, from, call, ...what };
}

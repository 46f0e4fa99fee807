import type { Timers } from "./deadline.ts";
import { Timer } from "./timer.ts";

/** How often deadlines are checked. */
const checkMs = 20;

/** A wait that a {@link DeadlineTimer} enforces. */
export interface Wait {
  /** Prevents the timeout. Returns false if the wait had already ended. */
  cancel(): boolean;
}

/** A link of a circular list. A Set would keep ended waits alive until a full garbage collection. */
class Link implements Wait {
  readonly deadline: number;
  readonly onTimeout: (subject: never) => void;
  readonly subject: unknown;
  previous: Link = this;
  next: Link = this;

  constructor(deadline: number, onTimeout: (subject: never) => void, subject: unknown) {
    this.deadline = deadline;
    this.onTimeout = onTimeout;
    this.subject = subject;
  }

  get isPending(): boolean {
    return this.next !== this;
  }

  cancel(): boolean {
    if (!this.isPending) return false;
    this.previous.next = this.next;
    this.next.previous = this.previous;
    // A dead link in the old generation would keep its neighbors alive, and these theirs.
    this.previous = this.next = this;
    return true;
  }
}

/** Enforces deadlines with one shared timer, because a timer per request would cost more than most requests. */
export class DeadlineTimer {
  readonly #clock: Timers;
  readonly #timer: Timer;
  readonly #head = new Link(Number.POSITIVE_INFINITY, () => {}, undefined);

  constructor(clock: Timers) {
    this.#clock = clock;
    this.#timer = new Timer(clock, () => this.#expire());
  }

  /**
   * Calls `onTimeout(subject)` shortly after the deadline, unless the wait is cancelled first. Waits that share their
   * `onTimeout` allocate only the returned object.
   */
  add<Subject>(deadline: number, onTimeout: (subject: Subject) => void, subject: Subject): Wait {
    const link = new Link(deadline, onTimeout, subject);
    link.next = this.#head;
    link.previous = this.#head.previous;
    link.previous.next = this.#head.previous = link;
    this.#timer.start(checkMs);
    return link;
  }

  /** Settles like `result`, or rejects with the error from `timeoutError` shortly after the deadline. */
  within<Result>(deadline: number, result: Promise<Result>, timeoutError: () => Error): Promise<Result> {
    return new Promise((resolve, reject) => {
      const wait = this.add(deadline, () => reject(timeoutError()), undefined);
      result.then(
        (value) => wait.cancel() && resolve(value),
        (error: Error) => wait.cancel() && reject(error),
      );
    });
  }

  /** Returns the subjects of the pending waits that have this `onTimeout`, oldest first. */
  subjectsOf<Subject>(onTimeout: (subject: Subject) => void): Subject[] {
    return this.#select((link) => link.onTimeout === onTimeout).map(({ subject }) => subject as Subject);
  }

  /** Releases the timer. No wait times out afterwards. */
  stop(): void {
    this.#timer.stop();
  }

  #expire(): void {
    const now = this.#clock.now();
    // A callback may add and cancel other waits.
    for (const link of this.#select(({ deadline }) => deadline <= now))
      if (link.cancel()) link.onTimeout(link.subject as never);
    if (this.#head.isPending) this.#timer.start(checkMs);
  }

  #select(matches: (link: Link) => boolean): Link[] {
    const links: Link[] = [];
    for (let link = this.#head.next; link !== this.#head; link = link.next) if (matches(link)) links.push(link);
    return links;
  }
}

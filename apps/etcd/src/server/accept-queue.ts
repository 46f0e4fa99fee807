/**
 * The kernel's backlog in Node.js. Wait for a count, not a time: serving early delays the connections still in that
 * backlog.
 */
const waitingMax = 512;

/**
 * Delays the serving of new connections while more are waiting. Node.js accepts one per turn of the event loop, so a
 * keepalive on a new connection would otherwise wait in the kernel's backlog for the requests of all earlier ones.
 */
export class AcceptQueue {
  readonly #waiting: (() => void)[] = [];

  /** Calls `serve` after the first turn in which no connection is added. */
  add(serve: () => void): void {
    if (this.#waiting.push(serve) === 1) this.#check(0);
  }

  #check(previousCount: number): void {
    setImmediate(() => {
      const count = this.#waiting.length;
      if (count > previousCount && count < waitingMax) this.#check(count);
      else for (const serve of this.#waiting.splice(0)) serve();
    });
  }
}

import type { Told } from "../api/frame.ts";

type Batches = Pick<Told, "after" | "upTo" | "number">;

/** What is missing for so long was lost, and not only overtaken. */
const overtakenMs = 200;

/** Answers behind a hole that are remembered; beyond them it counts as lost at once. */
const aheadMax = 64;

/** Whether what one store tells has everything in it: its durable batches, in a row (R22). */
export class GapDetector {
  readonly #nextRun: () => number;
  #upTo: number | undefined;
  #number = 0;
  #run: number;
  /** Behind a hole. */
  #ahead: Batches[] = [];
  #holeSinceMs = 0;

  /** `nextRun` draws numbers that no other run has. */
  constructor(nextRun: () => number) {
    this.#nextRun = nextRun;
    this.#run = nextRun();
  }

  /** Of the last question that was answered with nothing missing before it; 0 before the first. */
  get number(): number {
    return this.#number;
  }

  /** Changes when anything was missed. */
  get run(): number {
    return this.#run;
  }

  /** Takes an answer; true if the number or the run has changed. */
  take(told: Batches, nowMs: number): boolean {
    const [number, run] = [this.#number, this.#run];
    // One that came too late to be of use: a range that counts no more may have lacked something since.
    if (told.number < number && told.upTo > (this.#upTo ?? 0)) this.restart();
    if (this.#upTo === undefined || told.after <= this.#upTo) {
      this.#extend(told);
      this.#close();
    } else {
      if (this.#ahead.length === 0) this.#holeSinceMs = nowMs;
      this.#ahead.push(told);
      if (this.#ahead.length > aheadMax) this.#skip();
    }
    return this.#number !== number || this.#run !== run;
  }

  /** Gives up on what has been missing for too long; true if there was any. */
  look(nowMs: number): boolean {
    if (this.#ahead.length === 0 || nowMs - this.#holeSinceMs < overtakenMs) return false;
    this.#skip();
    return true;
  }

  /** Forgets what was told, for nobody knows what comes next; true if anything was. */
  restart(): boolean {
    if (this.#upTo === undefined) return false;
    this.#upTo = undefined;
    this.#number = 0;
    this.#run = this.#nextRun();
    this.#ahead = [];
    return true;
  }

  #extend({ upTo, number }: Batches): void {
    this.#upTo = Math.max(this.#upTo ?? 0, upTo);
    this.#number = Math.max(this.#number, number);
  }

  /** Takes what a hole has kept back, as far as it is closed. */
  #close(): void {
    for (let next = this.#next(); next !== undefined; next = this.#next()) this.#extend(next);
  }

  #next(): Batches | undefined {
    const index = this.#ahead.findIndex(({ after }) => after <= (this.#upTo ?? 0));
    return index < 0 ? undefined : this.#ahead.splice(index, 1)[0];
  }

  /** Goes on behind the last hole. */
  #skip(): void {
    const last = this.#ahead.reduce((a, b) => (a.upTo > b.upTo ? a : b));
    this.restart();
    this.#extend(last);
  }
}

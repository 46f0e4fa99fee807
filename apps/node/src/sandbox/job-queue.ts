import type { Helper } from "./machine-process.ts";
import type { Done, Job } from "@quorate/services/transitions/job";
import { type Failure, type Limits, Watch } from "./watchdog.ts";

const looksPerPatience = 10;

/** A job that was not done, since its process had to be ended or ended by itself. */
export interface Stopped {
  readonly kind: "stopped";
  readonly why: Failure;
  /** Whether nothing else was in that process. */
  readonly wasApart: boolean;
}

export interface LaneOptions {
  readonly limits: Limits;
  /** So many jobs go in one message, and so many messages at a time; what arrives meanwhile goes together. */
  readonly jobsMax: number;
  readonly messagesMax: number;
  /** A process, loaded or about to be. */
  readonly start: () => Helper;
  /**
   * Takes over a process that takes too long for one job, with what was sent to it, and gives another for it. Without
   * this, one job at a time is apart here.
   */
  readonly trade?: (helper: Helper, sent: Task[][]) => Helper | undefined;
  /** How long to wait before the next message. */
  readonly restMs: () => number;
  /** A job that waited for so long is not begun. */
  readonly patienceMs: number;
  readonly failed: (why: Failure) => void;
}

/** Who a job is for. */
export interface Client {
  /** Whether it is worth any trouble. */
  readonly isOwn: boolean;
  /** When it began to wait, here or elsewhere. */
  readonly bornAt: number;
  /** Notes that it stopped a process; `isCertain`: nothing else was in that, and it had its time. */
  readonly blame: (isCertain: boolean) => void;
  /** Whether it, or others like it, had to be stopped of late: then it is not done in this lane. */
  readonly isSuspect: () => boolean;
}

export interface Task {
  readonly job: Job;
  readonly client: Client;
  /** It was in a message that stopped a process: so it travels by itself, and the guilty one is found. */
  readonly isSuspect?: true;
  /** It is done elsewhere; only its answer still comes. */
  readonly isForgotten?: true;
  readonly settle: (result: Done | Stopped) => void;
}

/** Jobs on their way through one process, and through the next one when that has to be ended. */
export class Lane {
  readonly #options: LaneOptions;
  #helper: Helper | undefined;
  #watch: Watch | undefined;
  #waiting: Task[] = [];
  #sent: Task[][] = [];
  #isFlushing = false;
  #lateTimer: NodeJS.Timeout | undefined;
  /** How often it was answered. */
  #heard = 0;

  constructor(options: LaneOptions, helper: Helper) {
    this.#options = options;
    this.#use(helper);
  }

  do(job: Job, client: Client): Promise<Done | Stopped> {
    return new Promise((settle) => {
      this.#waiting.push({ job, client, settle });
      // Whatever arrives in this tick travels together.
      this.#flushIn(0);
    });
  }

  /** Goes on with a process and its jobs for one that has nothing to do, if it has one. */
  trade(helper: Helper, sent: Task[][]): Helper | undefined {
    const idle = this.#idle();
    if (idle === undefined) return undefined;
    this.#use(helper);
    this.#sent = sent;
    this.#watchOver(helper);
    return idle;
  }

  /** Hands out its process if that has nothing to do, and starts another. */
  handOver(): Helper | undefined {
    const idle = this.#idle();
    if (idle !== undefined) this.#use(this.#options.start());
    return idle;
  }

  #watchOver(helper: Helper): void {
    this.#watch = new Watch(helper, this.#options.limits, (why) => void this.#exceeded(helper, why));
  }

  /** The process itself tells which job it is, unless it has gone on meanwhile, or cannot. */
  async #exceeded(helper: Helper, why: Failure): Promise<void> {
    const heard = this.#heard;
    const index = await helper.busyWith();
    // It ended, and was missed already.
    if (this.#helper !== helper || this.#sent.length === 0) return;
    if (this.#heard === heard || why !== "time") this.#fail(why, index);
    else this.#watchOver(helper);
  }

  #idle(): Helper | undefined {
    return this.#sent.length === 0 ? this.#helper : undefined;
  }

  #use(helper: Helper): void {
    this.#helper = helper;
    helper.events = { done: (done) => this.#answered(done), ended: (why) => this.#fail(why) };
  }

  #flushIn(ms: number): void {
    if (this.#isFlushing) return;
    this.#isFlushing = true;
    const flush = (): void => {
      this.#isFlushing = false;
      this.#flush();
    };
    if (ms === 0) queueMicrotask(flush);
    else setTimeout(flush, ms);
  }

  #flush(): void {
    const { jobsMax, messagesMax, start, restMs } = this.#options;
    this.#dropLate();
    while (this.#waiting.length > 0 && this.#sent.length < messagesMax) {
      const rest = restMs();
      if (rest > 0) return this.#flushIn(rest);
      if (this.#helper === undefined) this.#use(start());
      const helper = this.#helper as Helper;
      // Suspects were sent first, so they wait before all others.
      const tasks = this.#waiting.splice(0, this.#waiting[0]?.isSuspect === true ? 1 : jobsMax);
      this.#sent.push(tasks);
      helper.send(tasks.map(({ job }) => job));
      if (this.#watch === undefined) this.#watchOver(helper);
    }
  }

  /** Whoever waits hears of it in time, whatever the process does. */
  #dropLate(): void {
    if (this.#waiting.length === 0 || this.#lateTimer !== undefined) return;
    const { patienceMs } = this.#options;
    const look = (): void => {
      this.#lateTimer = undefined;
      const oldest = performance.now() - patienceMs;
      this.#sendAway("late", true, ({ client }) => client.bornAt <= oldest);
      this.#dropLate();
    };
    this.#lateTimer = setTimeout(look, patienceMs / looksPerPatience).unref();
  }

  #sendAway(why: Failure, wasApart: boolean, isMeant: (task: Task) => boolean): void {
    this.#waiting = this.#waiting.filter((task) => {
      if (!isMeant(task)) return true;
      task.settle({ kind: "stopped", why, wasApart });
      return false;
    });
  }

  #answered(done: readonly Done[]): void {
    this.#heard++;
    this.#watch?.heard();
    for (const each of done) {
      const [first] = this.#sent;
      const task = first?.shift();
      if (first?.length === 0) this.#sent.shift();
      task?.settle(each);
    }
    if (this.#sent.length === 0) this.#unwatch();
    if (!this.#isFlushing) this.#flush();
  }

  #unwatch(): void {
    this.#watch?.stop();
    this.#watch = undefined;
  }

  /**
   * One job did it, the one with this index where that is known. Else it is one of the first message, since answers come
   * in order, and those go one by one from now on. All others go on in another process.
   */
  #fail(why: Failure, index?: number): void {
    const { start, failed, trade } = this.#options;
    const [suspects = []] = this.#sent;
    const all = this.#sent.flat();
    const guilty = index === undefined ? (suspects.length === 1 ? suspects[0] : undefined) : all[index];
    const helper = this.#helper;
    this.#unwatch();
    this.#helper = undefined;
    this.#sent = [];
    const others = all.filter((task) => task !== guilty && task.isForgotten !== true);
    const marked = guilty === undefined ? new Set(suspects) : undefined;
    const again = others.map((task) => (marked?.has(task) === true ? ({ ...task, isSuspect: true } as const) : task));
    const isApart = trade === undefined;
    guilty?.client.blame(isApart && why !== "late");
    this.#waiting = [...again, ...this.#waiting];
    this.#sendAway(isApart ? "barred" : why, isApart, ({ client }) => client.isSuspect());
    failed(why);
    // What it does of the others is done twice, and counts once.
    const sent = all.map((task) =>
      task === guilty ? task : ({ ...task, settle: () => undefined, isForgotten: true } as const),
    );
    const mayGoOn = why === "time" && guilty?.client.isOwn === true && helper !== undefined;
    const other = mayGoOn ? trade?.(helper, [sent]) : undefined;
    if (other === undefined) {
      helper?.end();
      guilty?.settle({ kind: "stopped", why, wasApart: isApart });
    }
    // One that ended with nothing to do is not missed until there is something.
    if (other !== undefined || all.length > 0) this.#use(other ?? start());
    if (!this.#isFlushing) this.#flush();
  }
}

import {
  type Configuration,
  contains,
  advanceDecisions,
  Visited,
  linearizeOptional,
  linearizeRequired,
  linearizeReadOnly,
} from "./configuration.ts";
import { type DeadEnd, Furthest } from "./furthest.ts";
import type { Model } from "../model.ts";
import { OpenCalls } from "./open-calls.ts";
import type { Entry, Schedule } from "./schedule.ts";

/** The result of a search and the number of model steps it took. */
export type SearchResult<State> =
  | { readonly kind: "ordered"; readonly steps: number }
  | { readonly kind: "dead-end"; readonly steps: number; readonly deadEnd: DeadEnd<State> }
  | { readonly kind: "exhausted"; readonly steps: number };

/**
 * Searches for an order of one object's operations that the model allows and that respects real time (Wing and Gong,
 * 1993), deciding as late as possible (Lowe, 2017). An operation is linearized only when it returns: first directly,
 * then after some open operations, and last after unknown ones, fewest first. Failed configurations are memoized. Stops
 * after about `stepsMax` model steps, or an equivalent amount of bookkeeping.
 */
export function findLinearization<State, Input, Output>(
  model: Model<State, Input, Output>,
  schedule: Schedule<Input, Output>,
  stepsMax: number,
): SearchResult<State> {
  return new Search(model, schedule, stepsMax).run();
}

/** The number of elements copied, compared or skipped that count as one model step. */
const overheadPerStep = 64;

/** A backtracking point: the configurations to try, those with the fewest optional operations first. */
interface Frame<State> {
  readonly decision: number;
  readonly queue: Configuration<State>[];
  head: number;
  /** The untried successors of the configuration at the head, or undefined if not computed yet. */
  successors: Configuration<State>[] | undefined;
  /**
   * The index in `queue` of the next configuration to extend with an optional operation, once all orders with fewer of
   * them have been tried.
   */
  optionalHead: number;
}

interface Next<State> {
  readonly decision: number;
  readonly configuration: Configuration<State>;
}

class Search<State, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #schedule: Schedule<Input, Output>;
  readonly #stepsMax: number;
  readonly #openCalls: OpenCalls;
  readonly #furthest: Furthest<State> = new Furthest();
  readonly #visited = new Map<number, Visited>();
  readonly #frames: Frame<State>[] = [];
  #steps = 0;
  /** The number of elements copied, compared or skipped. */
  #overhead = 0;
  readonly #charge = (work: number): void => {
    this.#overhead += work;
  };

  constructor(model: Model<State, Input, Output>, schedule: Schedule<Input, Output>, stepsMax: number) {
    this.#model = model;
    this.#schedule = schedule;
    this.#stepsMax = stepsMax;
    this.#openCalls = new OpenCalls(schedule);
  }

  run(): SearchResult<State> {
    const end = this.#schedule.required.length;
    let decision = 0;
    let configuration: Configuration<State> = { state: this.#model.initial, ahead: [], spent: [], path: undefined };
    while (decision < end) {
      this.#openCalls.moveTo(decision);
      configuration = this.#linearizeReads(configuration);
      if (this.#isExhausted) return { kind: "exhausted", steps: this.#steps };
      const count = this.#countLinearized(decision, configuration);
      if (count > 0) {
        configuration = advanceDecisions(configuration, count);
        decision += count;
        continue;
      }
      this.#pushFrame(decision, configuration);
      const next = this.#next();
      if (this.#isExhausted) return { kind: "exhausted", steps: this.#steps };
      if (next === undefined)
        return { kind: "dead-end", steps: this.#steps, deadEnd: this.#furthest.toDeadEnd(this.#model) };
      ({ decision, configuration } = next);
    }
    return { kind: "ordered", steps: this.#steps };
  }

  get #isExhausted(): boolean {
    return this.#steps > this.#stepsMax || this.#overhead > overheadPerStep * this.#stepsMax;
  }

  /** The number of consecutive operations, starting at `decision`, that are already linearized. */
  #countLinearized(decision: number, { ahead }: Configuration<State>): number {
    let count = 0;
    while (ahead[count] === decision + count) count++;
    if (count > 0) this.#overhead += ahead.length;
    return count;
  }

  /**
   * Pushes a backtracking point for placing operation number `decision`, unless this configuration is known to be a
   * dead end.
   */
  #pushFrame(decision: number, configuration: Configuration<State>): void {
    const visited = this.#visited.get(decision);
    if (visited !== undefined && !visited.add(this.#keyOf(configuration), configuration)) return;
    this.#frames.push({ decision, queue: [configuration], head: 0, successors: undefined, optionalHead: 0 });
  }

  /** Returns the next untried alternative of the most recent backtracking point that has one. */
  #next(): Next<State> | undefined {
    for (let frame = this.#frames.at(-1); frame !== undefined; frame = this.#frames.at(-1)) {
      this.#openCalls.moveTo(frame.decision);
      const configuration = this.#nextAlternative(frame);
      if (configuration !== undefined) return { decision: frame.decision + 1, configuration };
      if (this.#isExhausted) return undefined;
      this.#frames.pop();
    }
    return undefined;
  }

  #nextAlternative(frame: Frame<State>): Configuration<State> | undefined {
    for (;;) {
      if (this.#isExhausted) return undefined;
      const from = frame.queue[frame.head];
      if (from === undefined) {
        const waiting = frame.queue[frame.optionalHead++];
        if (waiting === undefined) return undefined;
        this.#expandOptional(frame, waiting);
        continue;
      }
      if (frame.successors === undefined) {
        this.#furthest.record(frame.decision, from);
        frame.successors = this.#linearizeDecision(frame.decision, from);
      }
      const next = frame.successors.shift();
      if (next !== undefined) return next;
      this.#expandRequired(frame, from);
      frame.successors = undefined;
      frame.head++;
    }
  }

  /** Linearizes operation number `decision` next, if the model allows it. */
  #linearizeDecision(decision: number, from: Configuration<State>): Configuration<State>[] {
    if (from.ahead[0] === decision) return [advanceDecisions(from, 1)];
    if (this.#schedule.readOnly[decision]) return [];
    const states = this.#step(from, this.#schedule.required[decision]);
    return states.map((state) => {
      const path = { kind: "required", number: decision, state, before: from.path } as const;
      return { state, ahead: from.ahead, spent: from.spent, path };
    });
  }

  /** Queues the configurations that result from linearizing one more open operation first. */
  #expandRequired(frame: Frame<State>, from: Configuration<State>): void {
    const { required } = this.#schedule;
    const calls = this.#openCalls;
    for (let number = calls.firstWrite(); number !== undefined; number = calls.nextAfter(number)) {
      this.#overhead++;
      if (number === frame.decision || contains(from.ahead, number)) continue;
      for (const state of this.#step(from, required[number]))
        this.#enqueue(frame, linearizeRequired(from, number, state));
      if (this.#isExhausted) return;
    }
  }

  /** Queues the configurations that result from linearizing one more operation with an unknown outcome. */
  #expandOptional(frame: Frame<State>, from: Configuration<State>): void {
    const { optional, optionalCount, previousDuplicate } = this.#schedule;
    const count = optionalCount[frame.decision] ?? 0;
    for (let number = 0; number < count; number++) {
      this.#overhead++;
      // Identical optional operations are interchangeable, so only the earliest unused one is tried.
      const sameBefore = previousDuplicate[number] ?? -1;
      if (contains(from.spent, number) || (sameBefore >= 0 && !contains(from.spent, sameBefore))) continue;
      for (const state of this.#step(from, optional[number]))
        this.#enqueue(frame, linearizeOptional(from, number, state));
      if (this.#isExhausted) return;
    }
  }

  #enqueue(frame: Frame<State>, configuration: Configuration<State>): void {
    this.#overhead += configuration.ahead.length + configuration.spent.length;
    let visited = this.#visited.get(frame.decision);
    if (visited === undefined) {
      visited = new Visited(this.#charge);
      this.#visited.set(frame.decision, visited);
      // Mark the frame's first configuration as visited only now: most frames are never revisited, so computing its key
      // earlier would be wasted.
      const [entered] = frame.queue;
      if (entered !== undefined) visited.add(this.#keyOf(entered), entered);
    }
    const settled = this.#linearizeReads(configuration);
    if (visited.add(this.#keyOf(settled), settled)) frame.queue.push(settled);
  }

  /** Linearizes every open read-only operation that is valid in this state, because deferring one never helps. */
  #linearizeReads(configuration: Configuration<State>): Configuration<State> {
    const { required } = this.#schedule;
    const calls = this.#openCalls;
    const fitting: number[] = [];
    for (let number = calls.firstRead(); number !== undefined; number = calls.nextAfter(number)) {
      this.#overhead++;
      if (contains(configuration.ahead, number)) continue;
      if (this.#step(configuration, required[number]).length > 0) fitting.push(number);
      // Stopping early is safe, because a search that reached its limit is discarded.
      if (this.#isExhausted) break;
    }
    return linearizeReadOnly(configuration, fitting);
  }

  #step(from: Configuration<State>, entry: Entry<Input, Output> | undefined): readonly State[] {
    if (entry === undefined) return [];
    this.#steps++;
    return this.#model.step(from.state, entry.input, entry.output);
  }

  #keyOf({ state }: Configuration<State>): string | number {
    return this.#model.stateKey(state);
  }
}

import type { AlarmChanges } from "@quorate/machine";
import { type Change, type Current, type Decision, Unready } from "@quorate/replica";
import { type Step, authorOf, nameOf } from "./job.ts";
import { type Ran, outdated, type RunnerResult, type Start } from "./transition-result.ts";
import { versionIn, withAlarms } from "./tag.ts";

/** Runs transitions in sequence, the first on `start`. Returns the results of as many as there was time for. */
export type Run = (start: Start, steps: readonly Step[]) => Promise<readonly RunnerResult[]>;

/**
 * The runner of a transition. Forwarded and local transitions are not batched together, because their limits differ.
 */
export interface Evaluator {
  readonly run: Run;
  /** The version of the machine on this node. */
  readonly version: number;
  readonly fingerprint: string;
  readonly isForwarded: boolean;
}

/** The content of a register. `payload` is undefined if the register is absent. */
interface Content {
  readonly payload: Uint8Array | undefined;
  /** The version of the machine that wrote it. */
  readonly version: number;
}

/** The cached decision for one content. With `isFinal` it applies to every content. */
interface Made extends Content {
  readonly decision: Decision<Ran>;
  readonly alarms: AlarmChanges | undefined;
  readonly isFinal: boolean;
}

/**
 * A transition as a change of a register, evaluated asynchronously by a runner. A transition depends only on the state,
 * so its result is reused while the register has exactly that state, and is evaluated again for any other.
 */
export function remoteChange(evaluator: Evaluator, step: Step): Change<Ran> {
  const remote = new Remote(evaluator, step);
  return (current) => remote.decide(current);
}

class Remote {
  readonly evaluator: Evaluator;
  readonly step: Step;
  #made: Made | undefined;
  /** The evaluation in progress. */
  #ahead: Ahead | undefined;

  constructor(evaluator: Evaluator, step: Step) {
    this.evaluator = evaluator;
    this.step = step;
  }

  decide(current: Current | undefined): Decision<Ran> {
    if (current instanceof Unready) return this.#after(current);
    const { version, fingerprint: code } = this.evaluator;
    const content = { payload: current?.payload, version: versionIn(current?.tag) };
    if (content.version > version) return { kind: "keep", output: outdated(content.version, version) };
    if (this.#made !== undefined && (this.#made.isFinal || isSame(this.#made, content))) {
      const writer = { version, code, set: nameOf(this.step), ...authorOf(this.step) };
      return withAlarms(this.#made.decision, this.#made.alarms, current, writer);
    }
    if (this.#ahead?.evaluation.beginsWith(this, content) === true) return this.#ahead;
    this.#ahead = new Evaluation(this.evaluator, content).add(this, undefined);
    return this.#ahead;
  }

  /** Records the result; undefined if the transition did not run. Ignored if a newer evaluation has started. */
  end(ahead: Ahead, made: Made | undefined): void {
    if (this.#ahead !== ahead) return;
    this.#ahead = undefined;
    this.#made = made;
  }

  /** Evaluates this transition speculatively on the result of the previous one. */
  #after(before: Unready): Unready<Ran> {
    if (!(before instanceof Ahead)) return new Unready(Promise.resolve());
    if (this.#ahead === undefined || this.#ahead.before !== before)
      this.#ahead = before.evaluation.follow(before, this);
    return this.#ahead;
  }
}

/** A placeholder for the state that a transition in an evaluation will produce. */
class Ahead extends Unready<Ran> {
  readonly evaluation: Evaluation;
  readonly remote: Remote;
  /** Cleared when the evaluation ends, so that the chain of predecessors can be garbage collected. */
  before: Ahead | undefined;

  constructor(evaluation: Evaluation, remote: Remote, before: Ahead | undefined) {
    super(evaluation.ready);
    this.evaluation = evaluation;
    this.remote = remote;
    this.before = before;
  }
}

/** A batch of transitions, each of which runs on the result of the previous one. */
class Evaluation {
  /** Resolves when the batch has ended, whether or not its transitions ran. */
  readonly ready: Promise<void>;
  readonly #evaluator: Evaluator;
  #parts: Ahead[] = [];
  #isOpen = true;
  /** The state that the first transition runs on, once it is known. */
  #start: Content | undefined;
  /** The state that the last transition produced; undefined if it did not run. */
  readonly #end: Promise<Content | undefined>;
  #next: Evaluation | undefined;

  constructor(evaluator: Evaluator, start: Content | Promise<Content | undefined>) {
    this.#evaluator = evaluator;
    if (!(start instanceof Promise)) this.#start = start;
    // Start in a microtask, after the round has added all of its transitions.
    this.#end = Promise.resolve(start).then((content) => this.#make(content));
    this.ready = this.#end.then(() => undefined);
  }

  beginsWith(remote: Remote, content: Content): boolean {
    return this.#parts[0]?.remote === remote && this.#start !== undefined && isSame(this.#start, content);
  }

  add(remote: Remote, before: Ahead | undefined): Ahead {
    const ahead = new Ahead(this, remote, before);
    this.#parts.push(ahead);
    return ahead;
  }

  /**
   * Appends a transition after `before`: to this batch if it has not started, otherwise to a batch that continues from
   * it. A continuation that has already started is replaced, because a transition added to it would never run.
   */
  follow(before: Ahead, remote: Remote): Ahead {
    if (this.#takes(remote)) return this.add(remote, before);
    if (this.#next === undefined || !this.#next.#takes(remote))
      this.#next = new Evaluation(remote.evaluator, this.#end);
    return this.#next.add(remote, before);
  }

  #takes({ evaluator }: Remote): boolean {
    return this.#isOpen && evaluator.isForwarded === this.#evaluator.isForwarded;
  }

  async #make(start: Content | undefined): Promise<Content | undefined> {
    this.#isOpen = false;
    this.#start = start;
    const results = start === undefined ? [] : await this.#results(start);
    const parts = this.#parts;
    this.#parts = [];
    let at = start;
    for (const [index, ahead] of parts.entries()) {
      ahead.before = undefined;
      const result = results[index];
      if (result === undefined || at === undefined) {
        ahead.remote.end(ahead, undefined);
        at = undefined;
        continue;
      }
      const decision = decisionOf(result);
      ahead.remote.end(ahead, { ...at, decision, alarms: alarmsOf(result), isFinal: "isFinal" in result });
      if (decision.kind === "write") at = { payload: decision.payload, version: this.#evaluator.version };
    }
    return at;
  }

  async #results({ payload, version }: Content): Promise<readonly RunnerResult[]> {
    let state: string | undefined;
    try {
      state = payload && new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(payload);
    } catch {
      const message = "the stored state is not valid UTF-8";
      return this.#parts.map(() => ({ kind: "rejected", message, isMistake: true }));
    }
    return await this.#evaluator.run(
      { state, version },
      this.#parts.map(({ remote }) => remote.step),
    );
  }
}

/** Converts the result of a transition to a decision for its register. */
export function decisionOf(result: RunnerResult): Decision<Ran> {
  if (result.kind === "rejected") return { kind: "keep", output: result };
  const output = { kind: "applied", output: result.output } as const;
  if (result.state === undefined) return { kind: "keep", output };
  return { kind: "write", payload: Buffer.from(result.state), output };
}

export function alarmsOf(result: RunnerResult): AlarmChanges | undefined {
  return result.kind === "applied" ? result.alarms : undefined;
}

function isSame(one: Content, other: Content): boolean {
  if (one.payload === undefined || other.payload === undefined) return one.payload === other.payload;
  return one.version === other.version && Buffer.compare(one.payload, other.payload) === 0;
}

import { type Change, type Current, type Decision, PendingDecision } from "@quorate/replica";
import { type Writer, commit, payloadOf } from "./commit.ts";
import type { TransitionHost } from "./hosted-machine.ts";
import type { Step } from "./job.ts";
import { type Ran, outdated, type RunnerResult, type Start } from "./transition-result.ts";
import { versionIn, withState } from "./tag.ts";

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

/** The content of a register. `payload` is undefined if the instance has no state. */
interface Content {
  readonly payload: Uint8Array | undefined;
  /** The version of the machine that wrote it. */
  readonly version: number;
}

/** The cached result for one content. With `isFinal` it applies to every content. */
interface Made extends Content {
  readonly result: RunnerResult;
  /** The state that the result stores. */
  readonly next: Uint8Array | undefined;
  readonly isFinal: boolean;
}

/**
 * A transition as a change of a register, evaluated asynchronously by a runner. A transition depends only on the state,
 * so its result is reused while the register has exactly that state, and is evaluated again for any other.
 */
export function remoteChange(evaluator: Evaluator, step: Step, host?: TransitionHost): Change<Ran> {
  const remote = new Remote(evaluator, step, host);
  return (current) => remote.decide(current);
}

class Remote implements Writer {
  readonly machine: Evaluator;
  readonly step: Step;
  readonly host: TransitionHost | undefined;
  #made: Made | undefined;
  /** The evaluation in progress. */
  #ahead: Ahead | undefined;

  constructor(evaluator: Evaluator, step: Step, host: TransitionHost | undefined) {
    this.machine = evaluator;
    this.host = host;
    this.step = step;
  }

  decide(current: Current | undefined): Decision<Ran> {
    if (current instanceof PendingDecision) return this.#after(current);
    const { version } = this.machine;
    const content = { payload: withState(current)?.payload, version: versionIn(current?.tag) };
    if (content.version > version) return { kind: "keep", output: outdated(content.version, version) };
    if (this.#made !== undefined && (this.#made.isFinal || isSame(this.#made, content))) {
      return commit(this.#made.result, this.#made.next, current, this);
    }
    if (this.#ahead?.evaluation.beginsWith(this, content) === true) return this.#ahead;
    this.#ahead = new Evaluation(this.machine, content).add(this, undefined);
    return this.#ahead;
  }

  /** Records the result; undefined if the transition did not run. Ignored if a newer evaluation has started. */
  end(ahead: Ahead, made: Made | undefined): void {
    if (this.#ahead !== ahead) return;
    this.#ahead = undefined;
    this.#made = made;
  }

  /** Evaluates this transition speculatively on the result of the previous one. */
  #after(before: PendingDecision): PendingDecision<Ran> {
    if (!(before instanceof Ahead)) return new PendingDecision(Promise.resolve());
    if (this.#ahead === undefined || this.#ahead.before !== before)
      this.#ahead = before.evaluation.follow(before, this);
    return this.#ahead;
  }
}

/** A placeholder for the state that a transition in an evaluation will produce. */
class Ahead extends PendingDecision<Ran> {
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
    if (this.#next === undefined || !this.#next.#takes(remote)) this.#next = new Evaluation(remote.machine, this.#end);
    return this.#next.add(remote, before);
  }

  #takes({ machine }: Remote): boolean {
    const { isForwarded, fingerprint } = this.#evaluator;
    // `quorate dev` replaces the code while operations are pending.
    return this.#isOpen && machine.isForwarded === isForwarded && machine.fingerprint === fingerprint;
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
      const next = payloadOf(result);
      ahead.remote.end(ahead, { ...at, result, next, isFinal: "isFinal" in result });
      if (next !== undefined) at = { payload: next, version: this.#evaluator.version };
      else if (result.kind === "applied" && result.isDeleted === true) at = { payload: undefined, version: 1 };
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

function isSame(one: Content, other: Content): boolean {
  if (one.payload === undefined || other.payload === undefined) return one.payload === other.payload;
  return one.version === other.version && Buffer.compare(one.payload, other.payload) === 0;
}

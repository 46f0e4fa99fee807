import { type Change, type Current, type Decision, PendingDecision } from "@quorate/replica";
import { type Writer, toDecision, payloadOf } from "./commit.ts";
import type { TransitionHost } from "./hosted-machine.ts";
import type { MachineFacts, Step } from "./job.ts";
import { type TransitionResult, outdatedRejection, type RunnerResult, type Start } from "./transition-result.ts";
import { parseMachineVersion, unlessStateless } from "./tag.ts";

const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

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
  readonly history?: MachineFacts["history"];
  readonly isForwarded: boolean;
}

/** The content of a register. `payload` is undefined if the instance has no state. */
interface Content {
  readonly payload: Uint8Array | undefined;
  /** The version of the machine that wrote it. */
  readonly version: number;
}

/** The cached result for one content. With `isFinal` it applies to every content. */
interface CachedResult extends Content {
  readonly result: RunnerResult;
  /** The state that the result stores. */
  readonly next: Uint8Array | undefined;
  readonly isFinal: boolean;
}

/**
 * A transition as a change of a register, evaluated asynchronously by a runner. A transition depends only on the state,
 * so its result is reused while the register has exactly that state, and is evaluated again for any other.
 */
export function remoteChange(evaluator: Evaluator, step: Step, host?: TransitionHost): Change<TransitionResult> {
  const remote = new RemoteTransition(evaluator, step, host);
  return (current) => remote.decide(current);
}

class RemoteTransition implements Writer {
  readonly machine: Evaluator;
  readonly step: Step;
  readonly host: TransitionHost | undefined;
  nonce: string | undefined = undefined;
  #cached: CachedResult | undefined;
  /** The evaluation in progress. */
  #pending: PendingState | undefined;

  constructor(evaluator: Evaluator, step: Step, host: TransitionHost | undefined) {
    this.machine = evaluator;
    this.host = host;
    this.step = step;
  }

  decide(current: Current | undefined): Decision<TransitionResult> {
    if (current instanceof PendingDecision) return this.#evaluateAfter(current);
    const { version } = this.machine;
    const content = { payload: unlessStateless(current)?.payload, version: parseMachineVersion(current?.tag) };
    if (content.version > version) return { kind: "keep", output: outdatedRejection(content.version, version) };
    if (this.#cached !== undefined && (this.#cached.isFinal || isSameContent(this.#cached, content))) {
      return toDecision(this.#cached.result, this.#cached.next, current, this);
    }
    if (this.#pending?.evaluation.beginsWith(this, content) === true) return this.#pending;
    this.#pending = new Evaluation(this.machine, content).add(this, undefined);
    return this.#pending;
  }

  /** Records the result; undefined if the transition did not run. Ignored if a newer evaluation has started. */
  end(pending: PendingState, cached: CachedResult | undefined): void {
    if (this.#pending !== pending) return;
    this.#pending = undefined;
    this.#cached = cached;
  }

  /** Evaluates this transition speculatively on the result of the previous one. */
  #evaluateAfter(before: PendingDecision): PendingDecision<TransitionResult> {
    if (!(before instanceof PendingState)) return new PendingDecision(Promise.resolve());
    if (this.#pending === undefined || this.#pending.before !== before)
      this.#pending = before.evaluation.appendAfter(before, this);
    return this.#pending;
  }
}

/** A placeholder for the state that a transition in an evaluation will produce. */
class PendingState extends PendingDecision<TransitionResult> {
  readonly evaluation: Evaluation;
  readonly remote: RemoteTransition;
  /** Cleared when the evaluation ends, so that the chain of predecessors can be garbage collected. */
  before: PendingState | undefined;

  constructor(evaluation: Evaluation, remote: RemoteTransition, before: PendingState | undefined) {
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
  #parts: PendingState[] = [];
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
    this.#end = Promise.resolve(start).then((content) => this.#evaluate(content));
    this.ready = this.#end.then(() => undefined);
  }

  beginsWith(remote: RemoteTransition, content: Content): boolean {
    return this.#parts[0]?.remote === remote && this.#start !== undefined && isSameContent(this.#start, content);
  }

  add(remote: RemoteTransition, before: PendingState | undefined): PendingState {
    const pending = new PendingState(this, remote, before);
    this.#parts.push(pending);
    return pending;
  }

  /**
   * Appends a transition after `before`: to this batch if it has not started, otherwise to a batch that continues from
   * it. A continuation that has already started is replaced, because a transition added to it would never run.
   */
  appendAfter(before: PendingState, remote: RemoteTransition): PendingState {
    if (this.#canAccept(remote)) return this.add(remote, before);
    if (this.#next === undefined || !this.#next.#canAccept(remote))
      this.#next = new Evaluation(remote.machine, this.#end);
    return this.#next.add(remote, before);
  }

  #canAccept({ machine }: RemoteTransition): boolean {
    const { isForwarded, fingerprint, version } = this.#evaluator;
    // Code with one fingerprint can compute its version when it is loaded.
    if (machine.version !== version) return false;
    // A reload replaces the code while operations are pending.
    return this.#isOpen && machine.isForwarded === isForwarded && machine.fingerprint === fingerprint;
  }

  async #evaluate(start: Content | undefined): Promise<Content | undefined> {
    this.#isOpen = false;
    this.#start = start;
    const batchResults = start === undefined ? [] : await this.#runBatch(start);
    const parts = this.#parts;
    this.#parts = [];
    let current = start;
    for (const [index, pending] of parts.entries()) {
      pending.before = undefined;
      const result = batchResults[index];
      if (result === undefined || current === undefined) {
        pending.remote.end(pending, undefined);
        current = undefined;
        continue;
      }
      const next = payloadOf(result);
      pending.remote.end(pending, {
        payload: current.payload,
        version: current.version,
        result,
        next,
        isFinal: "isFinal" in result,
      });
      if (next !== undefined) current = { payload: next, version: this.#evaluator.version };
      else if (result.kind === "applied" && result.isDeleted === true) current = { payload: undefined, version: 1 };
    }
    return current;
  }

  async #runBatch({ payload, version }: Content): Promise<readonly RunnerResult[]> {
    let state: string | undefined;
    try {
      state = payload && utf8.decode(payload);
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

function isSameContent(one: Content, other: Content): boolean {
  if (one.payload === undefined || other.payload === undefined) return one.payload === other.payload;
  return one.version === other.version && Buffer.compare(one.payload, other.payload) === 0;
}

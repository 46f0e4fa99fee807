import type { AlarmChanges } from "@quorate/machine";
import { type Change, type Current, type Decision, Unready } from "@quorate/replica";
import { type Step, authorOf, nameOf } from "./job.ts";
import { type Ran, outdated, type Ruling, type Start } from "./transition-result.ts";
import { versionIn, withAlarms } from "./tag.ts";

/** Runs transitions one after the other, the first on `state`; answers for as many as there was time for. */
export type Run = (start: Start, steps: readonly Step[]) => Promise<readonly Ruling[]>;

/** Who makes transitions, and whether for other nodes. The two are not made together: they have other limits. */
export interface Maker {
  readonly run: Run;
  /** Of the machine that runs here, as is its fingerprint. */
  readonly version: number;
  readonly fingerprint: string;
  readonly isForwarded: boolean;
}

/** What a register holds; undefined if it is absent. */
interface Content {
  readonly payload: Uint8Array | undefined;
  /** Of the machine that wrote it. */
  readonly version: number;
}

/** What was decided for a content; `isFinal`: for every other one as well. */
interface Made extends Content {
  readonly decision: Decision<Ran>;
  readonly alarms: AlarmChanges | undefined;
  readonly isFinal: boolean;
}

/**
 * A transition as a change of a register, made elsewhere. A transition depends on the state alone: so what was
 * made for a state is right whenever the register holds that state, byte for byte, and is made anew for any other.
 */
export function remoteChange(maker: Maker, step: Step): Change<Ran> {
  const remote = new Remote(maker, step);
  return (current) => remote.decide(current);
}

class Remote {
  readonly maker: Maker;
  readonly step: Step;
  #made: Made | undefined;
  /** Where it is being made at present. */
  #ahead: Ahead | undefined;

  constructor(maker: Maker, step: Step) {
    this.maker = maker;
    this.step = step;
  }

  decide(current: Current | undefined): Decision<Ran> {
    if (current instanceof Unready) return this.#after(current);
    const { version, fingerprint: code } = this.maker;
    const content = { payload: current?.payload, version: versionIn(current?.tag) };
    if (content.version > version) return { kind: "keep", output: outdated(content.version, version) };
    if (this.#made !== undefined && (this.#made.isFinal || isSame(this.#made, content))) {
      const writer = { version, code, set: nameOf(this.step), ...authorOf(this.step) };
      return withAlarms(this.#made.decision, this.#made.alarms, current, writer);
    }
    if (this.#ahead?.evaluation.beginsWith(this, content) === true) return this.#ahead;
    this.#ahead = new Evaluation(this.maker, content).add(this, undefined);
    return this.#ahead;
  }

  /** It is made, or it was not come to. What was asked for since, on another state, counts more. */
  end(ahead: Ahead, made: Made | undefined): void {
    if (this.#ahead !== ahead) return;
    this.#ahead = undefined;
    this.#made = made;
  }

  /** Asked ahead, it is made right after the one before it. */
  #after(before: Unready): Unready<Ran> {
    if (!(before instanceof Ahead)) return new Unready(Promise.resolve());
    if (this.#ahead === undefined || this.#ahead.before !== before)
      this.#ahead = before.evaluation.follow(before, this);
    return this.#ahead;
  }
}

/** Stands for the state that a transition of an evaluation will make. */
class Ahead extends Unready<Ran> {
  readonly evaluation: Evaluation;
  readonly remote: Remote;
  /** Forgotten when it is over: else each would keep all that ever were before it. */
  before: Ahead | undefined;

  constructor(evaluation: Evaluation, remote: Remote, before: Ahead | undefined) {
    super(evaluation.ready);
    this.evaluation = evaluation;
    this.remote = remote;
    this.before = before;
  }
}

/** Transitions that are made together, each on the result of the one before it. */
class Evaluation {
  /** Resolves when they are made, or none of them could be. */
  readonly ready: Promise<void>;
  readonly #maker: Maker;
  #parts: Ahead[] = [];
  #isOpen = true;
  /** What the first one runs on, as soon as that is known. */
  #start: Content | undefined;
  /** What the last one made; undefined if it was not come to. */
  readonly #end: Promise<Content | undefined>;
  #next: Evaluation | undefined;

  constructor(maker: Maker, start: Content | Promise<Content | undefined>) {
    this.#maker = maker;
    if (!(start instanceof Promise)) this.#start = start;
    // Not before everything is here that a round asks for in one go.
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
   * One more behind `before`: here while nothing is under way, else in an evaluation that goes on from this one. There may
   * have been one before, long ago: nothing is added to what was made, or it would be waited for in vain.
   */
  follow(before: Ahead, remote: Remote): Ahead {
    if (this.#takes(remote)) return this.add(remote, before);
    if (this.#next === undefined || !this.#next.#takes(remote)) this.#next = new Evaluation(remote.maker, this.#end);
    return this.#next.add(remote, before);
  }

  #takes({ maker }: Remote): boolean {
    return this.#isOpen && maker.isForwarded === this.#maker.isForwarded;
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
      if (decision.kind === "write") at = { payload: decision.payload, version: this.#maker.version };
    }
    return at;
  }

  async #results({ payload, version }: Content): Promise<readonly Ruling[]> {
    let state: string | undefined;
    try {
      state = payload && new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(payload);
    } catch {
      const message = "what is stored is no state of this machine: it is not text";
      return this.#parts.map(() => ({ kind: "rejected", message, isMistake: true }));
    }
    return await this.#maker.run(
      { state, version },
      this.#parts.map(({ remote }) => remote.step),
    );
  }
}

/** What a transition made, as what is to be done with the register. */
export function decisionOf(result: Ruling): Decision<Ran> {
  if (result.kind === "rejected") return { kind: "keep", output: result };
  const output = { kind: "applied", output: result.output } as const;
  if (result.state === undefined) return { kind: "keep", output };
  return { kind: "write", payload: Buffer.from(result.state), output };
}

export function alarmsOf(result: Ruling): AlarmChanges | undefined {
  return result.kind === "applied" ? result.alarms : undefined;
}

function isSame(one: Content, other: Content): boolean {
  if (one.payload === undefined || other.payload === undefined) return one.payload === other.payload;
  return one.version === other.version && Buffer.compare(one.payload, other.payload) === 0;
}

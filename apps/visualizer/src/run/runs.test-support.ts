import { type Preset, findPreset } from "../texts/presets.ts";
import { type Action, type WorldEvent, type Scenario, type CompiledScenario, possibleActions } from "../world/index.ts";
import { ReplayCache } from "./replay-cache.ts";
import { appendAction, newRun } from "./tree.ts";
import type { Run } from "./types.ts";
import { seededRandom } from "../search/random-walk.ts";
import { compileOrThrow } from "../world/stage.test-support.ts";

/** The scenario of a preset. */
export function scenarioFor(id: string, overrides: Partial<Scenario> = {}): Scenario {
  const preset: Preset | undefined = findPreset(id);
  if (preset === undefined) throw new Error(`there is no preset ${id}`);
  const { engine, machine, generals, acceptors } = preset;
  return { texts: { engine, machine }, generals, acceptors, ...overrides };
}

/** Compiles the scenario of a preset. */
export function compilePreset(id: string, overrides: Partial<Scenario> = {}): CompiledScenario {
  return compileOrThrow(scenarioFor(id, overrides));
}

/** A seeded random run, biased towards actions that let the proposers make progress. */
export function generateRandomRun(
  compiled: CompiledScenario,
  seed: number,
  count: number,
  from: Run = newRun(compiled.scenario),
): { run: Run } {
  const random = seededRandom(seed);
  const replayCache = new ReplayCache(compiled);
  let run = from;
  for (let left = count; left > 0; left--) {
    const possible = possibleActions(replayCache.worldAt(run, run.cursor));
    const usual = possible.filter(({ kind }) => !/crash|duplicate|give-up|lose/.test(kind));
    const among = usual.length > 0 && random(10) < 9 ? usual : possible;
    const action = among[random(among.length)];
    if (action !== undefined) run = appendAction(run, action);
  }
  return { run };
}

/** Applies actions as a user would, selecting messages by their content rather than by id. */
export class RunBuilder {
  run: Run;
  readonly #replayCache: ReplayCache;

  constructor(compiled: CompiledScenario) {
    this.#replayCache = new ReplayCache(compiled);
    this.run = newRun(compiled.scenario);
  }

  perform(action: Action): readonly WorldEvent[] {
    this.run = appendAction(this.run, action);
    // Throws if the action is not possible.
    return this.#replayCache.eventsAt(this.run, this.run.cursor);
  }

  /** Steps a client until it waits or ends. */
  runUntilBlocked(general: number): this {
    while (this.world.generals[general]?.phase === "ready") this.perform({ kind: "step", general });
    return this;
  }

  start(general: number): this {
    this.perform({ kind: "start", general });
    return this.runUntilBlocked(general);
  }

  /** Delivers the oldest message from one process to another. */
  deliver(from: string, to: string): this {
    this.perform({ kind: "deliver", message: this.findMessage(from, to) });
    const receiver = this.world.generals.findIndex(({ name }) => name === to);
    return receiver < 0 ? this : this.runUntilBlocked(receiver);
  }

  /** Delivers a proposer's oldest request to each of the acceptors, and their responses to the proposer. */
  deliverRoundTrip(general: string, acceptors: readonly string[]): this {
    for (const acceptor of acceptors) this.deliver(general, acceptor);
    for (const acceptor of acceptors) this.deliver(acceptor, general);
    return this;
  }

  findMessage(from: string, to: string): number {
    const found = this.world.network.find((message) => message.from === from && message.to === to);
    if (found === undefined) throw new Error(`nothing is in flight from ${from} to ${to}`);
    return found.id;
  }

  get world() {
    return this.#replayCache.worldAt(this.run, this.run.cursor);
  }
}

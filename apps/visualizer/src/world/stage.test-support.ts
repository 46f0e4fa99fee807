import { findPreset } from "../texts/presets.ts";
import { responseNameOf } from "./message-names.ts";
import {
  type Action,
  type WorldEvent,
  type CompiledScenario,
  type Texts,
  type World,
  apply,
  compileScenario,
  initialWorld,
  messageTitle,
  type Scenario,
} from "./index.ts";

/** Compiles the source of a preset, optionally with parts replaced. Throws if it does not compile. */
export function compileWith(texts: Partial<Texts> = {}, generals = 2, preset = "launch"): CompiledScenario {
  const found = findPreset(preset);
  if (found === undefined) throw new Error(`there is no preset ${preset}`);
  const { engine, machine, acceptors } = found;
  return compileOrThrow({ texts: { engine, machine, ...texts }, generals, acceptors });
}

export function compileOrThrow(scenario: Scenario): CompiledScenario {
  const result = compileScenario(scenario);
  if (result.kind === "problems") throw new Error(result.problems.map(({ message }) => message).join("; "));
  return result.compiled;
}

/** A simulation that a test advances action by action, with the events so far. */
export class TestRun {
  readonly compiled: CompiledScenario;
  world: World;
  events: WorldEvent[] = [];

  constructor(compiled: CompiledScenario) {
    this.compiled = compiled;
    this.world = initialWorld(compiled);
  }

  /** Applies actions. Throws if one is not possible. */
  perform(...actions: readonly Action[]): this {
    for (const action of actions) {
      const applied = apply(this.compiled, this.world, action);
      if (applied.kind === "impossible") throw new Error(applied.why);
      this.world = applied.world;
      this.events.push(...applied.events);
    }
    return this;
  }

  /** Why an action is not possible; undefined if it is. */
  rejectionReason(action: Action): string | undefined {
    const applied = apply(this.compiled, this.world, action);
    return applied.kind === "impossible" ? applied.why : undefined;
  }

  /** Steps a client until it waits or ends. */
  run(general: number): this {
    while (this.world.generals[general]?.phase === "ready") this.perform({ kind: "step", general });
    return this;
  }

  /** Starts a client and runs it until it first waits. */
  start(general: number): this {
    return this.perform({ kind: "start", general }).run(general);
  }

  /** The id of the first in-flight message with this title. */
  findMessageId(title: string): number {
    const found = this.world.network.find((message) => messageTitle(message) === title);
    if (found === undefined) throw new Error(`${title} is not in flight; there are ${this.titles.join("; ")}`);
    return found.id;
  }

  get titles(): readonly string[] {
    return this.world.network.map(messageTitle);
  }

  deliver(...titles: readonly string[]): this {
    for (const title of titles) this.perform({ kind: "deliver", message: this.findMessageId(title) });
    return this;
  }

  /** Delivers a request to the acceptors, and each response back. */
  deliverRoundTrip(about: string, general: string, ...acceptors: readonly string[]): this {
    for (const acceptor of acceptors) {
      this.deliver(`${about} · ${general} → ${acceptor}`, `${responseNameOf(about)} · ${acceptor} → ${general}`);
    }
    return this;
  }
}

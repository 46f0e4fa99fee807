import type { Verdict } from "../search/verdict.ts";
import { checkLinearizability } from "../search/verdict.ts";
import { presetOf } from "../texts/presets.ts";
import {
  type Action,
  type WorldEvent,
  type CompiledScenario,
  type World,
  apply,
  compileScenario,
  initialWorld,
  messageTitle,
} from "../world/index.ts";
import { actionsUntilOperationReturns } from "../code/next-actions.ts";
import { type Instruction, instructionLabel } from "./instructions.ts";
import type { Lesson, LessonView } from "./types.ts";

/** Follows a lesson's instructions exactly, without a UI. */
export class LessonRunner {
  readonly #compiled: CompiledScenario;
  #world: World;
  readonly #events: WorldEvent[] = [];

  constructor({ preset, generals }: Lesson) {
    const found = presetOf(preset);
    if (found === undefined) throw new Error(`there is no preset ${preset}`);
    const { engine, machine } = found;
    const compileResult = compileScenario({
      texts: { engine, machine },
      generals: generals ?? found.generals,
      acceptors: found.acceptors,
    });
    if (compileResult.kind === "problems")
      throw new Error(compileResult.problems.map(({ message }) => message).join("; "));
    this.#compiled = compileResult.compiled;
    this.#world = initialWorld(compileResult.compiled);
  }

  get verdict(): Verdict {
    return checkLinearizability(this.#compiled, this.#world);
  }

  get view(): LessonView {
    return { world: this.#world, events: this.#events, verdict: this.verdict, isFound: false };
  }

  perform(instruction: Instruction): void {
    if (instruction.kind === "general" && instruction.press === "To next message") {
      const general = this.#generalIndex(instruction.general);
      do this.#apply({ kind: "step", general }, instruction);
      while (this.#world.generals[general]?.phase === "ready");
      return;
    }
    if (instruction.kind === "general" && instruction.press === "Finish call") {
      const general = this.#generalIndex(instruction.general);
      for (const action of actionsUntilOperationReturns(this.#compiled, this.#world, general))
        this.#apply(action, instruction);
      return;
    }
    this.#apply(this.#actionOf(instruction), instruction);
  }

  #generalIndex(name: string): number {
    return this.#world.generals.findIndex((general) => general.name === name);
  }

  #actionOf(instruction: Instruction): Action {
    const { press } = instruction;
    if (instruction.kind === "general") {
      const kind = (
        { Start: "start", "Time out": "give-up", Crash: "crash-general", Restart: "restart-general" } as const
      )[press];
      if (kind !== undefined) return { kind, general: this.#generalIndex(instruction.general) };
    }
    if (instruction.kind === "message") {
      const message = this.#world.network.find((each) => messageTitle(each) === instruction.title);
      const kind = ({ Deliver: "deliver", Drop: "lose" } as const)[press];
      if (message !== undefined && kind !== undefined) return { kind, message: message.id };
    }
    if (instruction.kind === "acceptor") {
      const acceptor = this.#world.acceptors.findIndex(({ name }) => name === instruction.acceptor);
      if (press === "Crash") return { kind: "crash-acceptor", acceptor };
      if (press === "Restart with its disk") return { kind: "restart-acceptor", acceptor, disk: "kept" };
    }
    const inFlight = this.#world.network.map(messageTitle).join("\n");
    throw new Error(`nobody can do this: ${instructionLabel(instruction)} In flight:\n${inFlight}`);
  }

  #apply(action: Action, instruction: Instruction): void {
    const applied = apply(this.#compiled, this.#world, action);
    if (applied.kind === "impossible") throw new Error(`${instructionLabel(instruction)} ${applied.why}`);
    this.#world = applied.world;
    this.#events.push(...applied.events);
  }
}

import { checkLinearizability, type Verdict } from "../search/verdict.ts";
import { findPreset } from "../texts/presets.ts";
import { type Action, messageTitle } from "../world/index.ts";
import { actionsUntilOperationReturns } from "../code/next-actions.ts";
import { type Instruction, instructionLabel } from "./instructions.ts";
import type { Lesson, LessonView } from "./types.ts";
import { TestRun, compileWith } from "../world/stage.test-support.ts";

/** Follows a lesson's instructions exactly, without a UI. */
export class LessonRunner {
  readonly #run: TestRun;

  constructor({ preset, generals }: Lesson) {
    this.#run = new TestRun(compileWith({}, generals ?? findPreset(preset)?.generals, preset));
  }

  get verdict(): Verdict {
    return checkLinearizability(this.#run.compiled, this.#run.world);
  }

  get view(): LessonView {
    return { world: this.#run.world, events: this.#run.events, verdict: this.verdict, isFound: false };
  }

  perform(instruction: Instruction): void {
    if (instruction.kind === "general" && instruction.press === "To next message") {
      const general = this.#generalIndex(instruction.general);
      do this.#apply({ kind: "step", general }, instruction);
      while (this.#run.world.generals[general]?.phase === "ready");
      return;
    }
    if (instruction.kind === "general" && instruction.press === "Finish call") {
      const general = this.#generalIndex(instruction.general);
      for (const action of actionsUntilOperationReturns(this.#run.compiled, this.#run.world, general))
        this.#apply(action, instruction);
      return;
    }
    this.#apply(this.#actionOf(instruction), instruction);
  }

  #generalIndex(name: string): number {
    return this.#run.world.generals.findIndex((general) => general.name === name);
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
      const message = this.#run.world.network.find((each) => messageTitle(each) === instruction.title);
      const kind = ({ Deliver: "deliver", Drop: "lose" } as const)[press];
      if (message !== undefined && kind !== undefined) return { kind, message: message.id };
    }
    if (instruction.kind === "acceptor") {
      const acceptor = this.#run.world.acceptors.findIndex(({ name }) => name === instruction.acceptor);
      if (press === "Crash") return { kind: "crash-acceptor", acceptor };
      if (press === "Restart with its disk") return { kind: "restart-acceptor", acceptor, disk: "kept" };
    }
    const inFlight = this.#run.world.network.map(messageTitle).join("\n");
    throw new Error(`nobody can do this: ${instructionLabel(instruction)} In flight:\n${inFlight}`);
  }

  #apply(action: Action, instruction: Instruction): void {
    const why = this.#run.rejectionReason(action);
    if (why !== undefined) throw new Error(`${instructionLabel(instruction)} ${why}`);
    this.#run.perform(action);
  }
}

import type { Instruction } from "../lessons/index.ts";
import { type World, messageTitle } from "../world/index.ts";
import type { Commands } from "./commands.ts";
import type { LessonProgress } from "./lesson-progress.ts";
import type { ViolationSearch } from "./violation-search.ts";
import type { Session } from "./session.ts";
import { labels } from "./labels.ts";

/** Whether an instruction's target still exists. A message may be gone, or an acceptor may have restarted. */
export function hasTarget({ generals, acceptors, network }: World, instruction: Instruction): boolean {
  switch (instruction.kind) {
    case "message":
      return network.some((message) => messageTitle(message) === instruction.title);
    case "acceptor": {
      const found = acceptors.find(({ name }) => name === instruction.acceptor);
      return found !== undefined && found.isUp === (instruction.press === labels.crash);
    }
    case "general": {
      const phase = generals.find(({ name }) => name === instruction.general)?.phase;
      if (instruction.press === labels.restart) return phase === "crashed";
      if (instruction.press === labels.giveUp) return phase === "waiting";
      if (instruction.press === labels.toNextMessage) return phase === "ready";
      if (instruction.press === labels.start) return phase === "idle" || phase === "ended";
      return phase !== "crashed";
    }
    case "page":
      return true;
  }
}

/** The objects that the page's buttons act on. */
export interface PageControls {
  readonly commands: Commands;
  readonly lessonProgress: LessonProgress;
  readonly violationSearch: ViolationSearch;
  readonly session: Session;
}

/** Performs an instruction as its button would. Returns false if the target does not exist. */
export function performInstruction(
  { commands, lessonProgress, violationSearch, session }: PageControls,
  instruction: Instruction,
): boolean {
  const world = session.world.peek();
  if (!hasTarget(world, instruction)) return false;
  const { press } = instruction;
  switch (instruction.kind) {
    case "message": {
      const message = world.network.find((each) => messageTitle(each) === instruction.title);
      const kind = (["deliver", "lose", "duplicate"] as const).find((each) => labels[each] === press);
      if (message !== undefined && kind !== undefined) commands.applyToMessage(kind, message.id);
      return kind !== undefined;
    }
    case "acceptor": {
      const acceptor = world.acceptors.findIndex(({ name }) => name === instruction.acceptor);
      if (press === labels.crash) commands.crashAcceptor(acceptor);
      else commands.restartAcceptor(acceptor, press === labels.restartKept ? "kept" : "wiped");
      return true;
    }
    case "general":
      return pressGeneralButton(
        commands,
        world.generals.findIndex(({ name }) => name === instruction.general),
        press,
      );
    case "page":
      lessonProgress.recordPress(instruction);
      if (press === labels.findViolation && violationSearch.state.peek().kind !== "running") violationSearch.toggle();
      if (press === labels.toEnd) commands.moveCursor(Infinity);
      return true;
  }
}

function pressGeneralButton(commands: Commands, general: number, press: string): boolean {
  const names = ["start", "step", "toNextMessage", "finishCall", "giveUp", "crash", "restart"] as const;
  const command = names.find((name) => labels[name] === press);
  if (command !== undefined) commands[command](general);
  return command !== undefined;
}

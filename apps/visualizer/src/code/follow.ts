import type { Instruction } from "../lessons/index.ts";
import { type World, titleOf } from "../world/index.ts";
import type { Commands } from "./commands.ts";
import type { Course } from "./course.ts";
import type { Hunt } from "./hunt.ts";
import type { Session } from "./session.ts";
import { words } from "./words.ts";

/** Whether an instruction's target still exists. A message may be gone, or an acceptor may have restarted. */
export function isThere({ generals, acceptors, network }: World, instruction: Instruction): boolean {
  switch (instruction.kind) {
    case "message":
      return network.some((message) => titleOf(message) === instruction.title);
    case "acceptor": {
      const found = acceptors.find(({ name }) => name === instruction.acceptor);
      return found !== undefined && found.isUp === (instruction.press === words.crash);
    }
    case "general": {
      const phase = generals.find(({ name }) => name === instruction.general)?.phase;
      if (instruction.press === words.restart) return phase === "crashed";
      if (instruction.press === words.giveUp) return phase === "waiting";
      if (instruction.press === words.toNextMessage) return phase === "ready";
      if (instruction.press === words.start) return phase === "idle" || phase === "ended";
      return phase !== "crashed";
    }
    case "page":
      return true;
  }
}

/** The objects that the page's buttons act on. */
export interface Desk {
  readonly commands: Commands;
  readonly course: Course;
  readonly hunt: Hunt;
  readonly session: Session;
}

/** Performs an instruction as its button would. Returns false if the target does not exist. */
export function follow({ commands, course, hunt, session }: Desk, instruction: Instruction): boolean {
  const world = session.world.peek();
  if (!isThere(world, instruction)) return false;
  const { press } = instruction;
  switch (instruction.kind) {
    case "message": {
      const message = world.network.find((each) => titleOf(each) === instruction.title);
      const kind = (["deliver", "lose", "duplicate"] as const).find((each) => words[each] === press);
      if (message !== undefined && kind !== undefined) commands.message(kind, message.id);
      return kind !== undefined;
    }
    case "acceptor": {
      const acceptor = world.acceptors.findIndex(({ name }) => name === instruction.acceptor);
      if (press === words.crash) commands.crashAcceptor(acceptor);
      else commands.restartAcceptor(acceptor, press === words.restartKept ? "kept" : "wiped");
      return true;
    }
    case "general":
      return pressed(
        commands,
        world.generals.findIndex(({ name }) => name === instruction.general),
        press,
      );
    case "page":
      course.press(instruction);
      if (press === words.findViolation && hunt.state.peek().kind !== "running") hunt.toggle();
      if (press === words.toEnd) commands.go(Infinity);
      return true;
  }
}

function pressed(commands: Commands, general: number, press: string): boolean {
  const buttons: Readonly<Record<string, () => void>> = {
    [words.start]: () => commands.start(general),
    [words.step]: () => commands.step(general),
    [words.toNextMessage]: () => commands.toNextMessage(general),
    [words.finishCall]: () => commands.finishCall(general),
    [words.giveUp]: () => commands.giveUp(general),
    [words.crash]: () => commands.crash(general),
    [words.restart]: () => commands.restart(general),
  };
  buttons[press]?.();
  return press in buttons;
}

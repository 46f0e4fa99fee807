import { type KeyCommand, commandOf, isHandledByTarget } from "../ui/keys.ts";
import type { Page } from "./page.ts";

/** Handles a keyboard shortcut on the code page, unless a text input has the focus. */
export function onKey(page: Page, event: KeyboardEvent): void {
  const command = commandOf(event);
  if (command === undefined || event.defaultPrevented || isHandledByTarget(event.target, event.key)) return;
  event.preventDefault();
  executeCommand(page, command);
}

function executeCommand(page: Page, command: KeyCommand): void {
  const { session, commands, player } = page;
  const general = session.selected.peek();
  const message = session.message.peek()?.id;
  switch (command) {
    case "selectFirst":
      return page.selectClient(0);
    case "selectSecond":
      return page.selectClient(1);
    case "selectThird":
      return page.selectClient(2);
    case "start":
    case "step":
    case "stepOver":
    case "toNextMessage":
    case "finishCall":
    case "giveUp":
    case "crash":
    case "restart":
      return commands[command](general);
    case "runGeneral":
      return commands.run(general);
    case "nextMessage":
      return commands.selectMessage(1);
    case "previousMessage":
      return commands.selectMessage(-1);
    case "deliver":
    case "lose":
    case "duplicate":
      return message === undefined ? undefined : commands.applyToMessage(command, message);
    case "moveUp":
      return message === undefined ? undefined : commands.moveMessageBy(message, -1);
    case "moveDown":
      return message === undefined ? undefined : commands.moveMessageBy(message, 1);
    case "back":
      return commands.moveCursor(-1);
    case "forward":
      return commands.moveCursor(1);
    case "toStart":
      return commands.moveCursor(-Infinity);
    case "toEnd":
      return commands.moveCursor(Infinity);
    case "autoRun":
      return player.toggle({ kind: "all" });
    case "findViolation":
      return page.violationSearch.toggle();
    case "help":
      return page.showHelp();
  }
}

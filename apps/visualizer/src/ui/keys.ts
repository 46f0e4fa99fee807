/**
 * Every shortcut of the code page, for both the key handler and the help dialog that `?` opens. `keys` are in the
 * format of `keyOf`, and `label` names them in the dialog.
 */
export const keyTable = [
  { command: "selectFirst", keys: ["1"], label: "1", description: "Select the first general" },
  { command: "selectSecond", keys: ["2"], label: "2", description: "Select the second general" },
  { command: "selectThird", keys: ["3"], label: "3", description: "Select the third general" },
  { command: "start", keys: ["s"], label: "S", description: "Start the selected general" },
  { command: "step", keys: ["ArrowRight", "."], label: "→ or .", description: "Step the selected general" },
  { command: "stepOver", keys: ["Shift+ArrowRight"], label: "Shift + →", description: "Step over a call" },
  { command: "toNextMessage", keys: ["n"], label: "N", description: "Run to the next message" },
  { command: "finishCall", keys: ["e"], label: "E", description: "Finish the operation of the selected general" },
  { command: "runGeneral", keys: ["r"], label: "R", description: "Run or stop the selected general" },
  { command: "giveUp", keys: ["g"], label: "G", description: "Time out the pending request" },
  { command: "crash", keys: ["c"], label: "C", description: "Crash the selected general" },
  { command: "restart", keys: ["Shift+R"], label: "Shift + R", description: "Restart the selected general" },
  { command: "nextMessage", keys: ["j"], label: "J", description: "Select the next message" },
  { command: "previousMessage", keys: ["k"], label: "K", description: "Select the previous message" },
  { command: "deliver", keys: ["d"], label: "D", description: "Deliver the selected message" },
  { command: "lose", keys: ["l"], label: "L", description: "Drop the selected message" },
  { command: "duplicate", keys: ["u"], label: "U", description: "Duplicate the selected message" },
  { command: "moveUp", keys: ["Alt+ArrowUp"], label: "Alt + ↑", description: "Move the selected message up" },
  { command: "moveDown", keys: ["Alt+ArrowDown"], label: "Alt + ↓", description: "Move the selected message down" },
  { command: "back", keys: ["ArrowLeft", ","], label: "← or ,", description: "Step back" },
  { command: "forward", keys: ["f"], label: "F", description: "Step forward" },
  { command: "toStart", keys: ["Home"], label: "Home", description: "Go to the start of the run" },
  { command: "toEnd", keys: ["End"], label: "End", description: "Go to the end of the branch" },
  { command: "autoRun", keys: [" "], label: "Space", description: "Start or stop auto-run" },
  { command: "findViolation", keys: ["v"], label: "V", description: "Find a violation" },
  { command: "help", keys: ["?"], label: "?", description: "Show this help" },
] as const;

/** A keyboard command of the code page. */
export type KeyCommand = (typeof keyTable)[number]["command"];

/** The fields of a keyboard event that identify the key. */
export type KeyPress = Pick<KeyboardEvent, "key" | "shiftKey" | "altKey" | "ctrlKey" | "metaKey">;

/** Formats a key for the table. `Shift+` appears only before named keys and capitals; `Alt+` before any key. */
export function keyOf({ key, shiftKey, altKey }: KeyPress): string {
  const isCapital = key.length === 1 && key !== key.toLowerCase();
  const shift = shiftKey && (key.length > 1 || isCapital) ? "Shift+" : "";
  return `${altKey ? "Alt+" : ""}${shift}${shift === "" && key.length === 1 ? key.toLowerCase() : key}`;
}

/** The command bound to a key; undefined for unbound keys and browser shortcuts. */
export function commandOf(press: KeyPress): KeyCommand | undefined {
  if (press.ctrlKey || press.metaKey) return undefined;
  const key = keyOf(press);
  return keyTable.find(({ keys }) => keys.some((each) => each === key))?.command;
}

/** Whether the focused element handles the key itself, so that no shortcut may fire. */
export function isHandledByTarget(target: EventTarget | null, key: string): boolean {
  if (!(target instanceof Element)) return false;
  if (target.closest("input:not([type=range]):not([type=checkbox]), textarea, select, [contenteditable=true], dialog"))
    return true;
  if (key === " " || key === "Enter")
    return target.closest("button, a, summary, [role=button], [role=option]") !== null;
  const moves = key.startsWith("Arrow") || key === "Home" || key === "End";
  return moves && target.closest("[role=slider], [role=tablist], [role=radiogroup], input") !== null;
}

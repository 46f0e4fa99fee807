import type { labels } from "./labels.ts";

/** A keyboard command of the code page. */
export type KeyCommand = keyof typeof labels.keys;

/** A keyboard shortcut, used by both the key handler and the help dialog that `?` opens. */
export interface KeyBinding {
  readonly command: KeyCommand;
  /** The bound keys, in the format of `keyOf`. */
  readonly keys: readonly string[];
  /** The key label in the help dialog. */
  readonly label: string;
}

/** Every shortcut of the code page. */
export const keyTable: readonly KeyBinding[] = [
  { command: "selectFirst", keys: ["1"], label: "1" },
  { command: "selectSecond", keys: ["2"], label: "2" },
  { command: "selectThird", keys: ["3"], label: "3" },
  { command: "start", keys: ["s"], label: "S" },
  { command: "step", keys: ["ArrowRight", "."], label: "→ or ." },
  { command: "stepOver", keys: ["Shift+ArrowRight"], label: "Shift + →" },
  { command: "toNextMessage", keys: ["n"], label: "N" },
  { command: "finishCall", keys: ["e"], label: "E" },
  { command: "runGeneral", keys: ["r"], label: "R" },
  { command: "giveUp", keys: ["g"], label: "G" },
  { command: "crash", keys: ["c"], label: "C" },
  { command: "restart", keys: ["Shift+R"], label: "Shift + R" },
  { command: "nextMessage", keys: ["j"], label: "J" },
  { command: "previousMessage", keys: ["k"], label: "K" },
  { command: "deliver", keys: ["d"], label: "D" },
  { command: "lose", keys: ["l"], label: "L" },
  { command: "duplicate", keys: ["u"], label: "U" },
  { command: "moveUp", keys: ["Alt+ArrowUp"], label: "Alt + ↑" },
  { command: "moveDown", keys: ["Alt+ArrowDown"], label: "Alt + ↓" },
  { command: "back", keys: ["ArrowLeft", ","], label: "← or ," },
  { command: "forward", keys: ["f"], label: "F" },
  { command: "toStart", keys: ["Home"], label: "Home" },
  { command: "toEnd", keys: ["End"], label: "End" },
  { command: "autoRun", keys: [" "], label: "Space" },
  { command: "findViolation", keys: ["v"], label: "V" },
  { command: "help", keys: ["?"], label: "?" },
];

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
  return keyTable.find(({ keys }) => keys.includes(key))?.command;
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

import type { words } from "./words.ts";

/** A keyboard command of the code page. */
export type KeyCommand = keyof typeof words.keys;

/** A keyboard shortcut, used by both the key handler and the help dialog that `?` opens. */
export interface KeyBinding {
  readonly command: KeyCommand;
  /** The bound keys, in the format of `keyOf`. */
  readonly keys: readonly string[];
  /** The key label in the help dialog. */
  readonly shown: string;
}

/** Every shortcut of the code page. */
export const keyTable: readonly KeyBinding[] = [
  { command: "selectFirst", keys: ["1"], shown: "1" },
  { command: "selectSecond", keys: ["2"], shown: "2" },
  { command: "selectThird", keys: ["3"], shown: "3" },
  { command: "start", keys: ["s"], shown: "S" },
  { command: "step", keys: ["ArrowRight", "."], shown: "→ or ." },
  { command: "stepOver", keys: ["Shift+ArrowRight"], shown: "Shift + →" },
  { command: "toNextMessage", keys: ["n"], shown: "N" },
  { command: "finishCall", keys: ["e"], shown: "E" },
  { command: "runGeneral", keys: ["r"], shown: "R" },
  { command: "giveUp", keys: ["g"], shown: "G" },
  { command: "crash", keys: ["c"], shown: "C" },
  { command: "restart", keys: ["Shift+R"], shown: "Shift + R" },
  { command: "nextMessage", keys: ["j"], shown: "J" },
  { command: "previousMessage", keys: ["k"], shown: "K" },
  { command: "deliver", keys: ["d"], shown: "D" },
  { command: "lose", keys: ["l"], shown: "L" },
  { command: "duplicate", keys: ["u"], shown: "U" },
  { command: "moveUp", keys: ["Alt+ArrowUp"], shown: "Alt + ↑" },
  { command: "moveDown", keys: ["Alt+ArrowDown"], shown: "Alt + ↓" },
  { command: "back", keys: ["ArrowLeft", ","], shown: "← or ," },
  { command: "forward", keys: ["f"], shown: "F" },
  { command: "toStart", keys: ["Home"], shown: "Home" },
  { command: "toEnd", keys: ["End"], shown: "End" },
  { command: "autoRun", keys: [" "], shown: "Space" },
  { command: "findViolation", keys: ["v"], shown: "V" },
  { command: "help", keys: ["?"], shown: "?" },
];

/** The fields of a keyboard event that identify the key. */
export interface KeyPress {
  readonly key: string;
  readonly shiftKey: boolean;
  readonly altKey: boolean;
  readonly ctrlKey: boolean;
  readonly metaKey: boolean;
}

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
export function isTaken(target: EventTarget | null, key: string): boolean {
  if (!(target instanceof Element)) return false;
  if (target.closest("input:not([type=range]):not([type=checkbox]), textarea, select, [contenteditable=true], dialog"))
    return true;
  if (key === " " || key === "Enter")
    return target.closest("button, a, summary, [role=button], [role=option]") !== null;
  const moves = key.startsWith("Arrow") || key === "Home" || key === "End";
  return moves && target.closest("[role=slider], [role=tablist], [role=radiogroup], input") !== null;
}

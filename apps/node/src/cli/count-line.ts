import { type Shell, replaceLine } from "./shell.ts";

/** The interval between progress updates on a terminal, and between progress lines on any other output. */
const terminalIntervalMs = 100;
const plainIntervalMs = 10_000;

/** Reports progress on standard error. */
export interface CountLine {
  show(count: number, total: number | undefined): void;
  /** Erases the progress line from a terminal. */
  finish(): void;
}

export function createCountLine(
  { stderr, now }: Pick<Shell, "stderr" | "now">,
  what: string,
  unit = "registers",
): CountLine {
  const isTerminal = stderr.isTTY === true;
  let printedAt = now();
  let isShown = false;
  return {
    show(count, total) {
      if (now() - printedAt < (isTerminal ? terminalIntervalMs : plainIntervalMs)) return;
      printedAt = now();
      isShown = true;
      const words = `${what}: ${count}${total === undefined ? "" : ` of about ${Math.max(count, total)}`} ${unit}`;
      if (isTerminal) replaceLine(stderr, words);
      else stderr.write(`${words}\n`);
    },
    finish() {
      if (isTerminal && isShown) replaceLine(stderr, "");
    },
  };
}

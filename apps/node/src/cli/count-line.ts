import type { Shell } from "./shell.ts";

/** The interval between updates on a terminal, and between lines elsewhere. */
const everyMs = 100;
const plainEveryMs = 10_000;

/** Reports progress on standard error. */
export interface CountLine {
  show(count: number, total: number | undefined): void;
  /** Erases the progress line from a terminal. */
  finish(): void;
}

export function countLine({ stderr, now }: Pick<Shell, "stderr" | "now">, what: string, unit = "registers"): CountLine {
  const isTerminal = stderr.isTTY === true;
  let saidAt = now();
  let isThere = false;
  return {
    show(count, total) {
      if (now() - saidAt < (isTerminal ? everyMs : plainEveryMs)) return;
      saidAt = now();
      isThere = true;
      const words = `${what}: ${count}${total === undefined ? "" : ` of about ${Math.max(count, total)}`} ${unit}`;
      stderr.write(isTerminal ? `\r\u001b[K${words}` : `${words}\n`);
    },
    finish() {
      if (isTerminal && isThere) stderr.write("\r\u001b[K");
    },
  };
}

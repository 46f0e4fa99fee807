import type { Shell } from "../../shell.ts";

/** How often it says how far it is: on a terminal, and where each is a line of its own. */
const everyMs = 100;
const plainEveryMs = 10_000;

/** Says on standard error how far something is. */
export interface CountLine {
  show(count: number, total: number | undefined): void;
  /** Leaves nothing on a terminal. */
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

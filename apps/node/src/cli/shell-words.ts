import { shellQuote } from "@quorate/primitives";

/** Formats the last arguments of a suggested command, so that none is taken for a flag. */
export function formatOperands(...words: readonly string[]): string {
  return [...(words.some((word) => word.startsWith("-")) ? ["--"] : []), ...words].map(shellQuote).join(" ");
}

import { escapeControls } from "./output.ts";

/** Quotes a word for a POSIX shell. The result has no control characters, so it is safe to print. */
export function shellQuote(word: string): string {
  if (/^[\w./:@-]+$/.test(word)) return word;
  if (escapeControls(word) !== word) return `$'${escapeControls(word.replaceAll(/['\\]/g, String.raw`\$&`))}'`;
  return `'${word.replaceAll("'", String.raw`'\''`)}'`;
}

/** Formats the last arguments of a suggested command, so that none is taken for a flag. */
export function formatOperands(...words: readonly string[]): string {
  return [...(words.some((word) => word.startsWith("-")) ? ["--"] : []), ...words].map(shellQuote).join(" ");
}

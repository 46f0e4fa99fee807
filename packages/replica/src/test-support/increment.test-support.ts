import type { Change, Command, Commands } from "../api/change.ts";
import { decodeText, encodeText } from "../encoding/text.ts";

/** Increments a decimal counter and outputs its new value. */
export const increment: Change<string> = (current) => {
  const next = String(Number(current === undefined ? 0 : decodeText(current.payload)) + 1);
  return { kind: "write", payload: encodeText(next), output: next };
};

/** The command for {@link increment}, and a decoder that turns any bytes into that change. */
export const incrementCommand: Command<string> = { encode: () => encodeText("+"), decode: decodeText };
export const incrementCommands: Commands = () => (current) => {
  const decision = increment(current);
  return { ...decision, output: encodeText(decision.output) };
};

import { unreachable } from "@quorate/synod";
import type { Action } from "../world/index.ts";

/** Encodes an action as a letter for its kind followed by numbers. Equal strings mean equal actions. */
export function encodeAction(action: Action): string {
  switch (action.kind) {
    case "start":
      return `s${action.general}`;
    case "step":
      return `n${action.general}`;
    case "give-up":
      return `g${action.general}`;
    case "deliver":
      return `d${action.message}`;
    case "lose":
      return `l${action.message}`;
    case "duplicate":
      return `u${action.message}`;
    case "move":
      return `m${action.message}<${action.before ?? ""}`;
    case "crash-general":
      return `c${action.general}`;
    case "restart-general":
      return `r${action.general}`;
    case "crash-acceptor":
      return `C${action.acceptor}`;
    case "restart-acceptor":
      return `${action.disk === "kept" ? "R" : "W"}${action.acceptor}`;
    default:
      return unreachable(action);
  }
}

/** Decodes an action; undefined if the text is invalid. Does not check that the process or message exists. */
export function decodeAction(text: string): Action | undefined {
  const moved = /^m(\d{1,9})<(\d{0,9})$/.exec(text);
  if (moved !== null) {
    const before = moved[2] === "" ? undefined : Number(moved[2]);
    return { kind: "move", message: Number(moved[1]), before };
  }
  if (!/^[a-zA-Z]\d{1,9}$/.test(text)) return undefined;
  const number = Number(text.slice(1));
  return decoders[text[0] as string]?.(number);
}

const decoders: Readonly<Record<string, ((number: number) => Action) | undefined>> = {
  s: (general) => ({ kind: "start", general }),
  n: (general) => ({ kind: "step", general }),
  g: (general) => ({ kind: "give-up", general }),
  d: (message) => ({ kind: "deliver", message }),
  l: (message) => ({ kind: "lose", message }),
  u: (message) => ({ kind: "duplicate", message }),
  c: (general) => ({ kind: "crash-general", general }),
  r: (general) => ({ kind: "restart-general", general }),
  C: (acceptor) => ({ kind: "crash-acceptor", acceptor }),
  R: (acceptor) => ({ kind: "restart-acceptor", acceptor, disk: "kept" }),
  W: (acceptor) => ({ kind: "restart-acceptor", acceptor, disk: "wiped" }),
};

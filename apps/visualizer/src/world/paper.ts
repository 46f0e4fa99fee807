import { type Value, describeValue } from "../language/index.ts";

/** The CASPaxos paper's names for a proposer's two requests, by engine handler. */
const questions: Readonly<Record<string, string>> = { promise: "prepare", accept: "accept" };
/** The names of the corresponding responses. */
const answers: Readonly<Record<string, string>> = { prepare: "promise", accept: "accepted" };

/** The request name for an engine handler. Handlers that are not in the paper keep their own name. */
export function questionOf(handler: string): string {
  return questions[handler] ?? handler;
}

/** The response name for a request: `promise 100` for `prepare 100`. */
export function answerTo(about: string): string {
  const [question = "", ...rest] = about.split(" ");
  const answer = answers[question];
  return answer === undefined ? `answer to ${about}` : [answer, ...rest].join(" ");
}

/** The verb for acceptors that agreed: `promised`, `accepted`, `answered install`. */
export function agreed(handler: string): string {
  const question = questionOf(handler);
  if (question === "prepare") return "promised";
  return question === "accept" ? "accepted" : `answered ${question}`;
}

/** Formats an acceptor's slot. The value comes first, because long text is truncated at the end. */
export function slotInWords(slot: Value, lengthMax: number): string {
  const { promised, accepted, value } = Object(slot) as Readonly<Record<string, Value>>;
  if (typeof promised !== "number") return describeValue(slot, lengthMax);
  if (typeof accepted !== "number" || accepted === 0) return `promised ${promised}, nothing accepted`;
  return `${describeValue(value, lengthMax)} accepted at ${accepted}, promised ${promised}`;
}

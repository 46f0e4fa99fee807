import { type Value, describeValue } from "../language/index.ts";

/** The CASPaxos paper's names for a proposer's two requests, by engine handler. */
const requestNames: Readonly<Record<string, string>> = { promise: "prepare", accept: "accept" };
/** The names of the corresponding responses. */
const responseNames: Readonly<Record<string, string>> = { prepare: "promise", accept: "accepted" };

/** The request name for an engine handler. Handlers that are not in the paper keep their own name. */
export function requestNameOf(handler: string): string {
  return requestNames[handler] ?? handler;
}

/** The response name for a request: `promise 100` for `prepare 100`. */
export function responseNameOf(about: string): string {
  const [request = "", ...rest] = about.split(" ");
  const response = responseNames[request];
  return response === undefined ? `answer to ${about}` : [response, ...rest].join(" ");
}

/** The verb for acceptors that agreed: `promised`, `accepted`, `answered install`. */
export function agreementVerb(handler: string): string {
  const request = requestNameOf(handler);
  if (request === "prepare") return "promised";
  return request === "accept" ? "accepted" : `answered ${request}`;
}

/** Formats an acceptor's slot. The value comes first, because long text is truncated at the end. */
export function describeSlot(slot: Value, lengthMax: number): string {
  const { promised, accepted, value } = Object(slot) as Readonly<Record<string, Value>>;
  if (typeof promised !== "number") return describeValue(slot, lengthMax);
  if (typeof accepted !== "number" || accepted === 0) return `promised ${promised}, nothing accepted`;
  return `${describeValue(value, lengthMax)} accepted at ${accepted}, promised ${promised}`;
}

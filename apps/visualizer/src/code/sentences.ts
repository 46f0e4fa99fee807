import { type Value, describeValue, fieldsOf } from "../language/index.ts";
import type { Message } from "../world/index.ts";
import { isRejection } from "./describe.ts";
import { labels } from "./labels.ts";

/**
 * The text beside a message's title: a sentence with the value near its start for CASPaxos messages, or the raw fields
 * for other messages.
 */
export function describeMessage(message: Message): string {
  const fields = fieldsOf(message.body);
  const description = message.kind === "request" ? describeRequest(message, fields) : describeResponse(message, fields);
  return description ?? listFields(message, fields);
}

type Fields = Readonly<Record<string, Value>>;

function describeRequest({ handler, ballot }: Message, { value, next }: Fields): string | undefined {
  if (handler !== "accept" || ballot === undefined) return undefined;
  return labels.said.accept(describeValue(value), typeof next === "number" ? next : undefined);
}

function describeResponse(
  message: Message,
  { promised, accepted, value, refused, members }: Fields,
): string | undefined {
  const { from, handler, ballot } = message;
  if (isRejection(message)) {
    const epoch = fieldsOf(members)["epoch"];
    if (refused === 0 && typeof epoch === "number") return labels.said.otherEpoch(from, epoch);
    return labels.said.refusal(from, Number(refused));
  }
  if (ballot === undefined) return undefined;
  if (handler === "accept") {
    return labels.said.accepted(from, ballot, typeof promised === "number" && promised > ballot ? promised : undefined);
  }
  if (handler !== "promise" || typeof accepted !== "number") return undefined;
  return labels.said.promise(from, ballot, accepted === 0 ? undefined : describeValue(value), accepted);
}

function listFields({ kind, body }: Message, fields: Fields): string {
  if (Object.keys(fields).length === 0) return describeValue(body);
  return Object.entries(fields)
    .filter(([name, value]) => value !== undefined && !(kind === "request" && (name === "ballot" || name === "key")))
    .map(([name, value]) => `${name} ${describeValue(value)}`)
    .join(", ");
}

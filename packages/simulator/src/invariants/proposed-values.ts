import type { ConditionalAcceptBody, Message } from "@quorate/replica";
import { type Ballot, sameBallot, zeroBallot } from "@quorate/synod";
import type { Write } from "../world/disk.ts";

/** A value that was proposed or accepted for a key. */
export interface ProposedValue {
  readonly key: string;
  readonly ballot: Ballot;
  readonly value: Uint8Array;
}

const none: readonly never[] = [];

/** Returns the accept that a conditional accept carries, and any other body unchanged. */
export function withoutConditions<Body extends Message["body"]>(
  body: Body,
): Exclude<Body, ConditionalAcceptBody> | ConditionalAcceptBody["accept"] {
  return body.kind === "acceptIf" ? body.accept : (body as Exclude<Body, ConditionalAcceptBody>);
}

/** Returns the values that a message asks a store to accept, for one key or for all keys of a transaction. */
export function proposedValuesOf(body: Message["body"]): readonly ProposedValue[] {
  if (body.kind === "acceptIf") return proposedValuesOf(body.accept);
  if (body.kind === "accept") return [body];
  if (body.kind !== "acceptAll") return none;
  const { keys, ballots, values } = body;
  return keys.map((key, at) => ({ key, ballot: ballots[at] as Ballot, value: values[at] as Uint8Array }));
}

/** Returns the ballots that a message asks a store to promise or accept. */
export function requestedBallotsOf(body: Message["body"]): readonly Pick<ProposedValue, "key" | "ballot">[] {
  if (body.kind === "prepare") return [body];
  return body.kind === "prepareAll" ? body.keys.map((key) => ({ key, ballot: body.ballot })) : proposedValuesOf(body);
}

/** Returns the value of a write, unless the register had already accepted it. */
export function newValueOf([key, before, after]: Write): ProposedValue | undefined {
  if (after?.value === undefined || sameBallot(after.accepted, before?.accepted ?? zeroBallot)) return undefined;
  return { key, ballot: after.accepted, value: after.value };
}

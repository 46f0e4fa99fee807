import { type Ballot, type ProposerId, zeroBallot } from "@quorate/synod";
import type { Applied, Change } from "../api/change.ts";
import { type Envelope, decodeEnvelope, emptyEnvelope, encodeEnvelope } from "../encoding/envelope.ts";
import type { OperationError } from "../api/error.ts";
import type { ResponseBody } from "../api/frame.ts";
import type { ReplicaLimits } from "../api/replica.ts";
import { type ScriptedMember, type Sent, startScriptedMember } from "../test-support/scripted.test-support.ts";
import { decodeText, encodeText } from "../encoding/text.ts";

/** Returns a ballot of a competing proposer. */
export const rivalBallot = (counter: number): Ballot => ({ epoch: 3, counter, proposer: "rival" as ProposerId });

export const promisedReply = (envelope?: Envelope, floor: Ballot = zeroBallot): ResponseBody => ({
  kind: "promised",
  accepted: envelope?.ballot ?? zeroBallot,
  value: envelope && encodeEnvelope(envelope),
  floor,
});

export const acceptedReply = (nextPromised = true): ResponseBody => ({ kind: "accepted", nextPromised });

export const conflictReply = (counter: number): ResponseBody => ({ kind: "conflict", highest: rivalBallot(counter) });

/** Returns an envelope with a text that a competing proposer wrote. */
export const rivalEnvelope = (text: string, counter: number): Envelope => ({
  ...emptyEnvelope,
  ballot: rivalBallot(counter),
  version: 1,
  payload: encodeText(text),
});

export const append =
  (letter: string): Change<string> =>
  (current) => {
    const text = (current === undefined ? "" : decodeText(current.payload)) + letter;
    return { kind: "write", payload: encodeText(text), output: text };
  };

export type Result = Applied<string> | OperationError | "pending";

/** A change in progress. `result()` returns "pending" until it settles. */
export interface PendingAppend {
  result(): Result;
}

export interface Proposal {
  readonly ballot: Ballot;
  readonly next: Ballot;
  readonly text: string;
  readonly envelope: Envelope;
}

/** Decodes the proposal of an accept request, and throws for any other request. */
export function proposalOf(sent: Sent | undefined): Proposal {
  if (sent?.request.body.kind !== "accept") throw new Error("no accept was sent");
  const { ballot, next = zeroBallot, value } = sent.request.body;
  const envelope = decodeEnvelope(value);
  const { payload } = envelope;
  return { ballot, next, envelope, text: payload === undefined ? "" : decodeText(payload) };
}

/** A member whose proposer the test drives on the key "k". */
export interface ScriptedProposer extends ScriptedMember {
  /** Starts the change that appends a letter. */
  readonly startAppend: (letter: string, timeoutMs?: number) => PendingAppend;
  /** Writes a letter in a full round that only b accepts, and resolves with the proposal. */
  readonly write: (letter: string) => Promise<Proposal>;
  /** Takes the prepares of the next round and responds to all of them. */
  readonly promise: (body: ResponseBody) => Promise<void>;
}

export async function startScriptedProposer(limits: Partial<ReplicaLimits> = {}): Promise<ScriptedProposer> {
  const node = await startScriptedMember({ pendingOperationsMax: 300, ...limits });
  const startAppend: ScriptedProposer["startAppend"] = (letter, timeoutMs = 10_000) => {
    let result: Result = "pending";
    node.replica.change("k", append(letter), node.clock.now() + timeoutMs).then(
      (applied) => (result = applied),
      (error: unknown) => (result = error as OperationError),
    );
    return { result: () => result };
  };
  const promise: ScriptedProposer["promise"] = async (body) => {
    const sent = await node.take("prepare");
    if (sent.length === 0) throw new Error("no prepare was sent");
    for (const each of sent) node.respond(each, body);
  };
  const write: ScriptedProposer["write"] = async (letter) => {
    const change = startAppend(letter);
    await promise(promisedReply());
    const [toB] = await node.take("accept");
    node.respond(toB, acceptedReply());
    await node.clock.settle();
    const result = change.result();
    if (result === "pending" || result instanceof Error)
      throw new Error(`${letter} was not written: ${String(result)}`);
    return proposalOf(toB);
  };
  return { ...node, startAppend, promise, write };
}

import type { Member } from "@quorate/membership";
import { type Ballot, type ProposerId, zeroBallot } from "@quorate/synod";
import type { Applied, Change, Command, Commands } from "../api/change.ts";
import { type Envelope, emptyEnvelope, encodeEnvelope } from "../encoding/envelope.ts";
import type { OperationError } from "../api/error.ts";
import type { ResponseBody, ForwardBody, ForwardReply } from "../api/frame.ts";
import { append, promisedReply } from "../proposer/proposer.test-support.ts";
import type { ReplicaLimits } from "../api/replica.ts";
import { type ScriptedMember, type Sent, startScriptedMember } from "../test-support/scripted.test-support.ts";
import { decodeText, encodeText } from "../encoding/text.ts";

/** Returns the process id of a scripted peer. */
export const processOf = ({ node }: Member): ProposerId => `process-of-${node}` as ProposerId;

/** Appends a letter. If the text ends with a full stop, it changes nothing and outputs "closed". */
const appendUnlessClosed =
  (letter: string): Change<string> =>
  (current) =>
    current !== undefined && decodeText(current.payload).endsWith(".")
      ? { kind: "keep", output: "closed" }
      : append(letter)(current);

/** Returns the forwardable command for {@link appendUnlessClosed}. */
const appendCommand = (letter: string): Command<string> => ({
  encode: () => encodeText(letter),
  decode: decodeText,
});

/** Decodes append commands into changes. Returns undefined for an empty command. */
const commands: Commands = (bytes) => {
  if (bytes.length === 0) return undefined;
  const change = appendUnlessClosed(decodeText(bytes));
  return (current) => {
    const decision = change(current);
    return { ...decision, output: encodeText(decision.output) };
  };
};

/** A change in progress. `result()` returns "pending" until it settles. */
export interface PendingChange {
  result(): Applied<string> | OperationError | "pending";
}

export interface Forwarding extends ScriptedMember {
  /** Returns how many commands this node has decoded. */
  readonly decodedCount: () => number;
  /** Returns a ballot of member b's process. */
  readonly ballotOfB: (counter: number) => Ballot;
  /** Starts a forwardable change that appends a letter. The key defaults to "k". */
  readonly startAppend: (letter: string, timeoutMs?: number, key?: string) => PendingChange;
  /** Returns the batch that this node forwarded since the last call. */
  readonly takeForward: () => Promise<Sent>;
  /** Sends b's reply to a forwarded batch. */
  readonly reply: (sent: Sent | undefined, reply: ForwardReply) => Promise<void>;
  /** Sends a prepare from b to the local store. */
  readonly prepare: (key: string, counter: number) => Promise<void>;
  /** Forwards operations on the key "k" from b to this node. */
  readonly forward: (body?: Partial<ForwardBody>) => Promise<void>;
  /** Responds to a request as its recipient, b or c. */
  readonly respondTo: (sent: Sent | undefined, body: ResponseBody) => void;
  /** Responds to the pending prepares with promises from b and c. */
  readonly promise: (envelope?: Envelope, floor?: Ballot) => Promise<void>;
}

/**
 * Starts a member that knows b as a nearby peer. Its store has accepted b's round on "k", and promised b the next one
 * at counter 20.
 */
export async function startForwardingNode(limits: Partial<ReplicaLimits> = {}): Promise<Forwarding> {
  let decodedCount = 0;
  const node = await startScriptedMember(limits, undefined, (bytes) => {
    decodedCount++;
    return commands(bytes);
  });
  const { b, c, last, clock, replica } = node;
  const from = { node: b.node, store: b.store, process: processOf(b) };
  const ballotOfB = (counter: number): Ballot => ({ epoch: 3, counter, proposer: processOf(b) });
  const read = replica.read("elsewhere", clock.now() + 10_000);
  const [asked] = await node.take("read");
  node.respond(asked, { kind: "observed", accepted: zeroBallot, value: undefined }, { from });
  await read;
  const value = encodeEnvelope({ ...emptyEnvelope, ballot: ballotOfB(19), version: 1, payload: encodeText("") });
  node.request(b, last, { kind: "accept", key: "k", ballot: ballotOfB(19), value, next: ballotOfB(20) }, { from });
  await clock.settle();
  const respondTo = (sent: Sent | undefined, body: ResponseBody): void => {
    const member = sent?.to === b.address ? b : c;
    node.respond(sent, body, { from: { node: member.node, store: member.store, process: processOf(member) } });
  };
  return {
    ...node,
    decodedCount: () => decodedCount,
    ballotOfB,
    respondTo,
    startAppend: (letter, timeoutMs = 10_000, key = "k") => {
      let result: ReturnType<PendingChange["result"]> = "pending";
      replica.change(key, appendUnlessClosed(letter), clock.now() + timeoutMs, appendCommand(letter)).then(
        (applied) => (result = applied),
        (error: unknown) => (result = error as OperationError),
      );
      return { result: () => result };
    },
    takeForward: async () => {
      const [sent] = await node.take("forward");
      if (sent === undefined) throw new Error("nothing was forwarded");
      return sent;
    },
    reply: async (sent, body) => {
      node.respond(sent, body, { from });
      await clock.settle();
    },
    prepare: async (key, counter) => {
      node.request(b, last, { kind: "prepare", key, ballot: ballotOfB(counter) }, { from });
      await clock.settle();
    },
    forward: async (body = {}) => {
      const operations = [{ number: 7, command: encodeText("x") }];
      node.request(b, last, { kind: "forward", key: "k", birth: ballotOfB(1), operations, ...body }, { from });
      await clock.settle();
    },
    promise: async (envelope, floor) => {
      for (const each of await node.take("prepare")) respondTo(each, promisedReply(envelope, floor));
      await clock.settle();
    },
  };
}

/** Builds the reply that reports an attempt with these outputs. */
export function attemptedReply(ballot: Ballot, ...outputs: readonly string[]): ForwardReply {
  return {
    kind: "attempted",
    ballot,
    answers: outputs.map((output) => ({
      output: { kind: "output", output: encodeText(output) },
      revision: "r",
      version: 1,
    })),
  };
}

export function chosenReply(ballot: Ballot, alone = false): ForwardReply {
  return { kind: "chosen", ballot, alone };
}

/** Filters the responses down to the replies to forwarded operations. */
export function forwardRepliesOf(answers: readonly ResponseBody[]): readonly ForwardReply[] {
  return answers.filter(
    (body): body is ForwardReply => body.kind === "attempted" || body.kind === "chosen" || body.kind === "declined",
  );
}

/** Returns the body of a forward request, and throws for any other request. */
export function forwardBodyOf(sent: Sent | undefined): ForwardBody {
  if (sent?.request.body.kind !== "forward") throw new Error("nothing was forwarded");
  return sent.request.body;
}

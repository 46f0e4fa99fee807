import { votersOf } from "@quorate/membership";
import { type Change, type Commands, PendingDecision } from "@quorate/replica";
import type { StoreId } from "@quorate/synod";
import type { BaseContext } from "./context.ts";

/**
 * The first byte of a command, which a node forwards to have another node make a change. Do not reuse 4 to 7,
 * which had other meanings. A node declines an unknown kind, and the sender then makes the change itself.
 */
export const commandKind = {
  put: 1,
  delete: 2,
  compareAndSet: 3,
  /** An operation on the wait queue of a lock. */
  lockQueue: 8,
  /** A transition that runs only after the due alarms of its instance. */
  transitionAfterAlarms: 9,
  /** A put or compare-and-set with a TTL. */
  withTtl: 10,
  /** Deletes an instance but keeps its undelivered messages, which kind 2 would drop. */
  deleteState: 11,
  /** Updates the limiter of an effect type. */
  limiter: 12,
  /** A compare-and-set that keeps the key's TTL or lease, which kind 3 would remove. */
  keepingExpiry: 13,
} as const;

/**
 * The handler of each command kind. It converts the content of a received command into a change, or returns undefined
 * to decline it.
 */
export type CommandHandlers = Readonly<Record<number, (content: Uint8Array) => Change<Uint8Array> | undefined>>;

/** Returns the handler for the commands that other nodes forward. It declines unknown kinds. */
export function dispatchCommands(handlers: CommandHandlers): Commands {
  return (command) => handlers[command[0] ?? 0]?.(command.subarray(1));
}

/** The same change with its output encoded for the node that sent the command. */
export function withEncodedOutput<Output>(
  change: Change<Output>,
  encode: (output: Output) => Uint8Array = encodeJson,
): Change<Uint8Array> {
  return (current) => {
    const decision = change(current);
    if (decision instanceof PendingDecision) return decision as PendingDecision<never>;
    return { ...decision, output: encode(decision.output) };
  };
}

export function encodeCommand(kind: number, ...parts: readonly Uint8Array[]): Uint8Array {
  return Buffer.concat([Uint8Array.of(kind), ...parts]);
}

/** Encodes a command or peer request whose first byte is followed by JSON. */
export function encodeTagged(kind: number, content: unknown): Uint8Array {
  return encodeCommand(kind, encodeJson(content));
}

export function encodeJson(content: unknown): Uint8Array {
  return Buffer.from(JSON.stringify(content));
}

const decoder = new TextDecoder();

export function decodeJson<Content>(bytes: Uint8Array): Content {
  return JSON.parse(decoder.decode(bytes)) as Content;
}

/** The first byte of each request on the peer channel. A change of a protocol's format needs another value. */
export const peerProtocol = {
  transaction: 1,
  survey: 0x80,
  announcement: 0x88,
  handover: 0x90,
  inquiry: 0x91,
  usersChanged: 0x98,
  remainingTimes: 0xb0,
  adoptCountdowns: 0xb1,
} as const;

export type PeerProtocol = (typeof peerProtocol)[keyof typeof peerProtocol];

/**
 * Sends a request to the other voters. Resolves with the responses that arrive in time. A voter that declines the request,
 * as it does if the network duplicates or reorders it, is asked again up to `retries` times.
 */
export async function askOtherVoters(
  node: BaseContext,
  request: Uint8Array,
  timeoutMs: number,
  retries = 0,
): Promise<Uint8Array[]> {
  const { relay } = node.replica();
  const { configuration, store: self } = node.replica().status();
  const others = configuration === undefined ? [] : votersOf(configuration).filter(({ store }) => store !== self);
  const deadline = node.clock.now() + timeoutMs;
  const ask = async (store: StoreId, retriesLeft: number): Promise<Uint8Array | undefined> => {
    const response = await relay.ask(store, request, deadline);
    return response ?? (retriesLeft > 0 && node.clock.now() < deadline ? ask(store, retriesLeft - 1) : undefined);
  };
  const responses = await Promise.all(others.map(({ store }) => ask(store, retries)));
  return responses.filter((response) => response !== undefined);
}

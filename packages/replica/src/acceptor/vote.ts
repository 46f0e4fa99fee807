import { type Configuration, follows } from "@quorate/membership";
import {
  type AcceptorStep,
  type Ballot,
  type Register,
  accept,
  collect,
  dropPromise,
  installChosen,
  prepare,
  sameBallot,
  unreachable,
  zeroBallot,
} from "@quorate/synod";
import { encodeConfiguration } from "../content/configuration-codec.ts";
import type { AnswerBody, ControlBody, FencedBody, Refusal } from "../api/frame.ts";
import { isTombstone } from "../content/envelope.ts";
import { fillIn } from "./copies.ts";
import { configurationKey, isReserved } from "../content/keys.ts";
import { type Reporters, absurdity, unfitLink } from "./reporters.ts";
import type { Transaction } from "./transaction.ts";

/** A reply, or a function that produces one asynchronously and is called once the batch is durable. */
export type Vote = AnswerBody | ((answer: (body: AnswerBody) => void) => void);

/** The requests that read or write registers. */
export type RegisterBody = Extract<
  FencedBody,
  { readonly kind: "prepare" | "accept" | "read" | "confirm" | "collect" | "install" | "fill" }
>;

/**
 * Applies the acceptor's rules to a register request and returns the reply. The request must have passed the {@link
 * Fence} in the configuration `adopted`.
 */
export function vote(
  transaction: Transaction,
  reporters: Reporters,
  adopted: Configuration,
  body: RegisterBody,
): AnswerBody {
  const { epoch } = adopted;
  switch (body.kind) {
    case "prepare":
      return (
        objection(reporters, epoch, [body.ballot]) ??
        apply(transaction, body.key, prepare(transaction.slot(body.key), body.ballot))
      );
    case "accept":
      return (
        objection(reporters, epoch, body.next === undefined ? [body.ballot] : [body.ballot, body.next]) ??
        apply(transaction, body.key, accept(transaction.slot(body.key), body))
      );
    case "read":
    case "confirm":
      return look(transaction.get(body.key), body);
    case "collect":
      return objection(reporters, epoch, [body.ballot]) ?? collectIn(transaction, adopted, body);
    case "fill":
      return fillIn(transaction, reporters, adopted, body.copies);
    case "install":
      return install(transaction, reporters, adopted, body.link);
    default:
      return unreachable(body);
  }
}

/** The read-only register requests. */
export type Look = Extract<RegisterBody, { readonly kind: "read" | "confirm" }>;

export function isLook(body: FencedBody | ControlBody): body is Look {
  return body.kind === "read" || body.kind === "confirm";
}

/** Serves a read-only register request. */
export function look(register: Register | undefined, body: Look): AnswerBody {
  const accepted = register?.accepted ?? zeroBallot;
  if (body.kind === "confirm" && sameBallot(accepted, body.ballot)) return { kind: "confirmed" };
  return { kind: "observed", accepted, value: register?.value };
}

/** Returns the keys whose registers must be loaded for a request. */
export function keysOf(body: FencedBody | ControlBody): readonly string[] {
  if (body.kind === "fill") return body.copies.keys;
  return "key" in body ? [body.key] : [];
}

/** Estimates the memory that a queued request occupies. */
export function bytesOf(body: FencedBody | ControlBody): number {
  if (body.kind === "accept") return body.value.length;
  return body.kind === "fill" ? body.copies.values.reduce((sum, value) => sum + value.length, 0) : 0;
}

/**
 * Handles an `install` of the current configuration or its successor (R10). The ballot may be from an earlier epoch,
 * because a configuration is chosen in the epoch before its own.
 */
function install(
  transaction: Transaction,
  reporters: Reporters,
  adopted: Configuration,
  link: Extract<FencedBody, { readonly kind: "install" }>["link"],
): AnswerBody {
  const { configuration, ballot } = link;
  // This store has adopted a later configuration, which is already in the register (R3), so the coordinator need not
  // wait.
  if (configuration.epoch < adopted.epoch) return { kind: "installed" };
  if (configuration.id !== adopted.id && !follows(adopted, configuration)) {
    return unfitLink(reporters, configuration.epoch, adopted);
  }
  const refusal = absurdity(reporters, ballot);
  if (refusal !== undefined) return refusal;
  installLink(transaction, link);
  return { kind: "installed" };
}

/** Writes a chosen configuration as the accepted value of the configuration register (R3, R10). */
export function installLink(
  transaction: Transaction,
  link: Extract<FencedBody, { readonly kind: "install" }>["link"],
): void {
  const value = encodeConfiguration(link.configuration);
  const step = installChosen(transaction.slot(configurationKey), { ballot: link.ballot, value });
  if (step.changed) transaction.put(configurationKey, step.register);
}

/**
 * Removes a tombstone (R14, step b), after the checks that synod cannot make: the configuration must be stable, and the
 * value must be a tombstone.
 */
function collectIn(
  transaction: Transaction,
  adopted: Configuration,
  { key, ballot }: Extract<RegisterBody, { readonly kind: "collect" }>,
): AnswerBody {
  // While joint, a store of one set may lack a tombstone that all members of the other set accepted.
  if (adopted.kind === "joint") {
    const detail = `garbage collection is paused during the membership change of epoch ${adopted.epoch}`;
    return { kind: "refused", why: "wrong-epoch", detail };
  }
  const slot = transaction.slot(key);
  const { value } = slot.register ?? {};
  if (isReserved(key) || (value !== undefined && !isTombstone(value))) return { kind: "kept" };
  const step = collect(slot, ballot);
  if (step.removed) transaction.remove(key, step.floor);
  return step.reply;
}

/** Removes the registers that still hold only the given promise (R14). */
export function dropIn(transaction: Transaction, promises: ReadonlyMap<string, Ballot>): void {
  for (const [key, promised] of promises) {
    const slot = transaction.slot(key);
    if (slot.register === undefined || !sameBallot(slot.register.promised, promised)) continue;
    const step = dropPromise(slot);
    if (step.removed) transaction.remove(key, step.floor);
  }
}

function apply<Reply extends AnswerBody>(transaction: Transaction, key: string, step: AcceptorStep<Reply>): Reply {
  if (step.changed) transaction.put(key, step.register);
  return step.reply;
}

/** Rejects a ballot that is not from the current epoch (R1) or has an implausible counter (R20). */
function objection(reporters: Reporters, epoch: number, asked: readonly Ballot[]): Refusal | undefined {
  for (const ballot of asked) {
    if (ballot.epoch !== epoch) {
      const detail = `the ballot's epoch ${ballot.epoch} does not match the message's epoch ${epoch}`;
      return { kind: "refused", why: "wrong-epoch", detail };
    }
    const refusal = absurdity(reporters, ballot);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}

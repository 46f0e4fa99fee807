import type { SessionHeader } from "@quorate/protos/contract";
import type { Endpoint } from "../connection/endpoint.ts";
import type { Answer } from "../connection/method.ts";
import { QuorateError, withMessage } from "../error.ts";
import { type Judgement, type Kind, judge } from "../failure.ts";
import { parseMembers } from "../input/url.ts";
import { connectMs, pauseMsMax, pauseMsMin, readAttemptMs, silenceMs, trustMs, writeReserveMs } from "../limits.ts";
import type { Platform, Timer } from "../platform.ts";
import { status } from "../status.ts";
import { pause, within } from "../wait.ts";
import type { Directory } from "./discovery.ts";
import type { Pool } from "./pool.ts";

/** An operation that is retried across endpoints. */
export interface Operation<Response> {
  readonly kind: Kind;
  /** It is retried like a read, but must not reach a node of another cluster. */
  readonly isIdempotentWrite?: boolean;
  /** The overall timeout of the operation. */
  readonly timeoutMs: number;
  /** The time allowed for finding an endpoint to send it to. */
  readonly startMs: number;
  readonly call: (endpoint: Endpoint, limitMs: number) => Promise<Answer<Response>>;
  readonly header: (response: Response) => SessionHeader | null;
}

/** The state that all operations of a client share. */
export interface Network {
  readonly pool: Pool;
  readonly directory: Directory;
}

/** The first attempt of an operation, made on the fast path before {@link runWithFailover}. */
export interface Begun<Response> {
  readonly startedAt: number;
  /** The endpoint and result of that attempt. `answer` is undefined if nothing was sent. */
  readonly endpoint: Endpoint;
  readonly answer: Answer<Response> | undefined;
}

/** The result of one attempt. `done` is a success and `over` a final error. Every other kind leads to a retry. */
type Attempt<Response> =
  | { readonly kind: "done"; readonly response: Response }
  | { readonly kind: "over"; readonly error: QuorateError }
  | { readonly kind: "refused"; readonly judgement: Judgement }
  | { readonly kind: "unreachable" }
  | { readonly kind: "silent" }
  /** The operation's deadline ended the connection attempt before the connect timeout did. */
  | { readonly kind: "cut-off" }
  /** The request was sent, and timed out. */
  | { readonly kind: "late" };

/**
 * Runs an operation until it succeeds, fails permanently or times out. It is retried only when it is certain that
 * nothing was applied (R16): nothing was sent, the node said so, or it is a read. `stop` cancels it immediately, with
 * the error that `interruption` creates for its outcome.
 */
export async function perform<Response>(
  network: Network,
  operation: Operation<Response>,
  stop: AbortSignal,
  interruption: (outcome: "not-applied" | "unknown") => QuorateError,
  begun?: Begun<Response>,
): Promise<Response> {
  const { platform } = network.pool;
  const startedAt = begun?.startedAt ?? platform.now();
  const endBy = startedAt + operation.timeoutMs;
  const startBy = startedAt + operation.startMs - reserveMs(operation);
  let refusal: Judgement | undefined;
  let attempts = 0;
  let timeouts = 0;
  let onlyUnreachable = true;
  let mistakes = "";
  let first = begun?.answer === undefined ? undefined : { endpoint: begun.endpoint, answer: begun.answer };
  for (let round = 0; ; round++) {
    const tried = new Set<Endpoint>();
    for (
      let endpoint = first?.endpoint ?? network.pool.next(tried);
      endpoint !== undefined;
      endpoint = network.pool.next(tried)
    ) {
      if (first === undefined) {
        if (stop.aborted) throw interruption("not-applied");
        if (platform.now() >= startBy)
          throw outOfTime(refusal, attempts, onlyUnreachable, platform.now() - startedAt, mistakes);
      }
      tried.add(endpoint);
      attempts++;
      const attemptedAt = first === undefined ? platform.now() : startedAt;
      const last =
        first === undefined
          ? await attempt(network, operation, endpoint, {
              startBy,
              endBy,
              doublings: Math.max(round, timeouts),
              stop,
              interruption,
            })
          : settle(network, operation, endpoint, first.answer, interruption);
      first = undefined;
      if (last.kind === "done") {
        // Stay on this endpoint, so that only one operation pays for the failover.
        if (attempts > 1) network.pool.prefer(endpoint);
        return last.response;
      }
      if (last.kind === "over") throw last.error;
      if (hasTimedOut(last, platform.now() - attemptedAt)) timeouts++;
      refusal = mostTelling(refusal, last);
      // A connection attempt that the deadline cut short does not contradict the failed attempts before it.
      onlyUnreachable &&= last.kind === "unreachable" || (last.kind === "cut-off" && attempts > 1);
      if (last.kind === "refused" && last.judgement.pause) await rest(platform, round, startBy, stop);
    }
    // Diagnose in the background, so that the diagnosis cannot delay the error.
    if (round === 0 && onlyUnreachable)
      void network.pool.transport.diagnose(network.pool.urls()).then((found) => (mistakes = found));
    await rest(platform, round, startBy, stop);
  }
}

/**
 * Whether an attempt ran out of time, in the client or on the node, whose deadline is earlier. The next attempt then gets
 * longer: on a slow cluster, equally short attempts would all fail, and compete with each other for the same keys.
 */
function hasTimedOut({ kind }: Attempt<unknown>, tookMs: number): boolean {
  return kind === "late" || (kind === "refused" && tookMs >= readAttemptMs / 2);
}

/** An error from a node is more informative than a later timeout or broken connection. */
function mostTelling(before: Judgement | undefined, last: Attempt<unknown>): Judgement | undefined {
  const judgement = last.kind === "refused" ? last.judgement : undefined;
  return before?.fromServer === true && judgement?.fromServer !== true ? before : judgement;
}

/**
 * The time before the deadline in which no write is sent. A write sent that late rarely succeeds, and would turn a
 * not-applied outcome into an unknown one.
 */
export function reserveMs({ kind, startMs }: { readonly kind: Kind; readonly startMs: number }): number {
  return kind === "read" ? 0 : Math.min(writeReserveMs, startMs / 5);
}

interface Progress {
  /** The latest time at which a request may be sent. */
  readonly startBy: number;
  readonly endBy: number;
  /** How often the timeout of a read attempt has doubled. */
  readonly doublings: number;
  readonly stop: AbortSignal;
  readonly interruption: (outcome: "not-applied" | "unknown") => QuorateError;
}

async function attempt<Response>(
  network: Network,
  operation: Operation<Response>,
  endpoint: Endpoint,
  progress: Progress,
): Promise<Attempt<Response>> {
  const { startBy, stop, interruption } = progress;
  const limitMs = Math.min(connectMs, startBy - endpoint.platform.now());
  const connection = await endpoint.connected(limitMs, stop);
  if (connection !== "ready") {
    if (connection === "stopped") return { kind: "over", error: interruption("not-applied") };
    endpoint.failed();
    if (connection === "failed") return { kind: "unreachable" };
    // Compare the limit instead of reading the clock, because a timer can fire slightly before now() reaches the
    // deadline.
    return { kind: limitMs < connectMs ? "cut-off" : "silent" };
  }
  if (operation.kind === "write" || (operation.isIdempotentWrite === true && !endpoint.familiar)) {
    const doubt = await prove(network, endpoint, progress);
    if (doubt !== undefined) return doubt;
  }
  if (stop.aborted) return { kind: "over", error: interruption("not-applied") };
  return send(network, operation, endpoint, progress);
}

/**
 * Checks that the node is alive and belongs to this cluster before a write is sent, because a write to a hung node
 * cannot be retried and has an unknown outcome. Returns undefined if the write may be sent.
 */
async function prove(network: Network, endpoint: Endpoint, progress: Progress): Promise<Attempt<never> | undefined> {
  if (endpoint.familiar && endpoint.platform.now() - endpoint.heardAt < trustMs) return undefined;
  const { startBy, stop, interruption } = progress;
  const waited = await within(
    endpoint.platform,
    network.directory.prove(endpoint),
    startBy - endpoint.platform.now(),
    stop,
  );
  if (waited.kind === "stopped") return { kind: "over", error: interruption("not-applied") };
  if (waited.kind === "late") return { kind: "silent" };
  const proof = waited.value;
  switch (proof.kind) {
    case "alive":
      return undefined;
    case "foreign":
      return { kind: "over", error: proof.error };
    case "silent":
      endpoint.failed();
      return { kind: "silent" };
  }
}

async function send<Response>(
  network: Network,
  operation: Operation<Response>,
  endpoint: Endpoint,
  { endBy, doublings, interruption }: Progress,
): Promise<Attempt<Response>> {
  const { kind } = operation;
  const left = endBy - endpoint.platform.now();
  const limitMs = kind === "read" ? Math.min(left, readAttemptMs * 2 ** doublings) : left;
  const silence = kind === "write" ? watchSilence(endpoint) : undefined;
  const answer = await operation.call(endpoint, limitMs);
  endpoint.platform.clear(silence);
  return settle(network, operation, endpoint, answer, interruption);
}

/** Classifies the result of a call and updates the endpoint's health. */
function settle<Response>(
  network: Network,
  { kind, timeoutMs, header }: Operation<Response>,
  endpoint: Endpoint,
  answer: Answer<Response>,
  interruption: Progress["interruption"],
): Attempt<Response> {
  switch (answer.kind) {
    case "answered": {
      const error = network.directory.heard(endpoint, header(answer.response), kind);
      if (error !== undefined) return { kind: "over", error };
      network.pool.worked(endpoint);
      return { kind: "done", response: answer.response };
    }
    case "unsent":
      endpoint.failed();
      return { kind: "unreachable" };
    case "refused": {
      const judgement = judge(answer.error, kind, endpoint.url);
      takeNote(network.pool, endpoint, judgement);
      return judgement.again ? { kind: "refused", judgement } : { kind: "over", error: judgement.error };
    }
    case "late":
      endpoint.failed();
      return kind === "read" ? { kind: "late" } : { kind: "over", error: lateError(timeoutMs, endpoint) };
    case "stopped":
      return { kind: "over", error: interruption(kind === "read" || !answer.sent ? "not-applied" : "unknown") };
  }
}

/** Steers new operations away from an endpoint that sends nothing while a write is pending. */
function watchSilence(endpoint: Endpoint): Timer {
  const sentAt = endpoint.platform.now();
  return endpoint.platform.setTimeout(() => {
    if (endpoint.heardAt < sentAt) endpoint.failed();
  }, silenceMs);
}

/** Updates endpoint selection after an error from a node. */
export function takeNote(pool: Pool, endpoint: Endpoint, judgement: Judgement): void {
  if (judgement.fromServer) endpoint.heardAt = endpoint.platform.now();
  if (judgement.endpoint === "failed") endpoint.failed();
  if (judgement.endpoint === "dropped") endpoint.dropped();
  const { members } = judgement.error.metadata;
  if (judgement.endpoint === "dropped" && members !== undefined) pool.hint(parseMembers(members));
}

/** Exponential backoff with jitter, so that clients that failed together do not retry together. */
export async function rest(platform: Platform, round: number, startBy: number, stop: AbortSignal): Promise<void> {
  const most = Math.min(pauseMsMax, pauseMsMin * 2 ** Math.min(round, 10));
  const chosen = most / 2 + (platform.random() * most) / 2;
  await pause(platform, Math.min(chosen, startBy - platform.now()), stop);
}

function lateError(timeoutMs: number, endpoint: Endpoint): QuorateError {
  const advice = "the outcome is unknown: read the current state before retrying";
  return new QuorateError(`${endpoint.url} did not respond within ${timeoutMs} ms; ${advice}`, {
    reason: "DEADLINE",
    outcome: "unknown",
    retryable: false,
    code: status.DEADLINE_EXCEEDED,
    metadata: { endpoint: endpoint.url },
  });
}

/**
 * The error for a timeout with nothing applied: the last error from a node if there is one, otherwise UNREACHABLE or
 * DEADLINE.
 */
function outOfTime(
  refusal: Judgement | undefined,
  attempts: number,
  onlyUnreachable: boolean,
  elapsedMs: number,
  mistakes: string,
): QuorateError {
  const effort = `${attempts} attempts in ${Math.round(elapsedMs)} ms`;
  if (refusal !== undefined) {
    const { error } = refusal;
    return withMessage(error, `${error.message}; gave up after ${effort}`);
  }
  const unreachable = onlyUnreachable && attempts > 0;
  const why = unreachable ? "no endpoint accepts connections" : "no endpoint responded before the timeout";
  return new QuorateError(`${why} (${effort}); nothing was applied${unreachable ? mistakes : ""}`, {
    reason: unreachable ? "UNREACHABLE" : "DEADLINE",
    outcome: "not-applied",
    retryable: true,
    code: unreachable ? status.UNAVAILABLE : status.DEADLINE_EXCEEDED,
  });
}

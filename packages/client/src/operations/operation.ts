import { backoffMs, unknownOutcomeAdvice, withJitter } from "@quorate/primitives";
import type { SessionHeader } from "@quorate/protos/contract";
import type { Endpoint } from "../connection/endpoint.ts";
import type { CallResult } from "../connection/method.ts";
import { type QuorateError, withMessage, createError } from "../error.ts";
import {
  type FailureClassification,
  type OperationKind,
  classifyFailure,
  classifyMismatch,
  isMachineMissing,
} from "../classify-failure.ts";
import { parseMembers } from "../input/url.ts";
import { connectMs, backoffMsMax, backoffMsMin, readAttemptMs, silenceMs, writeReserveMs } from "../limits.ts";
import type { Platform, Timer } from "../platform.ts";
import { sleep, waitWithTimeout } from "../wait.ts";
import type { Discovery } from "./discovery.ts";
import { type RetryTurn, retryAfterMsOf } from "./overload-retries.ts";
import type { EndpointPool } from "./pool.ts";

/** An operation that is retried across endpoints. */
export interface RetriedOperation<Response> {
  readonly kind: OperationKind;
  /** Marks a write that is retried like a read, but must never be sent to a node of another cluster. */
  readonly isIdempotentWrite?: boolean;
  /** The overall timeout of the operation. */
  readonly timeoutMs: number;
  /** The time allowed for finding an endpoint that accepts the operation. */
  readonly startMs: number;
  /** The timeout of a read's first attempt. Default: {@link readAttemptMs}. For a write, it ends the operation. */
  readonly attemptMs?: number | undefined;
  /** Makes one attempt, which may exceed `limitMs` up to `limitMsMax` while its connection is transferring data. */
  readonly call: (endpoint: Endpoint, limitMs: number, limitMsMax: number) => Promise<CallResult<Response>>;
  readonly header: (response: Response) => SessionHeader | null;
}

/** Creates the error for a cancelled operation, given its outcome. */
export type Interruption = (outcome: "not-applied" | "unknown") => QuorateError;

/** The state that all operations of a client share. */
export interface Network {
  readonly pool: EndpointPool;
  readonly directory: Discovery;
}

/** The first attempt of an operation, made on the fast path before {@link runWithFailover}. */
export interface FirstAttempt<Response> {
  readonly startedAt: number;
  /** The endpoint and result of that attempt. `answer` is undefined if nothing was sent. */
  readonly endpoint: Endpoint;
  readonly answer: CallResult<Response> | undefined;
}

/** The result of one attempt. `done` is a success and `over` a final error. Every other kind leads to a retry. */
type AttemptOutcome<Response> =
  | { readonly kind: "done"; readonly response: Response }
  | { readonly kind: "over"; readonly error: QuorateError }
  | { readonly kind: "refused"; readonly classification: FailureClassification }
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
export async function runWithFailover<Response>(
  network: Network,
  operation: RetriedOperation<Response>,
  stop: AbortSignal,
  interruption: Interruption,
  firstAttempt?: FirstAttempt<Response>,
): Promise<Response> {
  const pacing: Pacing = {};
  try {
    return await retry(network, operation, { stop, interruption, pacing }, firstAttempt);
  } finally {
    pacing.turn?.end();
  }
}

async function retry<Response>(
  network: Network,
  operation: RetriedOperation<Response>,
  { stop, interruption, pacing }: Pick<AttemptContext, "stop" | "interruption"> & { readonly pacing: Pacing },
  firstAttempt: FirstAttempt<Response> | undefined,
): Promise<Response> {
  const { platform } = network.pool;
  const startedAt = firstAttempt?.startedAt ?? platform.now();
  const deadline = startedAt + operation.timeoutMs;
  const startBy = startedAt + operation.startMs - deadlineMarginMs(operation);
  let rejection: FailureClassification | undefined;
  let attempts = 0;
  let timeouts = 0;
  let onlyUnreachable = true;
  let diagnosis = "";
  let first =
    firstAttempt?.answer === undefined ? undefined : { endpoint: firstAttempt.endpoint, answer: firstAttempt.answer };
  for (let round = 0; ; round++) {
    const tried = new Set<Endpoint>();
    const failures: AttemptOutcome<Response>[] = [];
    for (
      let endpoint = first?.endpoint ?? network.pool.nextUntriedEndpoint(tried);
      endpoint !== undefined;
      endpoint = network.pool.nextUntriedEndpoint(tried)
    ) {
      if (first === undefined) {
        if (stop.aborted) throw interruption("not-applied");
        if (platform.now() >= startBy)
          throw retriesExhaustedError(rejection, attempts, onlyUnreachable, platform.now() - startedAt, diagnosis);
      }
      tried.add(endpoint);
      attempts++;
      const attemptedAt = first === undefined ? platform.now() : startedAt;
      const context = { startBy, deadline, doublings: Math.max(round, timeouts), stop, interruption };
      const last =
        first === undefined
          ? await tryEndpoint(network, operation, endpoint, context)
          : classifyResult(network, operation, endpoint, first.answer, interruption);
      first = undefined;
      if (last.kind === "done") {
        // Prefer this endpoint from now on, so that later operations are not delayed by the same failover.
        if (attempts > 1) network.pool.prefer(endpoint);
        return last.response;
      }
      if (last.kind === "over") throw last.error;
      if (hasTimedOut(last, platform.now() - attemptedAt)) timeouts++;
      rejection = pickBestError(rejection, last, deadline - attemptedAt);
      // A connection attempt that was interrupted by the deadline does not show that any endpoint is reachable.
      onlyUnreachable &&= last.kind === "unreachable" || (last.kind === "cut-off" && attempts > 1);
      failures.push(last);
      if (last.kind !== "refused") continue;
      if (last.classification.pause) await pause(network.pool, pacing, last.classification.error, round, context);
      if (isMachineMissing(last.classification.error) && network.pool.nextUntriedEndpoint(tried) === undefined)
        await waitWithTimeout(platform, network.directory.refreshMembers(endpoint), startBy - platform.now(), stop);
    }
    throwIfMachineUnknown(failures);
    throwIfClusterReplaced(failures);
    // Diagnose in the background, so that the diagnosis cannot delay the error.
    if (round === 0 && onlyUnreachable)
      void network.pool.transport.diagnose(network.pool.urls()).then((found) => (diagnosis = found));
    await sleepWithBackoff(platform, round, startBy, stop);
  }
}

interface Pacing {
  turn?: RetryTurn | undefined;
}

/** Waits before a node is tried again after contention or overload. Throws the error if the operation must give up. */
async function pause(
  { platform, overloadRetries }: EndpointPool,
  pacing: Pacing,
  error: QuorateError,
  round: number,
  { startBy, stop }: AttemptContext,
): Promise<void> {
  const delayMs = retryAfterMsOf(error);
  if (delayMs === undefined) return await sleepWithBackoff(platform, round, startBy, stop);
  // A renewal must not wait for the retries of other operations.
  if (error.metadata["lane"] === "control")
    return await sleep(platform, Math.min(delayMs, startBy - platform.now()), stop);
  pacing.turn ??= overloadRetries.begin(Math.max((platform.now() + startBy) / 2, startBy - writeReserveMs));
  if ((await pacing.turn?.wait(delayMs, stop)) === true) return;
  // A caller that repeats a call which fails without any I/O would keep the event loop from running.
  await sleep(platform, 1, stop);
  throw error;
}

/**
 * Ends the search for a state machine once every endpoint was tried. It waits for a node that is busy or is being
 * updated, but not for one that is unavailable, so that a misspelled name fails promptly.
 */
function throwIfMachineUnknown(failures: readonly AttemptOutcome<unknown>[]): void {
  const rejections = rejectionsAmong(failures);
  if (rejections.some(({ pause, error }) => pause || error.reason === "MACHINE_OUTDATED")) return;
  const missing = rejections.find(({ error }) => isMachineMissing(error));
  if (missing !== undefined) throw missing.error;
}

/**
 * Ends the search for the client's cluster if every endpoint that accepts connections belongs to another one, as after
 * a restore. A slow or silent endpoint may still be of this cluster.
 */
function throwIfClusterReplaced(failures: readonly AttemptOutcome<unknown>[]): void {
  const foreign = rejectionsAmong(failures).filter(({ endpoint }) => endpoint === "foreign");
  const reachable = failures.filter(({ kind }) => kind !== "unreachable");
  if (foreign[0] !== undefined && foreign.length === reachable.length) throw foreign[0].error;
}

function rejectionsAmong(failures: readonly AttemptOutcome<unknown>[]): readonly FailureClassification[] {
  return failures.flatMap((failure) => (failure.kind === "refused" ? [failure.classification] : []));
}

/**
 * Whether an attempt timed out, in the client or on the node, whose deadline is earlier. The next attempt then gets a
 * longer timeout: on a slow cluster, equally short attempts would all fail and contend for the same keys.
 */
function hasTimedOut({ kind }: AttemptOutcome<unknown>, tookMs: number): boolean {
  return kind === "late" || (kind === "refused" && tookMs >= readAttemptMs / 2);
}

/** Selects the error to report. An error from a node takes precedence over a later timeout or broken connection. */
function pickBestError(
  before: FailureClassification | undefined,
  last: AttemptOutcome<unknown>,
  availableMs: number,
): FailureClassification | undefined {
  const classification = last.kind === "refused" ? last.classification : undefined;
  // An attempt that had little time can end before it meets the contention, and does not show that the quorum is lost.
  if (before?.error.metadata["cause"] === "contention" && availableMs < readAttemptMs) return before;
  // The error of a node that has the state machine says more than that of a node that lacks it.
  if (before?.fromServer === true && classification !== undefined && isMachineMissing(classification.error))
    return before;
  if (before?.fromServer === true && classification?.endpoint === "foreign") return before;
  return before?.fromServer === true && classification?.fromServer !== true ? before : classification;
}

/**
 * The time before the deadline in which no write is sent. A write sent that late rarely succeeds, and would turn a
 * not-applied outcome into an unknown one.
 */
export function deadlineMarginMs({ kind, startMs }: Pick<RetriedOperation<unknown>, "kind" | "startMs">): number {
  return kind === "read" ? 0 : Math.min(writeReserveMs, startMs / 5);
}

interface AttemptContext {
  /** The latest time at which a request may be sent. */
  readonly startBy: number;
  readonly deadline: number;
  /** How often the timeout of a read attempt has doubled. */
  readonly doublings: number;
  readonly stop: AbortSignal;
  readonly interruption: Interruption;
}

async function tryEndpoint<Response>(
  network: Network,
  operation: RetriedOperation<Response>,
  endpoint: Endpoint,
  context: AttemptContext,
): Promise<AttemptOutcome<Response>> {
  const { startBy, stop, interruption } = context;
  const limitMs = Math.min(connectMs, startBy - endpoint.platform.now());
  const connection = await endpoint.waitForConnection(limitMs, stop);
  if (connection !== "ready") {
    if (connection === "stopped") return { kind: "over", error: interruption("not-applied") };
    endpoint.recordFailure();
    if (connection === "failed") return { kind: "unreachable" };
    // Compare the limit instead of reading the clock, because a timer can fire slightly before now() reaches the
    // deadline.
    return { kind: limitMs < connectMs ? "cut-off" : "silent" };
  }
  const leftMs = startBy - endpoint.platform.now();
  const identifying = network.directory.identifyCluster(endpoint, Math.max(1, leftMs / 2));
  if (identifying !== undefined) {
    const { avoidUntil } = endpoint;
    const { kind } = await waitWithTimeout(endpoint.platform, identifying, leftMs, stop);
    if (kind === "stopped") return { kind: "over", error: interruption("not-applied") };
    // The endpoint has turned out to be silent, or to belong to a minority.
    if (kind === "late" || endpoint.avoidUntil > avoidUntil) return { kind: "silent" };
  }
  if (operation.kind === "write" || (operation.isIdempotentWrite === true && !endpoint.isClusterVerified)) {
    const checkFailure = await checkBeforeWrite(network, endpoint, context);
    if (checkFailure !== undefined) return checkFailure;
  }
  if (stop.aborted) return { kind: "over", error: interruption("not-applied") };
  return send(network, operation, endpoint, context);
}

/**
 * Checks that the node is alive and belongs to this cluster before a write is sent, because a write to a hung node
 * cannot be retried and has an unknown outcome. Returns undefined if the write may be sent.
 */
async function checkBeforeWrite(
  network: Network,
  endpoint: Endpoint,
  { startBy, stop, interruption }: AttemptContext,
): Promise<AttemptOutcome<never> | undefined> {
  const { platform } = endpoint;
  if (endpoint.isRecentlyVerified(platform.now())) return undefined;
  const check = network.directory.checkLiveness(endpoint);
  const waited = await waitWithTimeout(platform, check, startBy - platform.now(), stop);
  if (waited.kind === "stopped") return { kind: "over", error: interruption("not-applied") };
  if (waited.kind === "late") return { kind: "silent" };
  const liveness = waited.value;
  switch (liveness.kind) {
    case "alive":
      return undefined;
    case "foreign":
      return { kind: "refused", classification: classifyMismatch(liveness.error) };
    case "silent":
      endpoint.recordFailure();
      return { kind: "silent" };
  }
}

async function send<Response>(
  network: Network,
  operation: RetriedOperation<Response>,
  endpoint: Endpoint,
  { deadline, doublings, interruption }: AttemptContext,
): Promise<AttemptOutcome<Response>> {
  const { kind, attemptMs = kind === "read" ? readAttemptMs : Number.POSITIVE_INFINITY } = operation;
  const left = deadline - endpoint.platform.now();
  const limitMs = Math.min(left, attemptMs * 2 ** doublings);
  const silence = kind === "write" ? startSilenceTimer(endpoint) : undefined;
  const answer = await operation.call(endpoint, limitMs, left);
  endpoint.platform.clear(silence);
  return classifyResult(network, operation, endpoint, answer, interruption);
}

/** Classifies the result of a call and updates the endpoint's health. */
function classifyResult<Response>(
  network: Network,
  { kind, timeoutMs, attemptMs = timeoutMs, header }: RetriedOperation<Response>,
  endpoint: Endpoint,
  answer: CallResult<Response>,
  interruption: Interruption,
): AttemptOutcome<Response> {
  const waitMs = Math.min(timeoutMs, attemptMs);
  switch (answer.kind) {
    case "answered": {
      const error = network.directory.recordResponse(endpoint, header(answer.response), kind);
      if (error?.outcome === "not-applied") return { kind: "refused", classification: classifyMismatch(error) };
      if (error !== undefined) return { kind: "over", error };
      network.pool.recordSuccess(endpoint);
      return { kind: "done", response: answer.response };
    }
    case "unsent":
      endpoint.recordFailure();
      return { kind: "unreachable" };
    case "refused": {
      const classification = classifyFailure(answer.error, kind, endpoint.url);
      recordNodeError(network.pool, endpoint, classification);
      network.pool.overloadRetries.recordFailure(answer.error);
      return classification.shouldRetry || isMachineMissing(classification.error)
        ? { kind: "refused", classification }
        : { kind: "over", error: classification.error };
    }
    case "late":
      endpoint.recordFailure();
      return kind === "read" ? { kind: "late" } : { kind: "over", error: writeTimeoutError(waitMs, endpoint) };
    case "stopped":
      return { kind: "over", error: interruption(kind === "read" || !answer.sent ? "not-applied" : "unknown") };
  }
}

/** Steers new operations away from an endpoint that sends nothing while a write is pending. */
function startSilenceTimer(endpoint: Endpoint): Timer {
  const sentAt = endpoint.platform.now();
  return endpoint.platform.setTimeout(() => {
    if (!endpoint.isAliveSince(sentAt)) endpoint.recordFailure();
  }, silenceMs);
}

/** Updates endpoint selection after an error from a node. */
export function recordNodeError(pool: EndpointPool, endpoint: Endpoint, classification: FailureClassification): void {
  if (classification.fromServer) endpoint.lastMessageAt = endpoint.platform.now();
  if (classification.endpoint === "failed") endpoint.recordFailure();
  if (classification.endpoint === "dropped") endpoint.recordOutOfService();
  if (classification.endpoint === "foreign") endpoint.recordClusterMismatch();
  const { members } = classification.error.metadata;
  if (classification.endpoint === "dropped" && members !== undefined) pool.addFallbackUrls(parseMembers(members));
}

/** Exponential backoff with jitter, so that clients that failed together do not retry together. */
export async function sleepWithBackoff(
  platform: Platform,
  round: number,
  startBy: number,
  stop: AbortSignal,
): Promise<void> {
  const delayMs = withJitter(backoffMs(backoffMsMin, round, backoffMsMax), 1 / 2, platform.random());
  await sleep(platform, Math.min(delayMs, startBy - platform.now()), stop);
}

function writeTimeoutError(timeoutMs: number, endpoint: Endpoint): QuorateError {
  const message = `${endpoint.url} did not respond within ${timeoutMs} ms; the outcome is unknown: ${unknownOutcomeAdvice}`;
  return createError("DEADLINE", message, {
    outcome: "unknown",
    retryable: false,
    metadata: { endpoint: endpoint.url },
  });
}

/**
 * The error for a timeout with nothing applied: the last error from a node if there is one, otherwise UNREACHABLE or
 * DEADLINE.
 */
function retriesExhaustedError(
  rejection: FailureClassification | undefined,
  attempts: number,
  onlyUnreachable: boolean,
  elapsedMs: number,
  diagnosis: string,
): QuorateError {
  const effort = `${attempts} ${attempts === 1 ? "attempt" : "attempts"} in ${Math.round(elapsedMs)} ms`;
  if (rejection !== undefined) {
    const { error } = rejection;
    return withMessage(error, `${error.message}; gave up after ${effort}`);
  }
  return onlyUnreachable && attempts > 0
    ? createError("UNREACHABLE", `no endpoint accepts connections (${effort}); nothing was applied${diagnosis}`)
    : createError("DEADLINE", `no endpoint responded before the timeout (${effort}); nothing was applied`);
}

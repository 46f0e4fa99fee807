import { withoutRetryAdvice } from "@quorate/primitives";
import { etcdKeysKey } from "@quorate/protos/codecs";
import { type Cost, costOfInput } from "../store/admission/cost.ts";
import type { LaneName } from "../store/admission/gate.ts";
import { Permit } from "../store/admission/lane.ts";
import type { RequestContext, Services } from "../assembly/services.ts";
import { anyUser, withCaller } from "../store/auth/context.ts";
import { type Credentials, system } from "../store/auth/caller.ts";
import { checkEtcdKeys } from "../store/auth/etcd-keys.ts";
import { type RequiredPermission, denialReasonFor } from "../store/auth/rights.ts";
import { graceMs, gracePhases, deadlineExceededError, phaseLatencyMs } from "../store/base/context.ts";
import { type ErrorReason, ServiceError, invalidArgument } from "../store/base/error.ts";
import { rejectStalledDisk } from "../cluster/health/readiness.ts";
import { transferMsMax } from "../cluster/standby/unary.ts";
import { isOutdated, retryAfterReload } from "../actors/deployment/retry-after-reload.ts";
import { type AccessRule, type Call, type Operation, allowsSafeRetry, toClientError } from "./operation.ts";
import { CallPage } from "./call-page.ts";
import { proxyToVoter } from "./proxied.ts";

/** The duration of a request that fails with one of these says nothing about the load. */
const earlyReasons: ReadonlySet<ErrorReason | undefined> = new Set([
  "OVERLOADED",
  "INVALID_ARGUMENT",
  "VALUE_TOO_LARGE",
  "UNAUTHENTICATED",
  "PERMISSION_DENIED",
] as const);

/** Where the pipeline finds out who makes a request. */
interface CallerSource {
  credentials(): Credentials;
  /** The values of a metadata key or header. */
  metadata(key: string): readonly string[];
}

/** A call in flight. */
interface Running {
  readonly call: PendingCall<never>;
  readonly cost: Cost;
  /** Whether an idempotency key or a revision can make a retry safe. */
  readonly hasSafeRetry: boolean;
  readonly page: Page;
  /** Its position in the page. */
  readonly at: number;
  /** Its share of the page's permit. */
  bytes: number;
  /** Ends the hold that its wait has put on its sender. */
  resume: (() => void) | undefined;
}

/** What a call runs. It is apart from {@link Running}, so that a page does not retain the input. */
interface Work<Input, Output> {
  readonly context: RequestContext;
  readonly operation: Operation<Input, Output>;
  readonly input: Input;
}

export type Page = CallPage<Running>;

/** How much later than that of its page a call's deadline may be. It is taken from the grace after the deadline. */
const deadlineSpreadMs = graceMs / 10;

/** A call that receives its result through methods, which saves a promise per request. Exactly one of them is called, once. */
export interface PendingCall<Output> extends Call {
  /** See `Permit.startBy`. Default: halfway to the deadline. */
  readonly startBy?: number;
  resolve(output: Output): void;
  reject(error: ServiceError): void;
  /** Asks the adapter to start no further call in this lane until the returned function is called, because its queue is long. */
  holdBack?(lane: LaneName): () => void;
}

/**
 * The operation that runs in place of an invalid request. Only an authenticated user receives the cause of the error.
 */
export const invalidRequestOperation: Operation<Error, never> = {
  permission: () => anyUser,
  run: (_, error) => Promise.reject(error),
};

/**
 * Runs operations for all interfaces: in-flight accounting, admission, tracing, authorization, idempotency key,
 * cancellation, deadline, error mapping and, on a node that is not a voter, proxying. A small request with
 * authentication disabled waits for nothing but its handler.
 */
export class Pipeline {
  readonly #services: Services;
  readonly #anonymous: RequestContext;

  constructor(services: Services) {
    this.#services = services;
    this.#anonymous = withCaller(services, services.access.anonymous);
  }

  /** Returns the request context for the caller. The credentials are read only if the operation needs them. */
  contextFor(rule: Pick<AccessRule<never>, "needsCaller">, source: CallerSource): RequestContext {
    const { access, role } = this.#services;
    const [stated] = source.metadata(etcdKeysKey);
    const allowsEtcdKeys = stated === undefined ? undefined : stated === "true";
    // A proxying node always reads the credentials, because the voter may learn before it that authentication is
    // enabled.
    const ignoresCaller = access.isOff && !role.relays && rule.needsCaller !== true && !access.hasSeals;
    if (ignoresCaller && !(allowsEtcdKeys ?? access.mayHaveOlderGateways)) return this.#anonymous;
    return withCaller(this.#services, access.callerWith({ ...source.credentials(), allowsEtcdKeys }));
  }

  /**
   * Runs an operation. The call is answered asynchronously, and at the latest shortly after its deadline. Returns its
   * page, which the next call may join as `open` if it has arrived with this one and starts in the same tick.
   */
  start<Input, Output>(
    context: RequestContext,
    operation: Operation<Input, Output>,
    input: Input,
    call: PendingCall<Output>,
    open?: Page,
  ): Page {
    const cost = (operation.cost ?? costOfInput)(input);
    const hasSafeRetry = cost.isWrite && allowsSafeRetry(operation, input);
    const { lane = "keys", blocks } = operation;
    const name = blocks ? undefined : typeof lane === "string" ? lane : lane(cost);
    const bytes = open && name && this.#takeShare(open, name, cost, call.deadline);
    const page = (bytes === undefined ? undefined : open) ?? new CallPage(call.deadline);
    const at = page === open ? page.calls.length : 0;
    const running: Running = { call, cost, hasSafeRetry, page, at, bytes: bytes ?? 0, resume: undefined };
    page.calls[at] = running;
    this.#services.inFlight.begin();
    const work = { context, operation, input };
    if (page === open) this.#run(work, running);
    else this.#admit(work, running, name);
    return page;
  }

  /** Like {@link start}, with a promise. It rejects only with a ServiceError. */
  invoke<Input, Output>(
    context: RequestContext,
    operation: Operation<Input, Output>,
    input: Input,
    call: Call,
  ): Promise<Output> {
    return new Promise((resolve, reject) => void this.start(context, operation, input, { ...call, resolve, reject }));
  }

  /** Fails the matching calls with OUTCOME_UNKNOWN. Their handlers continue, and their results are discarded. */
  abandon(matches: (call: Call) => boolean): void {
    for (const running of this.#services.deadlines.subjectsOf(this.#onOverdue).flatMap(({ calls }) => calls))
      if (running !== undefined && matches(running.call)) this.#fail(running, deadlineExceededError());
  }

  /** Returns a call's share of a page's permit, or undefined if it must begin a page. */
  #takeShare(
    { isRunning, permit, deadline }: Page,
    lane: LaneName,
    cost: Cost,
    ownDeadline: number,
  ): number | undefined {
    const isInTime = ownDeadline >= deadline && ownDeadline <= deadline + deadlineSpreadMs;
    return isRunning && isInTime && permit !== undefined ? this.#services.gate.extend(permit, lane, cost) : undefined;
  }

  /** Obtains the timeout and the permit of the page that a call begins. Without a lane, it needs no permit. */
  #admit<Input, Output>(work: Work<Input, Output>, running: Running, lane: LaneName | undefined): void {
    const { deadlines, gate, clock } = this.#services;
    const { call, cost, page } = running;
    // The replica enforces deadlines itself; this catches a handler that hangs.
    const overdueAt = call.deadline + graceMs + gracePhases * phaseLatencyMs(this.#services);
    page.wait = deadlines.add(overdueAt, this.#onOverdue, page);
    if (lane === undefined) return this.#run(work, running);
    const decide = (refusal?: ServiceError): void => {
      endHold(running);
      running.bytes = permit.bytes;
      page.isRunning = refusal === undefined;
      if (refusal === undefined) this.#run(work, running);
      else this.#refuse(running, refusal);
    };
    const permit = (page.permit = new Permit(call.startBy ?? (clock.now() + call.deadline) / 2, decide, cost));
    if (call.holdBack !== undefined) permit.onLongQueue = () => void (running.resume ??= call.holdBack?.(lane));
    gate.enter(permit, lane);
  }

  /** Lets go of the input at once, because a session can have thousands of requests refused before the first is answered. */
  #refuse(running: Running, refusal: ServiceError): void {
    running.page.permit?.release();
    running.page.permit = undefined;
    void Promise.resolve().then(() => this.#fail(running, refusal));
  }

  #run<Input, Output>(work: Work<Input, Output>, running: Running): void {
    const { context } = work;
    const { call } = running;
    const resolve = (output: Output): void => {
      if (!isPending(running)) return;
      this.#finish(running);
      call.resolve(output as never);
    };
    const { generation } = context.code;
    this.#runCounted(work, running).then(resolve, (error: unknown) => {
      if (!isOutdated(error)) return this.#fail(running, error);
      void retryAfterReload(context, error, generation, {
        deadline: call.deadline,
        run: () => this.#runTraced(work, running),
        resolve,
        reject: (thrown) => this.#fail(running, thrown),
      });
    });
  }

  /** An operation that blocks would keep its lane for too long, so it counts against the heap instead. */
  #runCounted<Input, Output>(work: Work<Input, Output>, running: Running): Promise<Output> {
    const { context, operation } = work;
    if (!operation.blocks) return this.#runTraced(work, running);
    try {
      const { heap } = this.#services;
      const release = operation.isAdministrative
        ? heap.openSession()
        : heap.openCall(operation.lane === "control", running.cost.elements);
      return this.#runTraced(work, running).finally(release);
    } catch (error) {
      return Promise.reject(toClientError(context, running.call.name, error));
    }
  }

  #runTraced<Input, Output>(work: Work<Input, Output>, running: Running): Promise<Output> {
    const { tracing } = work.context;
    if (tracing === undefined) return authorizeAndRun(work, running);
    const { name, traceparent, tracestate } = running.call;
    // A closure would cost an allocation in every call, even without tracing.
    const run = (authorizeAndRun<Input, Output>).bind(undefined, work, running);
    return tracing.serve(name.replace(/^\//, ""), { traceparent, tracestate }, run);
  }

  readonly #onOverdue = (page: Page): void => {
    const { clock, deadlines, relay } = this.#services;
    if (relay.voters.isTransferring && clock.now() < page.deadline + transferMsMax)
      page.wait = deadlines.add(clock.now() + graceMs, this.#onOverdue, page);
    else for (const running of page.calls) if (running !== undefined) this.#fail(running, deadlineExceededError());
  };

  #fail(running: Running, thrown: unknown): void {
    if (!isPending(running)) return;
    const error = toClientError(this.#services, running.call.name, thrown);
    this.#finish(running, error);
    const { reason, message, metadata, outcome } = error;
    const fitted = running.hasSafeRetry ? message : withoutRetryAdvice(message);
    running.call.reject(fitted === message ? error : new ServiceError(reason, fitted, metadata, outcome));
  }

  #finish(running: Running, error?: ServiceError): void {
    const { call, page, at, bytes } = running;
    const { clock, inFlight } = this.#services;
    endHold(running);
    const hasTimedOut = error !== undefined && call.deadline <= clock.now();
    page.end(at, bytes, hasTimedOut ? "timed-out" : earlyReasons.has(error?.reason) ? undefined : "finished", clock);
    inFlight.end();
  }
}

function authorizeAndRun<Input, Output>(
  { context, operation, input }: Work<Input, Output>,
  running: Running,
): Promise<Output> {
  const { call } = running;
  try {
    throwIfAbandoned(running);
    if (call.idempotencyKey !== undefined && operation.acceptsIdempotencyKey !== true) throw unsupportedKeyError(call);
    const relayed = context.role.relays ? proxyToVoter(context, operation, input, call) : undefined;
    if (relayed !== undefined) return relayed;
    if (operation.isLocal?.(input) !== true) rejectStalledDisk(context);
    const authorization = authorize(context, operation, input, call);
    if (authorization === undefined) return runOperation(context, operation, input, call);
    return authorization.then(() => {
      throwIfAbandoned(running);
      return runOperation(context, operation, input, call);
    });
  } catch (error) {
    return Promise.reject(toClientError(context, call.name, error));
  }
}

function isPending({ page, at }: Running): boolean {
  return page.calls[at] !== undefined;
}

function endHold(running: Running): void {
  running.resume?.();
  running.resume = undefined;
}

/** Throws if the call was cancelled or timed out while it waited, so that it does not start. */
function throwIfAbandoned(running: Running): void {
  if (running.call.isClosed() || !isPending(running)) throw deadlineExceededError();
}

/**
 * Checks the caller's permission (R27), and its access to the keys of quorate-etcd (R78). Returns undefined if the call
 * may proceed immediately, or a promise if the node must first refresh its users. Throws or rejects with a ServiceError.
 */
export function authorize<Input>(
  context: RequestContext,
  rule: AccessRule<Input>,
  input: Input,
  call: Pick<Call, "name" | "peer">,
): Promise<void> | undefined {
  const required = rule.permission(input);
  const isChecked = !context.access.isOff && context.caller !== system && required.kind !== "nothing";
  const checking = isChecked ? checkPermission(context, rule, input, required, call) : undefined;
  if (rule.namesLock === true) return checking;
  if (checking !== undefined) return checking.then(() => checkEtcdKeys(context, required));
  checkEtcdKeys(context, required);
  return undefined;
}

function checkPermission<Input>(
  { access, caller, role }: RequestContext,
  rule: AccessRule<Input>,
  input: Input,
  required: RequiredPermission,
  { name, peer }: Pick<Call, "name" | "peer">,
): Promise<void> | undefined {
  const check = (): undefined => {
    if (!access.isOff) access.check({ caller, call: name, required, on: rule.auditSubject?.(input) });
  };
  if (peer === "name") return check();
  // A proxying node learns of a new token only with its next health check, so it refreshes the users before it denies a
  // call.
  if (
    role.relays &&
    access.isConfirmed &&
    !caller.isAnonymous &&
    denialReasonFor(caller.rights, required) !== undefined
  ) {
    return access.refreshIfPossible(true)?.then(check);
  }
  // A peer is served even without a quorum. With a quorum, the refresh reveals whether its certificate belongs to a
  // user.
  const refresh =
    peer === "ca" || rule.isLocal?.(input) === true ? access.refreshIfPossible() : access.refreshIfStale();
  return refresh === undefined ? check() : refresh.then(check);
}

function runOperation<Input, Output>(
  context: RequestContext,
  operation: Operation<Input, Output>,
  input: Input,
  call: Call,
): Promise<Output> {
  const { idempotencyKey } = call;
  return operation.run(context, idempotencyKey === undefined ? input : { ...input, idempotencyKey }, call);
}

/** A caller that sends a key expects that a retry is not applied again (R28). */
function unsupportedKeyError({ name }: Call): ServiceError {
  const supported = "only writes of keys and state machines, and transactions, take one";
  return invalidArgument("idempotency_key", `${name} does not support an idempotency key; ${supported}`);
}

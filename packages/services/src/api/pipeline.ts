import { ChurnMap } from "@quorate/replica/internal";
import type { RequestContext, Services } from "../assembly/services.ts";
import { anyUser, withCaller } from "../store/auth/context.ts";
import { type Credentials, system } from "../store/auth/caller.ts";
import { denialReasonFor } from "../store/auth/rights.ts";
import { type ByteBudget, smallBytes } from "../store/base/byte-budget.ts";
import { graceMs, gracePhases, deadlineExceededError, phaseLatencyMs } from "../store/base/context.ts";
import { type ServiceError, invalidArgument } from "../store/base/error.ts";
import { isPriorityCall } from "../store/base/priority.ts";
import { rejectStalledDisk } from "../cluster/health/readiness.ts";
import { isOutdated, retryAfterReload } from "../actors/deployment/retry-after-reload.ts";
import { warnAboutIgnoredInput } from "./ignored-input.ts";
import { type AccessRule, type Call, type Operation, toClientError } from "./operation.ts";
import { proxyToVoter } from "./proxied.ts";
import { estimateRequestMemory, namesMachine } from "./request-memory.ts";

/** How often the pipeline checks for overdue calls. */
const sweepMs = 50;

/** What a call takes from the memory for running requests. */
interface Share {
  readonly budget: ByteBudget | undefined;
  readonly bytes: number;
}

const noShare: Share = { budget: undefined, bytes: 0 };

/** A call that receives its result through methods, which saves a promise per request. Exactly one of them is called, once. */
export interface PendingCall<Output> extends Call {
  /** The size of the input, unless the adapter has already reserved memory for it. */
  readonly bytes: number;
  /**
   * The end of its wait for memory. A request that starts later would add load, and then time out with an unknown
   * outcome. Default: halfway to the deadline.
   */
  readonly startBy?: number;
  resolve(output: Output): void;
  reject(error: ServiceError): void;
  /** Notifies the adapter that the call is waiting for memory, so that it can stop reading. */
  waitsForMemory?(admission: Promise<void>): void;
}

/**
 * The operation that runs in place of an invalid request. Only an authenticated user receives the cause of the error.
 */
export const invalidRequestOperation: Operation<Error, never> = {
  permission: () => anyUser,
  run: (_, error) => Promise.reject(error),
};

/**
 * Runs operations for all interfaces: in-flight accounting, memory admission, tracing, authorization, idempotency key,
 * cancellation, deadline, error mapping and, on a node that is not a voter, proxying. A small request with
 * authentication disabled waits for nothing but its handler.
 */
export class Pipeline {
  readonly #services: Services;
  readonly #anonymous: RequestContext;
  /** The calls in flight, each with its share of the memory for running requests. */
  readonly #running = new ChurnMap<PendingCall<never>, Share>();
  /** The calls that hold memory for a large input. */
  readonly #admitted = new WeakSet<PendingCall<never>>();
  #isSweeping = false;

  constructor(services: Services) {
    this.#services = services;
    this.#anonymous = withCaller(services, services.access.anonymous);
  }

  /** Returns the request context for the caller. The credentials are read only if the operation needs them. */
  contextFor(rule: Pick<AccessRule<never>, "needsCaller">, source: { credentials(): Credentials }): RequestContext {
    const { access, role } = this.#services;
    // A proxying node always reads the credentials, because the voter may learn before it that authentication is
    // enabled.
    if (access.isOff && rule.needsCaller !== true && !role.relays) return this.#anonymous;
    return withCaller(this.#services, access.callerWith(source.credentials()));
  }

  /** Runs an operation. The call is answered asynchronously, and at the latest shortly after its deadline. */
  start<Input, Output>(
    context: RequestContext,
    operation: Operation<Input, Output>,
    input: Input,
    call: PendingCall<Output>,
  ): void {
    this.#running.set(call, noShare);
    this.#services.inFlight.begin();
    if (!this.#isSweeping) this.#scheduleSweep();
    const { generation } = context.code;
    this.#runWithinBudgets(context, operation, input, call).then(
      (output) => {
        if (this.#finishCall(call)) call.resolve(output);
      },
      (error: unknown) => {
        if (!isOutdated(error)) return this.#failCall(call, error);
        void retryAfterReload(context, error, generation, {
          deadline: call.deadline,
          run: () => {
            this.#throwIfAbandoned(call);
            return this.#runTraced(context, operation, input, call);
          },
          resolve: (output) => void (this.#finishCall(call) && call.resolve(output)),
          reject: (thrown) => this.#failCall(call, thrown),
        });
      },
    );
  }

  /** Like {@link start}, with a promise. It rejects only with a ServiceError. */
  invoke<Input, Output>(
    context: RequestContext,
    operation: Operation<Input, Output>,
    input: Input,
    call: Call,
    bytes = 0,
  ): Promise<Output> {
    return new Promise((resolve, reject) => this.start(context, operation, input, { ...call, bytes, resolve, reject }));
  }

  /** Logs input that an adapter drops before it reaches an operation. See {@link warnAboutIgnoredInput}. */
  warnOfIgnored(message: string): void {
    warnAboutIgnoredInput(this.#services, message);
  }

  /** Fails the matching calls with OUTCOME_UNKNOWN. Their handlers continue, and their results are discarded. */
  abandon(matches: (call: Call) => boolean): void {
    for (const call of this.#running.keys()) if (matches(call)) this.#failCall(call, deadlineExceededError());
  }

  #runWithinBudgets<Input, Output>(
    context: RequestContext,
    operation: Operation<Input, Output>,
    input: Input,
    call: PendingCall<Output>,
  ): Promise<Output> {
    let release: (() => void) | undefined;
    try {
      if (operation.isAdministrative) release = this.#services.heap.openSession();
      else if (operation.blocks) release = this.#services.heap.openCall(isPriorityCall(call.name));
    } catch (error) {
      return Promise.reject(toClientError(context, call.name, error));
    }
    const share =
      release === undefined && operation.isLocal?.(input) !== true ? shareOf(this.#services, call, input) : noShare;
    const isAdmitted = call.bytes <= smallBytes && (share.budget?.tryTake(share.bytes) ?? true);
    if (isAdmitted) this.#running.set(call, share);
    const result = isAdmitted
      ? this.#runTraced(context, operation, input, call)
      : this.#admitAndRun(call, share, () => this.#runTraced(context, operation, input, call));
    if (release !== undefined) result.then(release, release);
    return result;
  }

  /**
   * Takes the memory for a large input, and then that for running the call. Then starts it. REST and unary gRPC must
   * take the former before they read a request, so the opposite order here would deadlock with them.
   */
  async #admitAndRun<Output>(call: PendingCall<Output>, share: Share, run: () => Promise<Output>): Promise<Output> {
    const { arriving, bulk, clock } = this.#services;
    if (call.bytes > smallBytes) {
      const admission = reportWait(call, arriving.take(call.bytes, call.deadline, isPriorityCall(call.name)));
      if (admission !== undefined) await admission;
      if (this.#running.has(call)) this.#admitted.add(call);
      else arriving.give(call.bytes);
      this.#throwIfAbandoned(call);
    }
    if (share.budget !== undefined) {
      const admission = share.budget.take(share.bytes, call.startBy ?? (clock.now() + call.deadline) / 2);
      // A session's other requests must not wait for slow machine code (R30).
      const blocksSession = share.budget === bulk.requests || call.bytes > smallBytes;
      // A needless await would let the next request of the session start first.
      if (admission !== undefined) await (blocksSession ? reportWait(call, admission) : admission);
      if (this.#running.has(call)) this.#running.set(call, share);
      else share.budget.give(share.bytes);
      this.#throwIfAbandoned(call);
    }
    return await run();
  }

  #runTraced<Input, Output>(
    context: RequestContext,
    operation: Operation<Input, Output>,
    input: Input,
    call: PendingCall<Output>,
  ): Promise<Output> {
    const { tracing } = context;
    if (tracing === undefined) return this.#authorize(context, operation, input, call);
    const { name, traceparent, tracestate } = call;
    return tracing.serve(name.replace(/^\//, ""), { traceparent, tracestate }, () =>
      this.#authorize(context, operation, input, call),
    );
  }

  #authorize<Input, Output>(
    context: RequestContext,
    operation: Operation<Input, Output>,
    input: Input,
    call: PendingCall<Output>,
  ): Promise<Output> {
    try {
      if (call.idempotencyKey !== undefined && operation.acceptsIdempotencyKey !== true)
        throw unsupportedKeyError(call);
      const relayed = context.role.relays ? proxyToVoter(context, operation, input, call) : undefined;
      if (relayed !== undefined) return relayed;
      if (operation.isLocal?.(input) !== true) rejectStalledDisk(context);
      const authorization = authorize(context, operation, input, call);
      if (authorization === undefined) return runOperation(context, operation, input, call);
      return authorization.then(() => {
        this.#throwIfAbandoned(call);
        return runOperation(context, operation, input, call);
      });
    } catch (error) {
      return Promise.reject(toClientError(context, call.name, error));
    }
  }

  /** Throws if the call was cancelled or timed out while it waited, so that it does not start. */
  #throwIfAbandoned(call: PendingCall<never>): void {
    if (call.isClosed() || !this.#running.has(call)) throw deadlineExceededError();
  }

  #failCall(call: PendingCall<never>, thrown: unknown): void {
    const share = this.#running.get(call);
    // The round of a request that has timed out is still in memory.
    if (call.deadline <= this.#services.clock.now()) share?.budget?.lend(share.bytes);
    if (this.#finishCall(call)) call.reject(toClientError(this.#services, call.name, thrown));
  }

  /** Releases the resources of a call. Returns false if the call has already been failed as overdue. */
  #finishCall(call: PendingCall<never>): boolean {
    const share = this.#running.get(call);
    if (share === undefined) return false;
    this.#running.delete(call);
    share.budget?.give(share.bytes);
    if (call.bytes > smallBytes && this.#admitted.delete(call)) this.#services.arriving.give(call.bytes);
    this.#services.inFlight.end();
    return true;
  }

  /**
   * Periodically fails overdue calls. The replica enforces deadlines itself; this catches a handler that hangs. One
   * timer serves all calls.
   */
  #scheduleSweep(): void {
    const { clock } = this.#services;
    this.#isSweeping = this.#running.size > 0;
    if (!this.#isSweeping) return;
    clock.after(sweepMs, () => {
      const overdueBefore = clock.now() - graceMs - gracePhases * phaseLatencyMs(this.#services);
      this.abandon(({ deadline }) => deadline <= overdueBefore);
      this.#scheduleSweep();
    });
  }
}

function shareOf({ bulk }: Services, call: PendingCall<never>, input: unknown): Share {
  // The replica limits the number of priority calls.
  if (isPriorityCall(call.name)) return noShare;
  // A stream is slowed down before the queue of small writes overflows. Its client would send the rejected ones again.
  const valueBytes = call.waitsForMemory !== undefined && call.bytes <= smallBytes ? call.bytes : 0;
  const budget = namesMachine(input) ? bulk.machineRequests : bulk.requests;
  return { budget, bytes: estimateRequestMemory(input, valueBytes) };
}

function reportWait(call: PendingCall<never>, admission: Promise<void> | undefined): Promise<void> | undefined {
  if (admission !== undefined) call.waitsForMemory?.(admission);
  return admission;
}

/**
 * Checks the caller's permission (R27). Returns undefined if the call may proceed immediately, or a promise if the node
 * must first refresh its users. Throws or rejects with UNAUTHENTICATED or PERMISSION_DENIED.
 */
export function authorize<Input>(
  { access, caller, role }: RequestContext,
  rule: AccessRule<Input>,
  input: Input,
  { name, peer }: Pick<Call, "name" | "peer">,
): Promise<void> | undefined {
  if (access.isOff || caller === system) return undefined;
  const required = rule.permission(input);
  if (required.kind === "nothing") return undefined;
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

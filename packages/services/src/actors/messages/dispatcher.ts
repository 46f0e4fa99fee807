import { MultiMap, backoffMs } from "@quorate/primitives";
import type { Clock, Current } from "@quorate/replica";
import { tuning } from "@quorate/replica/internal";
import { smallBytes } from "../../store/admission/cost.ts";
import { localIndex, phaseLatencyMs } from "../../store/base/context.ts";
import { peerProtocol } from "../../store/base/commands.ts";
import { registerBytes } from "../../store/admission/sizes.ts";
import { Scheduler } from "../../store/base/scheduler.ts";
import { recordFailure } from "../failures/record.ts";
import type { MachineContext } from "../transitions/context.ts";
import { outdatedRetryMs } from "../transitions/transition-result.ts";
import { parseActiveWork } from "../transitions/tag.ts";
import { BatchDelivery, type Outcome } from "./deliver.ts";
import { Handovers, Inquiries, handoverResponse, serveInquiry } from "./handover.ts";
import { type Batch, ReadyQueue } from "./ready-queue.ts";
import { RouteEviction } from "./route-eviction.ts";
import { RouteLoader, countMessages } from "./route-loader.ts";
import { type Route, Routes, isDeadlocked } from "./routes.ts";

/** No further batch starts while this many routes (sender and receiver pairs) are in running transactions. */
const committingMax = 256;
/** The limits on the number and size of all routes in delivery, including those that wait for a slow receiver. */
const activeMax = 2_048;
const activeBytesMax = 32 * 1024 * 1024;

/** The retry delay doubles from `retryMsMin` up to `retryMsMax`. */
const retryMsMin = 100;
const retryMsMax = 5_000;

/** A node that has tried to deliver a message more often than this without progress lets other nodes try too. */
const deliveryAttemptsMax = 3;
/** A node stops handing a message over once it has taken it back this many times. */
const handoversMax = 2;
/** A node checks again whether another one is delivering a message after this share of the message's age. */
const inquiryFraction = 0.25;
/** The longest interval between two such checks. */
const inquiryMsMax = 5_000;

const { refreshMs, transactionPhases } = tuning;

/** A deadlock that has lasted this long, although outboxes may exceed their limit, is resolved by failing messages. */
const deadlockMs = 5_000;

/** The flow (fair-queuing group) shared by all routes that this node took over. */
const takenOverFlow = -1;

/**
 * Delivers the messages in the local store (R33). The node that wrote a message delivers it immediately, and the other
 * voters take over in turn. Instances without undelivered messages cost neither memory nor timers, and a backlog
 * stays in the store's index (R48).
 */
export class MessageDispatcher {
  readonly #clock: Clock;
  readonly #timers: Scheduler;
  readonly #ready = new ReadyQueue();
  /** For each sender, the receivers in which its messages wait for space. */
  readonly #blocked = new MultiMap<string, string>();
  readonly #routes: Routes = new Routes({
    advanced: (route, isOwn) => this.#onRouteAdvanced(route, isOwn),
    removed: (route, isEvicted) => this.#onRouteRemoved(route, isEvicted),
    admits: (name, first) => this.#loader?.admits(name, first) ?? true,
  });
  readonly #handovers = new Handovers(this.#routes);
  readonly #eviction = new RouteEviction();
  readonly #inquiries = new Inquiries();
  /**
   * The routes in delivery, by receiver. The messages that a receiver sends meanwhile join the same fair-queuing group.
   */
  readonly #receiving = new Map<string, Route>();
  #node: MachineContext | undefined;
  #loader: RouteLoader | undefined;
  #windowEntriesMax: number = Number.POSITIVE_INFINITY;
  #isVoter = (): boolean => false;
  #flows = 0;
  #committing = 0;
  #active = 0;
  #activeBytes = 0;
  #isDispatchDue = false;
  #isStopped = false;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#timers = new Scheduler(clock);
  }

  /** The number of routes in memory. */
  get size(): number {
    return this.#routes.size;
  }

  /** Starts delivering. `rank` returns this node's rank among the voters, or undefined while it is not a voter. */
  begin(node: MachineContext, rank: () => number | undefined): void {
    const index = localIndex(node);
    this.#node = node;
    this.#loader = new RouteLoader(this.#clock, this.#routes, index, node.taskErrors);
    this.#windowEntriesMax = index.windowEntriesMax;
    node.workCounters.countMessages = () => countMessages(index);
    this.#isVoter = () => rank() !== undefined;
    this.#timers.start({
      rankOf: (name) => {
        const ownRank = rank();
        if (ownRank === undefined) return undefined;
        if (this.#routes.findByName(name)?.isOwn === true) return 0;
        // The transaction coordinator ranks first, because it also delivers the messages of contended registers.
        return node.replica().relay.coordinator() === undefined ? 1 : ownRank + 2;
      },
      phaseMs: () => phaseLatencyMs(node),
      // The task is not awaited: querying the other voters is slow while one is down, and must not occupy the
      // scheduler.
      act: async (name) => void this.#onRouteDue(node, this.#routes.findByName(name)),
    });
    this.#scheduleDispatch();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timers.stop();
    this.#loader?.stop();
  }

  /** Must be called when the local store writes an instance. */
  stored(register: string, current: Current | undefined, isOwn: boolean): void {
    this.#routes.stored(register, parseActiveWork(current?.tag).outbox ?? [], registerBytes(current), isOwn);
  }

  /** Ends the retry delay of all messages, for example because the machine code has changed. */
  retryNow(): void {
    for (const route of this.#routes.all) if (route.stage === "waiting" && route.isOwn) this.#enqueue(route);
    this.#loader?.retryNow();
  }

  /** Serves a handover or an inquiry from another node's dispatcher. */
  async serve(request: Uint8Array): Promise<Uint8Array> {
    const isServing = !this.#isStopped && this.#isVoter();
    if (request[0] === peerProtocol.inquiry)
      return serveInquiry(request, (name) => isServing && isDelivering(this.#routes.findByName(name)));
    if (!isServing || this.#node === undefined || this.#node.machines.size === 0) return handoverResponse(false);
    for (const route of this.#handovers.adopt(this.#node, request)) {
      if (route.isOwn) continue;
      route.isOwn = true;
      if (route.stage === "waiting") this.#enqueue(route);
    }
    return handoverResponse(true);
  }

  #onRouteAdvanced(route: Route, isWrittenHere: boolean): void {
    const nowMs = this.#clock.now();
    const isOwn = isWrittenHere || this.#handovers.isAdopted(route, nowMs);
    this.#loader?.progressed(route);
    if (route.flow === 0) route.flow = this.#receiving.get(route.sender)?.flow ?? ++this.#flows;
    route.sinceMs = nowMs;
    route.attempts = 0;
    route.isWaitingForReceiver = false;
    route.isOwn = isOwn;
    if (!isOwn) {
      route.takeovers = 0;
      this.#unblockRoute(route);
    }
    if (route.stage !== "active") this.#scheduleRoute(route);
  }

  #onRouteRemoved(route: Route, isEvicted: boolean): void {
    if (isEvicted) this.#loader?.requestPass(route.queue);
    else this.#loader?.progressed(route);
    this.#eviction.delete(route);
    if (route.stage === "ready") this.#ready.remove(route);
    this.#timers.clear(route.name);
    this.#unblockRoute(route);
  }

  /** The takeover delay of other members starts when a message has been undelivered for this long. */
  #overdueMs(): number {
    return Math.max(refreshMs, transactionPhases * (this.#node === undefined ? 0 : phaseLatencyMs(this.#node)));
  }

  #scheduleRoute(route: Route): void {
    if (route.isOwn) this.#enqueue(route);
    else this.#retryAfter(route, this.#overdueMs());
  }

  async #onRouteDue(node: MachineContext, route: Route | undefined): Promise<void> {
    if (route?.stage !== "waiting") return;
    if (route.isOwn) return this.#enqueue(route);
    const { head } = route;
    route.isInquiring = true;
    const isDelivered = await this.#inquiries.isDeliveredElsewhere(node, route.name).catch(node.ignoreOperationError);
    route.isInquiring = false;
    // Any change of the route meanwhile has scheduled it again.
    if (route.stage !== "waiting" || route.isOwn || route.head !== head) return;
    if (isDelivered === true) this.#loader?.tried(route);
    const ageMs = this.#clock.now() - route.sinceMs;
    if (isDelivered === true) return this.#retryAfter(route, Math.min(inquiryMsMax, inquiryFraction * ageMs));
    route.isOwn = true;
    route.takeovers++;
    route.flow = takenOverFlow;
    this.#enqueue(route);
  }

  #retryAfter(route: Route, ms: number): void {
    if (route.stage === "ready") this.#ready.remove(route);
    route.stage = "waiting";
    this.#routes.cacheMessages(route, []);
    this.#timers.set(route.name, ms, route.sinceMs);
    this.#eviction.add(route);
    if (this.#routes.weight > this.#windowEntriesMax) this.#scheduleDispatch();
  }

  #enqueue(route: Route): void {
    if (route.stage === "ready") return;
    const pauseMs = route.pausedUntilMs - this.#clock.now();
    if (pauseMs > 0) return this.#retryAfter(route, pauseMs);
    if (this.#tryHandOver(route)) return;
    this.#timers.clear(route.name);
    route.stage = "ready";
    this.#ready.add(route);
    this.#eviction.add(route);
    this.#scheduleDispatch();
  }

  /**
   * Hands the route over to the transaction coordinator if it is contended, and returns whether it did. After this node
   * has taken the route back `handoversMax` times, it no longer does.
   */
  #tryHandOver(route: Route): boolean {
    if (this.#node === undefined || route.takeovers >= handoversMax || !this.#handovers.isHandedOver(this.#node, route))
      return false;
    route.isOwn = false;
    this.#retryAfter(route, this.#overdueMs());
    return true;
  }

  /** Schedules the start of batches, so that routes that become ready in the same tick share one, and evictions. */
  #scheduleDispatch(): void {
    if (this.#isDispatchDue) return;
    this.#isDispatchDue = true;
    this.#clock.defer(() => {
      this.#isDispatchDue = false;
      if (this.#node !== undefined) this.#startBatches(this.#node);
      for (const route of this.#eviction.takeExcess(this.#windowEntriesMax)) {
        if (this.#loader?.isUntried(route) !== true) this.#routes.evict(route);
      }
    });
  }

  #startBatches(node: MachineContext): void {
    const limits = {
      bytesMax: node.valueBytesMax / 2,
      sizeOf: (key: string) => node.replica().internal.sizeAtHand(key),
    };
    while (!this.#isStopped && this.#committing < committingMax) {
      if (this.#active >= activeMax || this.#activeBytes >= activeBytesMax) return;
      const batch = this.#ready.take(limits);
      if (batch === undefined) return;
      void this.#deliverBatch(node, batch);
    }
  }

  async #deliverBatch(node: MachineContext, batch: Batch): Promise<void> {
    for (const route of batch.routes) {
      route.stage = "active";
      this.#eviction.delete(route);
      this.#loader?.tried(route);
    }
    const routes = batch.routes.filter((route) => !this.#tryHandOver(route));
    const bytesPerRoute = Math.ceil(batch.bytes / batch.routes.length);
    for (const route of routes) this.#receiving.set(route.receiver, route);
    this.#committing += routes.length;
    this.#active += routes.length;
    this.#activeBytes += routes.length * bytesPerRoute;
    const handleOutcome = (route: Route, outcome: Outcome): void => {
      if (this.#receiving.get(route.receiver) === route) this.#receiving.delete(route.receiver);
      this.#active--;
      this.#activeBytes -= bytesPerRoute;
      if (route.stage === "active" && !this.#isStopped) this.#handleOutcome(node, route, outcome);
      this.#scheduleDispatch();
    };
    const bytes = await node.gate.sizes.measure(new Set(routes.flatMap(({ sender, receiver }) => [sender, receiver])));
    const deliver = () => new BatchDelivery(node, { routes: this.#routes, settle: handleOutcome }).run(routes);
    // Receivers that were not cached when the batch was built can turn out to be large.
    if (routes.length > 1 && bytes > node.valueBytesMax)
      for (const route of routes) handleOutcome(route, { kind: "too-large" });
    else await node.gate.runMeasured("machines", bytes > smallBytes * routes.length ? bytes : 0, undefined, deliver);
    this.#committing -= routes.length;
    this.#ready.release(batch);
    this.#scheduleDispatch();
  }

  #handleOutcome(node: MachineContext, route: Route, outcome: Outcome): void {
    if (outcome.kind === "error") this.#reportError(route, outcome.error);
    if (outcome.kind === "later" && outcome.retryMs === outdatedRetryMs) logOutdated(node, route);
    route.isWaitingForReceiver = outcome.kind === "full" || outcome.kind === "later";
    if (!route.isOwn) return this.#retryAfter(route, this.#overdueMs());
    if (outcome.kind === "full") return this.#waitForSpace(node, route, outcome);
    if (outcome.kind === "later") return this.#retryAfter(route, outcome.retryMs);
    if (outcome.kind === "error") return this.#backOff(route);
    route.isAlone = outcome.kind === "too-large";
    if (outcome.kind === "too-large") return this.#enqueue(route);
    if (outcome.isOverfilled !== true) this.#unblockRoute(route);
    // One attempt without progress is normal, because the messages may have changed since they were prepared.
    if (outcome.hasProgressed || route.attempts++ === 0) this.#enqueue(route);
    else this.#backOff(route);
  }

  #reportError({ sender, receiver }: Route, error: unknown): void {
    this.#node?.taskErrors.report("deliver a message", error, { sender, receiver });
  }

  #backOff(route: Route): void {
    const delayMs = backoffMs(retryMsMin, route.attempts++, retryMsMax);
    // A route forgets its attempts when it leaves memory.
    const hasWaitedBefore = route.isWaitingForReceiver && this.#loader?.isInRotation(route) === true;
    this.#retryAfter(route, hasWaitedBefore ? retryMsMax : delayMs);
  }

  /**
   * Handles a full receiver. Full instances that wait for each other may first exceed their outbox limit; as a last
   * resort, a message is recorded as failed.
   */
  #waitForSpace(node: MachineContext, route: Route, { message, isOutboxFull }: Outcome & { kind: "full" }): void {
    if (!isOutboxFull) {
      this.#unblockRoute(route);
      return this.#backOff(route);
    }
    const nowMs = this.#clock.now();
    route.blockedSinceMs ??= nowMs;
    this.#blocked.add(route.sender, route.receiver);
    if (!isDeadlocked(this.#blocked, route)) return this.#backOff(route);
    if (!route.mayOverfill) {
      route.mayOverfill = true;
      return this.#enqueue(route);
    }
    if (nowMs - route.blockedSinceMs < deadlockMs) return this.#backOff(route);
    // The pause limits the rate at which an endless loop produces failures.
    route.pausedUntilMs = nowMs + retryMsMin;
    const cause = { reason: "OVERLOADED", message: "deadlock: the receiver's outbox is full and waits for the sender" };
    recordFailure(node, route.sender, { kind: "message", message }, cause, nowMs + node.requestTimeoutMs)
      .catch((error: unknown) => this.#reportError(route, error))
      .finally(() => route.stage === "active" && this.#retryAfter(route, retryMsMin));
  }

  #unblockRoute(route: Route): void {
    if (route.blockedSinceMs === undefined) return;
    route.blockedSinceMs = undefined;
    route.mayOverfill = false;
    this.#blocked.delete(route.sender, route.receiver);
  }
}

/** A route that waits for code or for space is not being delivered: another node may have the code, or see a deadlock. */
function isDelivering(route: Route | undefined): boolean {
  if (route === undefined || route.isWaitingForReceiver || route.attempts > deliveryAttemptsMax) return false;
  return route.isOwn || route.isInquiring;
}

function logOutdated({ failureLog }: MachineContext, { sender, receiver }: Route): void {
  failureLog.warn(
    { sender, receiver },
    "this node cannot deliver a message that needs other state machine code; see `quorate machines status`",
  );
}

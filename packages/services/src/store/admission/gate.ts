import { membersOf } from "@quorate/membership";
import { Semaphore } from "@quorate/primitives";
import type { Replica } from "@quorate/replica";
import { type BaseContext, clusterOf } from "../base/context.ts";
import { ServiceError } from "../base/error.ts";
import {
  type Cost,
  copiesPerRead,
  copiesPerWrite,
  overheadOf,
  pageBytesOf,
  reserveShare,
  smallBytes,
  txnBytesMaxOf,
} from "./cost.ts";
import { Lane, type LaneOptions, type LaneUsage, Permit } from "./lane.ts";
import type { MemoryPlan } from "./plan.ts";
import { Responses } from "./responses.ts";
import { type Measured, RegisterSizes } from "./sizes.ts";

/**
 * `control` keeps the cluster alive: renewals, heartbeats, health checks and administration. `machines` can be slow, and
 * must not delay `keys` (R30).
 */
export type LaneName = "control" | "keys" | "machines";

type DataLane = Exclude<LaneName, "control">;

const kibibyte = 1024;
/** What Node.js reads from a paused stream besides its flow control window, and the beginning of a message. */
const readAheadBytes = 96 * kibibyte;

/**
 * The congestion windows, in the memory of their work: 8 KiB for the smallest request, and 8 times the size of a large
 * value. The first one takes about half a second on a link of 1 Mbit/s, or for large values of 8 Mbit/s. Slow code does
 * not congest the node, so its backlog must not fill a small window.
 */
const windows = {
  keys: { sizeMin: 64 * kibibyte, sizeFirst: 512 * kibibyte, delayMsMax: 250 },
  machines: { sizeMin: 8_192 * kibibyte, sizeFirst: 8_192 * kibibyte, delayMsMax: 250 },
  large: { sizeMin: 1_024 * kibibyte, sizeFirst: 4_096 * kibibyte, delayMsMax: 100 },
};

/**
 * Admits all work of a node within its memory plan (R89). A request first receives its message, then passes its lane,
 * and moves to that lane's large counterpart if its values are large. Work waits only for a later one of these stages,
 * so none can deadlock.
 */
export class Gate {
  readonly plan: MemoryPlan;
  /** The most that the values in a transaction may total. */
  readonly txnValuesBytes: number;
  readonly sizes: RegisterSizes;
  readonly responses: Responses;
  /** Watches have memory of their own, so that those that are not read delay no request. */
  readonly watchEvents: Responses;
  readonly #node: BaseContext;
  readonly #attached: () => Replica | undefined;
  readonly #receiving: Lane;
  readonly #unmeasured: Lane;
  readonly #relaying: Lane;
  readonly #lanes: Readonly<Record<LaneName, Lane>>;
  readonly #large: Readonly<Record<DataLane, Lane>>;
  /** Only one background task at a time waits in a lane, so that a request does not wait for a whole backlog. */
  readonly #backgroundTurns = { keys: new Semaphore(1), machines: new Semaphore(1) };
  /** The registers that are being measured for a write. Later writes wait for the same result, and so stay in order. */
  readonly #measuring = new Map<string, Promise<Measured>>();

  constructor(node: BaseContext, attached: () => Replica | undefined, plan: MemoryPlan, valueBytesMax: number) {
    const { parts } = plan;
    this.plan = plan;
    this.#node = node;
    this.#attached = attached;
    this.txnValuesBytes = txnBytesMaxOf(plan.requestValuesBytes, valueBytesMax);
    const noQuorum = new ServiceError("NO_QUORUM", `${node.name} cannot reach a quorum; it is safe to try again`);
    const explain = () => (attached()?.internal.hasLostQuorum() === true ? noQuorum : undefined);
    const create = (options: LaneOptions): Lane => new Lane(node, { ...options, explain });
    const createSmall = (name: DataLane): Lane => {
      const onAdmitted = (permit: Permit): void => this.#route(permit, this.#large[name]);
      return create({ name, bytesMax: parts[name], window: windows[name], onAdmitted });
    };
    const createLarge = (name: string, bytesMax: number): Lane =>
      create({ name, bytesMax, window: windows.large, isBlocked: () => this.responses.isFull });
    this.#receiving = create({ name: "receiving", bytesMax: parts.receiving });
    this.#unmeasured = create({ name: "unmeasured", bytesMax: parts.unmeasured });
    const control = create({ name: "control", bytesMax: parts.control });
    this.#lanes = { control, keys: createSmall("keys"), machines: createSmall("machines") };
    this.#large = {
      keys: createLarge("large-keys", parts.largeKeys),
      machines: createLarge("large-machines", parts.largeMachines),
    };
    this.sizes = new RegisterSizes(node, attached, valueBytesMax, this.#unmeasured);
    this.responses = new Responses(node, "sending", parts.sending, () => {
      for (const lane of Object.values(this.#large)) lane.wake();
    });
    this.watchEvents = new Responses(node, "watch-events", parts.watchEvents);
    this.#relaying = create({ name: "relaying", bytesMax: plan.relayedBytes });
  }

  get usages(): readonly LaneUsage[] {
    const lanes = [...Object.values(this.#lanes), ...Object.values(this.#large)];
    const outgoing = [this.#relaying, this.responses, this.watchEvents];
    return [this.#receiving, ...lanes, this.#unmeasured, ...outgoing].map(({ usage }) => usage);
  }

  /** Whether there is memory for further messages. */
  get isReceiving(): boolean {
    return this.#receiving.hasRoom(0);
  }

  /** Admits the message of a request before it is read. One for the lane `control` may use a reserve instead of waiting. */
  receive(permit: Permit, lane: LaneName | undefined, bytes: number): void {
    if (lane !== "control" || !this.#receiving.hasRoom(bytes, 1 + reserveShare))
      return this.#receiving.enter(permit, bytes);
    this.#receiving.take(permit, bytes);
    permit.decide();
  }

  /** Counts a message that is in memory already, until the permit is released. */
  retain(bytes: number): Permit {
    const permit = new Permit(Number.POSITIVE_INFINITY, ignore);
    this.#receiving.take(permit, bytes);
    return permit;
  }

  /** Returns the error for a request in a message for which there is no memory. */
  refuseMessage(): ServiceError {
    return this.#receiving.refuse();
  }

  get hasPausedRelays(): boolean {
    return this.#relaying.usage.bytes > 0;
  }

  /** Counts what a paused call to a voter still receives, until the permit is released. Undefined if that does not fit. */
  pauseRelayed(): Permit | undefined {
    const bytes = this.plan.relayWindowBytes + readAheadBytes;
    if (!this.#relaying.hasRoom(bytes)) return undefined;
    const permit = new Permit(Number.POSITIVE_INFINITY, ignore);
    this.#relaying.take(permit, bytes);
    return permit;
  }

  /** Returns the error for a call to a voter that is ended for lack of memory. The voter may have run it. */
  refuseRelayed(): ServiceError {
    const { reason, message, metadata } = this.#relaying.refuse();
    return new ServiceError(reason, message, metadata, "unknown");
  }

  /** See {@link Lane.refuseIfFull}. */
  refuseIfFull(lane: LaneName): ServiceError | undefined {
    return this.#lanes[lane].refuseIfFull();
  }

  /** See {@link Lane.announce}. */
  announce(lane: LaneName): ServiceError | undefined {
    return this.#lanes[lane].announce();
  }

  /** Admits a request whose message has been received. */
  enter(permit: Permit, name: LaneName): void {
    const lane = this.#lanes[name];
    // A late heartbeat is better than none.
    if (name !== "control" && this.#node.clock.now() > permit.startBy) return permit.decide(lane.refuse());
    const { cost } = permit;
    const overhead = overheadOf(cost);
    // A large value is counted with its message.
    const valueBytes = cost.valueBytes > smallBytes ? 0 : cost.valueBytes;
    const storedBytes = Math.min(smallBytes, this.sizes.estimate(cost.registers, 0));
    permit.waitingBytes = overhead + valueBytes;
    lane.enter(permit, overhead + copiesOf(valueBytes, storedBytes));
  }

  /**
   * Adds a request to a permit that has just been admitted, if it is small and need not wait. Returns its share of the
   * permit, or undefined if it needs a permit of its own.
   */
  extend(permit: Permit, name: LaneName, cost: Cost): number | undefined {
    if (name !== "keys" || permit.extra !== undefined || this.#measuring.size > 0) return undefined;
    const { registers, valueBytes, entries } = cost;
    const { largest } = this.sizes;
    const storedBytes = this.sizes.estimate(registers, registers.length * largest <= smallBytes ? 0 : largest);
    if (entries > 0 || !startsAtOnce(cost, storedBytes, this.#large.keys)) return undefined;
    const bytes = overheadOf(cost) + copiesOf(valueBytes, storedBytes);
    return this.#lanes.keys.extend(permit, bytes) ? bytes : undefined;
  }

  /**
   * Runs work that is not a request of its own on registers, and tells it their size. Without `startBy` it is background
   * work, which waits as long as it takes. It must not call the gate again.
   */
  async run<Result>(
    lane: DataLane,
    registers: readonly string[],
    startBy: number | undefined,
    task: (bytes: number) => Promise<Result>,
  ): Promise<Result> {
    const bytes = await this.sizes.measure(registers);
    return await this.runMeasured(lane, bytes, startBy, () => task(bytes));
  }

  /** Like {@link run}, for registers of known size. */
  async runMeasured<Result>(
    name: DataLane,
    bytes: number,
    startBy: number | undefined,
    task: () => Promise<Result>,
  ): Promise<Result> {
    if (bytes <= smallBytes) return await task();
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const permit = new Permit(startBy ?? Number.POSITIVE_INFINITY, (error) => (error ? reject(error) : resolve()));
    const enter = (): Promise<void> => {
      this.#large[name].enter(permit, this.#copiesPerWrite * bytes);
      return promise;
    };
    await (startBy === undefined ? this.#backgroundTurns[name].run(enter) : enter());
    return await task().finally(() => permit.release("finished"));
  }

  get #copiesPerWrite(): number {
    const replica = this.#attached();
    const configuration = replica && clusterOf(replica).configuration;
    return copiesPerWrite(configuration === undefined ? 0 : membersOf(configuration).length);
  }

  /** Finds the size of the stored values of a request that has passed its lane. */
  #route(permit: Permit, large: Lane): void {
    const { registers, valueBytes } = permit.cost;
    const { largest } = this.sizes;
    const written = writtenRegisterOf(permit.cost);
    let measured = this.#measuring.size > 0 && written !== undefined ? this.#measuring.get(written) : undefined;
    const { requestValuesBytes } = this.plan;
    if (measured === undefined) {
      if (registers.length * largest <= smallBytes) return this.#place(permit, large, 0);
      const assumed = this.sizes.estimate(registers, largest);
      const cached = largest <= smallBytes ? assumed : this.sizes.estimate(registers, 0);
      // While there is memory for the worst case, a register that is not cached needs no extra read.
      const unknownBytes = copiesPerRead * Math.max(0, assumed - cached - 2 * valueBytes);
      if (unknownBytes === 0 || this.#unmeasured.hasRoom(unknownBytes, 1 / 2)) {
        if (unknownBytes > 0) this.#unmeasured.take((permit.extra = new Permit(0, ignore)), unknownBytes);
        return this.#place(permit, large, cached);
      }
      // A request that may be too large cannot run on assumed sizes, so it can spend most of its time on finding out.
      const waitMs = permit.startBy - this.#node.clock.now();
      const deadline = permit.startBy + (assumed > requestValuesBytes ? waitMs / 2 : -waitMs / 2);
      measured = this.sizes.measureUpTo(registers, requestValuesBytes, deadline);
      if (written !== undefined) {
        this.#measuring.set(written, measured);
        void measured.then(() => this.#measuring.delete(written));
      }
    }
    void measured.then(({ knownBytes, assumedBytes }) => {
      if (permit.isReleased) return;
      if (knownBytes > requestValuesBytes) return this.#place(permit, large, knownBytes);
      // What was not read in time counts as the largest, which does not show that the request is too large.
      if (knownBytes + assumedBytes > requestValuesBytes || permit.startBy < this.#node.clock.now())
        return permit.decide(this.#unmeasured.refuse());
      this.#place(permit, large, knownBytes + assumedBytes);
    });
  }

  /** Starts a small request, or moves it to the lane for large ones. */
  #place(permit: Permit, large: Lane, storedBytes: number): void {
    const { cost } = permit;
    const { requestValuesBytes } = this.plan;
    if (storedBytes > requestValuesBytes)
      return permit.decide(
        this.#tooLargeError("the stored values of one request", requestValuesBytes, storedBytes, true),
      );
    if (cost.registers.length > 1 && cost.valueBytes > this.txnValuesBytes)
      return permit.decide(this.#tooLargeError("the values in a transaction", this.txnValuesBytes, cost.valueBytes));
    const readBytes = storedBytes + (cost.entries === 0 ? 0 : pageBytesOf(cost, this.sizes.largest));
    if (startsAtOnce(cost, readBytes, large)) return permit.decide();
    permit.lane?.leave(permit);
    const [written, copies] = [writtenRegisterOf(cost), this.#copiesPerWrite];
    const extraBytes = Math.max(0, readBytes - cost.valueBytes);
    permit.shared = written === undefined ? undefined : { register: written, bytes: copies * extraBytes };
    const ownBytes = copies * cost.valueBytes + (written === undefined ? copiesPerRead * extraBytes : 0);
    large.enter(permit, overheadOf(cost) + ownBytes);
  }

  #tooLargeError(what: string, bytesMax: number, bytes: number, isPartial = false): ServiceError {
    const [limit, actual] = [String(bytesMax), String(bytes)];
    const problem = `${what} must total at most ${limit} bytes on ${this.#node.name}, got ${isPartial ? "at least " : ""}${actual}`;
    const advice = "use fewer keys per request, or give the nodes more memory";
    return new ServiceError("VALUE_TOO_LARGE", `${problem}; ${advice}`, { limit, actual });
  }
}

/** The memory for the values of a small request. */
function copiesOf(valueBytes: number, storedBytes: number): number {
  return Math.max(copiesPerWrite(3) * valueBytes, copiesPerRead * storedBytes);
}

/** Whether a request need not pass the lane for large ones. Writes of one register start in the order of their arrival. */
function startsAtOnce(cost: Cost, readBytes: number, large: Lane): boolean {
  const written = writtenRegisterOf(cost);
  return Math.max(cost.valueBytes, readBytes) <= smallBytes && (written === undefined || !large.hasWaiterOn(written));
}

function writtenRegisterOf({ isWrite, registers }: Cost): string | undefined {
  return isWrite && registers.length === 1 ? registers[0] : undefined;
}

function ignore(): void {}

import { messageOf, waitAmong } from "@quorate/primitives";
import type { Change } from "@quorate/replica";
import type { BaseContext } from "../../store/base/context.ts";
import { ServiceError } from "../../store/base/error.ts";
import { formatDurationMs } from "../../store/base/units.ts";
import { type CodeStatus, type MachineVersion, versionsOf } from "../../cluster/health/condition.ts";
import type { HostedMachine, Machines, TransitionHost } from "./hosted-machine.ts";
import type { Step } from "./job.ts";
import type { TransitionResult } from "./transition-result.ts";

/** The time limit for staging code on one node. */
export const stageMsMax = 30_000;
/** Staged code expires in case its caller has died. It must outlast the slowest node's load. */
const stagedTtlMs = 2 * stageMsMax;
/** Each load starts processes, so their number is limited. */
const loadsMax = 4;
/** The maximum number of reloads that share staged code. */
const reloadsMax = 64;

/** Where a node gets new state machine code from. */
export interface MachineSource {
  /** Loads the current code, without affecting that of earlier loads. Rejects with the cause if it is unusable. */
  load(signal?: AbortSignal): Promise<Machines>;
  /** Frees the resources of a load once the operations that use it have finished. `isUnused` means that none does. */
  release?(machines: Machines, isUnused?: boolean): void;
}

interface StageOptions {
  /** Accepts code that removes a machine or lowers its version. */
  readonly force?: boolean;
  readonly signal?: AbortSignal | undefined;
}

interface Staged {
  readonly source: MachineSource;
  readonly machines: Machines;
  /** The reloads that have staged this code, by ID, with the functions that cancel their expiry. */
  readonly reloads: Map<string, () => void>;
}

/**
 * The state machine code of a node. It is replaced in two steps, so that a caller can verify the new code on every node
 * before any node runs it. An operation finishes with the code that validated its input (R30).
 */
export class MachineCode implements CodeStatus {
  /** The active machines. An activation updates this map in place. */
  readonly machines: Machines;
  /** The number of activations so far. */
  generation = 0;
  /** Called after each activation. A function that it returns is called at the next one, or when the node stops. */
  onActivated: () => (() => void) | void = () => {};
  /** Why the node serves no machines; undefined if it serves them. */
  withheld: string | undefined;
  /** Whether the machines are withheld only until a quorum read ends, so that calls wait instead of failing. */
  isBrieflyWithheld = false;
  /** Whether the cluster has deployed code, which replaces the node's own. */
  isDeployed = false;
  /** The source of the node's own code: its files, or else its initial machines. */
  readonly ownSource: MachineSource;
  /** Whether the node has files or initial machines. */
  readonly hasOwnCode: boolean;
  readonly #node: Pick<BaseContext, "clock" | "log" | "requestTimeoutMs">;
  readonly #source: MachineSource | undefined;
  readonly #published = new Map<string, HostedMachine>();
  readonly #waiters = new Set<() => void>();
  readonly #subscribers = new Set<() => void>();
  #active: Machines;
  #activeSource: MachineSource;
  #isReplacing = false;
  #activatedBy: readonly string[] = [];
  #staged: Staged | undefined;
  #endActivation: (() => void) | void = undefined;
  #loads = 0;
  #localReloads = 0;

  constructor(
    node: Pick<BaseContext, "clock" | "log" | "requestTimeoutMs">,
    initial: Machines,
    source?: MachineSource,
  ) {
    this.#node = node;
    this.#source = source;
    this.#active = initial;
    this.ownSource = source ?? { load: async () => initial };
    this.hasOwnCode = source !== undefined || initial.size > 0;
    this.#activeSource = this.ownSource;
    this.machines = this.#published;
    this.#publish();
  }

  /** The machines that a status lists. They include those that only wait for a quorum read, and must not be run. */
  get reported(): Machines {
    return this.isBrieflyWithheld ? this.#active : this.machines;
  }

  /** The versions of the loaded machines, even if they are withheld. */
  get loaded(): readonly MachineVersion[] {
    return versionsOf(this.#active);
  }

  /** Whether the node has a source of new code. */
  get isReloadable(): boolean {
    return this.#source !== undefined || this.isDeployed;
  }

  /**
   * Loads the code and keeps it for `activate`. Reloads of identical code share it, so that an interrupted reload can be
   * repeated immediately. Does nothing on a node that is not reloadable.
   */
  async stage(id: string, { force = false, signal }: StageOptions): Promise<Machines> {
    this.#rejectIfDeployed();
    if (this.#source === undefined) return this.#active;
    const machines = await this.#load(this.#source, signal);
    try {
      this.#rejectIfDeployed();
      if (signal?.aborted === true) throw new ServiceError("OVERLOADED", "the reload was cancelled");
      if (!force) checkNoDowngrade(this.#active.values(), machines);
      const { reloads, machines: staged } = (this.#staged ??= { source: this.#source, machines, reloads: new Map() });
      if (!isSameCode(staged, machines) || reloads.size >= reloadsMax) throw reloadInProgressError();
      const expire = (): void => {
        this.#node.log.warn({ reloadId: id }, "discarded staged state machine code that was not activated in time");
        this.discard(id);
      };
      reloads.get(id)?.();
      reloads.set(id, this.#node.clock.after(stagedTtlMs, expire));
      return staged;
    } finally {
      if (this.#staged?.machines !== machines) this.#source.release?.(machines);
    }
  }

  /** Replaces all machines atomically with the code that this reload has staged. It may be repeated. */
  activate(id: string): void {
    const [staged, previous] = [this.#staged, this.#active];
    if (staged?.reloads.has(id) !== true) {
      if (this.#activatedBy.includes(id)) return;
      throw new ServiceError(
        "NAME_NOT_FOUND",
        "the code of this reload is not staged; it expired, or the node restarted",
      );
    }
    this.#active = staged.machines;
    this.#activatedBy = [...staged.reloads.keys()];
    this.#unstage();
    this.#activeSource.release?.(previous);
    this.#activeSource = staged.source;
    this.#node.log.info({ reloadId: id, machines: versionsOf(this.#active) }, "reloaded the state machines");
    this.#announce();
  }

  /** Loads code for `use`, without activating it. */
  async inspect<Result>(
    source: MachineSource,
    signal: AbortSignal | undefined,
    use: (machines: Machines) => Promise<Result>,
  ): Promise<Result> {
    const machines = await this.#load(source, signal);
    this.#loads++;
    try {
      return await use(machines);
    } finally {
      this.#loads--;
      source.release?.(machines, true);
    }
  }

  /** Stages and activates code that the cluster has selected. It takes precedence over any reload. */
  async replace(source: MachineSource, signal: AbortSignal): Promise<void> {
    const machines = await source.load(signal);
    if (signal.aborted) return source.release?.(machines, true);
    this.stop();
    const id = `deployment-${this.generation}`;
    this.#staged = { source, machines, reloads: new Map([[id, () => {}]]) };
    this.withheld = undefined;
    this.activate(id);
  }

  /** Runs a task that fetches and replaces the code. Meanwhile, calls that need a higher version wait for it. */
  async whileReplacing(task: () => Promise<void>): Promise<void> {
    this.#isReplacing = true;
    try {
      await task();
    } finally {
      this.#isReplacing = false;
      for (const wake of this.#waiters) wake();
    }
  }

  /** Hides all machines until `resume` or `replace`. Calls then fail, and pending work waits. */
  withhold(reason: string, { isBrief = false }: { readonly isBrief?: boolean } = {}): void {
    [this.withheld, this.isBrieflyWithheld] = [reason, isBrief];
    this.#publish();
    for (const wake of this.#waiters) wake();
  }

  /** Serves the active machines again, if they are withheld. */
  resume(): void {
    if (this.withheld === undefined) return;
    [this.withheld, this.isBrieflyWithheld] = [undefined, false];
    this.#announce();
    for (const wake of this.#waiters) wake();
  }

  /** Calls `notify` after each activation, until the returned function is called. */
  subscribe(notify: () => void): () => void {
    this.#subscribers.add(notify);
    return () => void this.#subscribers.delete(notify);
  }

  /** Why the sandbox of the active code cannot start; undefined if it can, or if there is none. */
  failure(): string | undefined {
    return [...this.#active.values()].map((machine) => machine.failure?.()).find((cause) => cause !== undefined);
  }

  /** Ends a reload without activating its code. */
  discard(id: string): void {
    const staged = this.#staged;
    staged?.reloads.get(id)?.();
    if (staged?.reloads.delete(id) !== true || staged.reloads.size > 0) return;
    this.#unstage();
    this.#source?.release?.(staged.machines);
  }

  /** Stages and activates the code on this node alone. If it rejects, the previous code stays active. */
  async reload(options: StageOptions = {}): Promise<void> {
    const id = `local-${++this.#localReloads}`;
    await this.stage(id, options);
    this.activate(id);
  }

  /**
   * Waits while a higher version of the machine is staged, since nodes do not activate it at the same instant, or while
   * the machines are briefly withheld. It uses at most half of the remaining time, so that a client can try another node.
   */
  async waitForUpgrade(name: string, deadline: number = Number.POSITIVE_INFINITY): Promise<void> {
    const { clock, requestTimeoutMs } = this.#node;
    const isStaged = (this.#staged?.machines.get(name)?.version ?? 0) > (this.#active.get(name)?.version ?? 0);
    if (!isStaged && !this.#isReplacing && !this.isBrieflyWithheld) return;
    await waitAmong<void>(clock, Math.min(requestTimeoutMs, deadline - clock.now()) / 2, this.#waiters);
  }

  /** Discards any staged code. */
  stop(): void {
    this.#endActivation?.();
    for (const id of this.#staged?.reloads.keys() ?? []) this.discard(id);
  }

  async #load(source: MachineSource, signal: AbortSignal | undefined): Promise<Machines> {
    if (this.#loads >= loadsMax) throw reloadInProgressError();
    this.#loads++;
    try {
      return await source.load(signal);
    } catch (error) {
      throw new ServiceError("INVALID_ARGUMENT", messageOf(error));
    } finally {
      this.#loads--;
    }
  }

  #rejectIfDeployed(): void {
    if (!this.isDeployed) return;
    const advice = "use `quorate machines deploy`, or `quorate machines rollback --to-files`";
    const message = `the cluster runs deployed code instead of --machines files; ${advice}`;
    throw new ServiceError("INVALID_ARGUMENT", message, { deployed: "true" });
  }

  #announce(): void {
    this.generation++;
    this.#publish();
    this.#endActivation?.();
    this.#endActivation = this.onActivated();
    for (const notify of this.#subscribers) notify();
  }

  #unstage(): void {
    for (const cancelExpiry of this.#staged?.reloads.values() ?? []) cancelExpiry();
    this.#staged = undefined;
    for (const wake of this.#waiters) wake();
  }

  #publish(): void {
    const machines = this.#active;
    this.#published.clear();
    if (this.withheld !== undefined) return;
    for (const [name, machine] of machines) {
      this.#published.set(
        name,
        this.isReloadable
          ? bindToLoad(machine, machines, () => this.#active === machines && this.withheld === undefined)
          : machine,
      );
    }
  }
}

/**
 * Makes a transition that outlasts a reload see the machines that were loaded with it. A message to a machine name
 * would otherwise record the receiver's new version, and its input would not be migrated.
 */
function bindToLoad(machine: HostedMachine, machines: Machines, isActive: () => boolean): HostedMachine {
  const bind = (change: Change<TransitionResult>, id: string, step: Step, host?: TransitionHost): typeof change => {
    let bound: Change<TransitionResult> | undefined;
    return (current) => {
      if (isActive() || host === undefined) return change(current);
      bound ??= machine.change(id, step, Object.create(host, { machines: { value: machines } }) as TransitionHost);
      return bound(current);
    };
  };
  return {
    ...machine,
    change: (id, step, host) => bind(machine.change(id, step, host), id, step, host),
    forwardedChange(id, step, host) {
      const change = machine.forwardedChange(id, step, host);
      return change && bind(change, id, step, host);
    },
  };
}

function isSameCode(one: Machines, other: Machines): boolean {
  return JSON.stringify(versionsOf(one)) === JSON.stringify(versionsOf(other));
}

/** Throws INVALID_ARGUMENT if `next` removes a machine or lowers its version. */
export function checkNoDowngrade(active: Iterable<MachineVersion>, next: Machines): void {
  for (const { name, version } of active) {
    const nextVersion = next.get(name)?.version;
    if (nextVersion !== undefined && nextVersion >= version) continue;
    const problem =
      nextVersion === undefined
        ? `removes state machine ${name}, which makes its instances unavailable`
        : `lowers the version of state machine ${name} from ${version} to ${nextVersion}, which makes migrated instances unavailable`;
    const alternative = nextVersion === undefined ? "" : "give the earlier code a higher version, or ";
    const advice = `${alternative}if that is intended, use --force or the option force`;
    throw new ServiceError("INVALID_ARGUMENT", `the new code ${problem}; ${advice}`);
  }
}

function reloadInProgressError(): ServiceError {
  const expiry = `an abandoned one expires after ${formatDurationMs(stagedTtlMs)}`;
  return new ServiceError("LOCKED", `another reload is in progress; retry when it has finished (${expiry})`);
}

import {
  type Condition,
  type Configuration,
  type FailoverAction,
  type FailoverLimits,
  type FailoverState,
  type ConfigurationEntry,
  type Member,
  type Outage,
  awaitsHandover,
  failOver,
  hasWitness,
  initialFailoverState,
  membersOf,
  stepFailover,
  unreachableMembersOf,
} from "@quorate/membership";
import { heartbeatMs } from "@quorate/membership/internal";
import { sleep } from "@quorate/primitives";
import type { StoreId } from "@quorate/synod";
import { configurationKey } from "../encoding/keys.ts";
import type { Exchange, OpenAttempt } from "../peers/exchange.ts";
import { describeChangeResult } from "./reconfiguration-failures.ts";
import type { Reconfigurations } from "./reconfigurations.ts";
import type { ConfigurationRegister } from "./register.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";

export interface FailoverMonitorOptions extends Omit<Dependencies, "limits"> {
  readonly register: Pick<ConfigurationRegister, "decide">;
  readonly reconfigurations: Reconfigurations;
  readonly limits: FailoverLimits;
}

/**
 * The heartbeat request. It passes through the acceptor's queue and epoch check, so a member with a stalled disk or in
 * another epoch does not count as responding.
 */
const heartbeat = { kind: "read", key: configurationKey } as const;

const outageDescriptions: Readonly<Record<Outage, string>> = {
  unreachable: "is unreachable",
  full: "has a full disk",
  leaving: "is shutting down",
};

/**
 * Sends heartbeats to the other members, and performs the actions that `stepFailover` decides on: suspending a failed
 * voter, aborting a membership change, and restoring a suspended voter (W8, W9). It is idle unless the configuration
 * has a witness. The heartbeats also give the witness the voters' batch numbers (R19), and give every member the
 * others' wall clocks (R74).
 */
export class FailoverMonitor {
  readonly #options: FailoverMonitorOptions;
  /** The epoch of the configuration with which this process started. */
  readonly #firstEpoch: number | undefined;
  #state: FailoverState;
  #heartbeats: readonly OpenAttempt[] = [];
  #answered = new Set<StoreId>();
  /** The kinds of action that are in progress. */
  readonly #running = new Set<FailoverAction["kind"]>();
  #lastLogged: string | undefined;
  /** The heartbeats of the previous epoch. Their responses bridge the round trip until those of the current one. */
  #previousHeartbeats: readonly OpenAttempt[] = [];
  #cancelTick: (() => void) | undefined;
  #shutdown: "none" | "draining" | "announced" = "none";
  #isStopped = false;

  constructor(options: FailoverMonitorOptions) {
    this.#options = options;
    this.#firstEpoch = options.currentConfiguration.configuration?.epoch;
    this.#state = initialFailoverState(options.clock.now());
    options.currentConfiguration.onAdopted(() => this.#restartHeartbeats());
    // The first heartbeat waits until all parts of the replica exist, because its frame is built from them.
    if (this.#monitored !== undefined) this.#cancelTick = options.clock.after(0, () => this.#restartHeartbeats());
  }

  /** The members that do not answer heartbeats. Undefined unless the configuration has a witness. */
  get unreachable(): readonly StoreId[] | undefined {
    return this.#monitored && unreachableMembersOf(this.#state, this.#options.limits);
  }

  /** Whether this node is shutting down, and its frames ask the other voter to continue alone. */
  get isLeaving(): boolean {
    return this.#shutdown === "announced";
  }

  /** Keeps this node from becoming the sole voter, because it is about to stop. */
  drain(): void {
    if (this.#shutdown === "none") this.#shutdown = "draining";
  }

  /**
   * Asks the other voter to continue alone, so that writes need not wait for the failover timeout (W8). Resolves when it
   * has, when it cannot, or at the deadline. Waiting longer than the failover timeout would gain nothing.
   */
  async handOver(deadline: number): Promise<void> {
    const { self, clock, limits } = this.#options;
    if (this.#monitored === undefined) return;
    this.#shutdown = "announced";
    for (const { send } of this.#heartbeats) send(heartbeat);
    const untilMs = Math.min(deadline, clock.now() + limits.timeoutMs);
    while (clock.now() < untilMs) {
      const configuration = this.#monitored;
      if (configuration === undefined) return;
      if (!awaitsHandover({ self, configuration, conditionOf: this.#conditionOf }, this.unreachable ?? [])) return;
      await sleep(clock, heartbeatMs(limits) / 4);
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#restartHeartbeats();
  }

  /** The current configuration, if it has a witness and this node is a member. */
  get #monitored(): Configuration | undefined {
    const { configuration, role } = this.#options.currentConfiguration;
    if (this.#isStopped || configuration === undefined || role === undefined) return undefined;
    return hasWitness(configuration) ? configuration : undefined;
  }

  readonly #conditionOf = (store: StoreId): Condition => {
    const { self, peers, isFull } = this.#options;
    if (store === self ? this.#shutdown !== "none" : peers.isLeaving(store)) return "leaving";
    return isFull(store) ? "full" : "ready";
  };

  /** Restarts the heartbeats for the current epoch. Timeouts that began in an earlier epoch keep running. */
  #restartHeartbeats(): void {
    const { self, currentConfiguration, exchange, clock } = this.#options;
    this.#cancelTick?.();
    const configuration = this.#monitored;
    for (const { cancel } of this.#previousHeartbeats) cancel();
    if (configuration === undefined) for (const { cancel } of this.#heartbeats) cancel();
    this.#previousHeartbeats = configuration === undefined ? [] : this.#heartbeats;
    if (configuration === undefined || this.#heartbeats.length === 0) this.#state = initialFailoverState(clock.now());
    this.#heartbeats = [];
    if (configuration === undefined) return;
    const onResponse: Parameters<Exchange["openAttempt"]>[2] = (store, body) => {
      // A member that has already adopted the next epoch is not silent.
      if (body.kind === "observed" || (body.kind === "refused" && body.why === "stale")) this.#answered.add(store);
    };
    const others = membersOf(configuration).filter(({ store }) => store !== self);
    this.#heartbeats = others.map((member) => exchange.openAttempt(member, currentConfiguration.context(), onResponse));
    // Defer, so that the other listeners for this configuration change run first.
    this.#cancelTick = clock.after(0, () => this.#runHeartbeatTick(configuration));
  }

  #runHeartbeatTick(configuration: Configuration): void {
    const { self, reconfigurations, peers, limits, clock, random } = this.#options;
    // Jitter keeps two voters that cannot reach each other from competing for the register in lockstep.
    const delayMs = heartbeatMs(limits) * (0.75 + random.uint32() / 2 ** 33);
    this.#cancelTick = clock.after(delayMs, () => this.#runHeartbeatTick(configuration));
    const input = {
      nowMs: clock.now(),
      self,
      configuration,
      answered: this.#answered,
      isSending: (store: StoreId) =>
        clock.now() - (peers.lastFrameAtMs(store) ?? Number.NEGATIVE_INFINITY) < limits.timeoutMs,
      // After a restart during the change, no running node may have probed the added voter.
      isConnecting: (store: StoreId) =>
        configuration.epoch !== this.#firstEpoch && peers.lastFrameAtMs(store) === undefined,
      conditionOf: this.#conditionOf,
      isCoordinating: reconfigurations.progress !== undefined || this.#running.has("return"),
    };
    const { state, action } = stepFailover(this.#state, input, limits);
    this.#state = state;
    this.#answered = new Set();
    for (const { send } of this.#heartbeats) send(heartbeat);
    if (action !== undefined) this.#startAction(action);
  }

  #startAction(action: FailoverAction): void {
    const { currentConfiguration, onFatal } = this.#options;
    const { adopted } = currentConfiguration;
    // A repeated abort is not suppressed, because it may target a change that started after the previous abort.
    if (adopted === undefined || (action.kind !== "abort" && this.#running.has(action.kind))) return;
    this.#running.add(action.kind);
    this.#performAction(action, adopted).then(() => this.#running.delete(action.kind), onFatal);
  }

  async #performAction(action: FailoverAction, current: ConfigurationEntry): Promise<void> {
    const { self, currentConfiguration, register, reconfigurations, newId } = this.#options;
    const { configuration } = current;
    if (action.kind === "return") return this.#restoreVoter(action.peer, current);
    const cause = `${action.peer.node} ${outageDescriptions[action.outage]}`;
    if (action.kind === "abort") {
      this.#logOnce(`aborting the membership change of epoch ${configuration.epoch}: ${cause}`);
      const takeover = reconfigurations.progress === undefined ? reconfigurations.resume(current, false) : undefined;
      const detail = `because ${cause}, and writes need it during the change`;
      void reconfigurations.abort({ cause: action.outage === "full" ? "COPY_FAILED" : "UNREACHABLE", detail });
      if (takeover !== undefined) this.#options.narrate(describeChangeResult(await takeover));
      return;
    }
    this.#logOnce(`proposing a failover from epoch ${configuration.epoch}: ${cause}`);
    const next = failOver(configuration, self, newId());
    // A shutdown may begin while the round waits for its turn or its promises (W8).
    const result = await register.decide(configuration.id, next, () => this.#shutdown === "none");
    if (result.kind !== "chosen" || result.link.configuration.id === configuration.id) return;
    // Adopt the chosen configuration, even if another node proposed it. The heartbeats bring it to the other members.
    await currentConfiguration.adopt([result.link]);
    if (result.link.configuration.id !== next.id) return;
    this.#logOnce(
      `failover complete: ${action.peer.node} is suspended, and this node is the only voter as of epoch ${next.epoch}`,
    );
  }

  async #restoreVoter(peer: Member, current: ConfigurationEntry): Promise<void> {
    const { currentConfiguration, reconfigurations, narrate } = this.#options;
    const { configuration } = current;
    narrate(`restoring the suspended voter ${peer.node}: it answers again`);
    const target = membersOf(configuration);
    const request = { target, replace: [], expectedEpoch: configuration.epoch, dryRun: false };
    const result = await reconfigurations.begin(request, current, currentConfiguration.context().cluster, () => {});
    narrate(
      result.kind === "done"
        ? `${peer.node} is a voter again`
        : `${peer.node} was not restored: ${describeChangeResult(result)}`,
    );
  }

  /** Logs a message once, although its action is retried at every heartbeat. */
  #logOnce(message: string): void {
    if (message !== this.#lastLogged) this.#options.narrate(message);
    this.#lastLogged = message;
  }
}

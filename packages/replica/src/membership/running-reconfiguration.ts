import {
  type ChangeEvent,
  type ChangeLimits,
  type ChangeResult,
  type ChangeState,
  type ChangeStep,
  type Configuration,
  type ConfigurationId,
  type Effect,
  type Link,
  type Member,
  type Progress,
  batchesIn,
  hasWitness,
  progressOf,
  stepChange,
  stepName,
  storesIn,
} from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import { Attempts } from "./attempts.ts";
import { BatchSizer } from "./batch-sizer.ts";
import { endInWords } from "./reconfiguration-failures.ts";
import { type IdentityRounds, CopyRounds } from "./copy-rounds.ts";
import type { Exchange } from "../rounds/exchange.ts";
import { CopyThrottle } from "../rounds/copy-throttle.ts";
import type { ResponseBody, ControlBody, FencedBody } from "../api/frame.ts";
import type { ConfigurationInForce } from "./configuration-in-force.ts";
import type { Clock, Failpoint } from "../api/ports.ts";
import type { ConfigurationRegister, RegisterResult } from "./register.ts";

export interface ReconfigurationsOptions {
  readonly self: StoreId;
  readonly inForce: Pick<ConfigurationInForce, "configuration" | "context" | "linkAt" | "linksTo" | "onAdopted">;
  readonly exchange: Pick<Exchange, "request" | "requestAddress">;
  readonly register: Pick<ConfigurationRegister, "consult" | "decide">;
  readonly proposer: IdentityRounds;
  /** Whether a store, which may be this one, last reported a full disk. */
  readonly isFull?: (store: StoreId) => boolean;
  readonly clock: Clock;
  readonly limits: ChangeLimits;
  readonly newId: () => ConfigurationId;
  readonly failpoint: Failpoint;
  readonly narrate: (detail: string) => void;
  readonly onFatal: (error: Error) => void;
}

/**
 * Runs one change: passes events to the coordinator in order, and performs the effects of each step. It ends with the
 * coordinator's `finish`, or when it is stopped.
 */
export class RunningReconfiguration {
  readonly result: Promise<ChangeResult>;
  readonly #options: ReconfigurationsOptions;
  readonly #onProgress: (progress: Progress) => void;
  readonly #events: ChangeEvent[] = [];
  readonly #attempts = new Attempts();
  readonly #copies: CopyRounds;
  readonly #settle: (result: ChangeResult) => void;
  readonly #endListening: () => void;
  #state: ChangeState;
  #step: string | undefined;
  readonly #rounds = new Set<string>();
  #stepping = false;
  #finished = false;
  readonly #throttle: CopyThrottle;
  readonly #sizer: BatchSizer;
  #cancelTick: () => void = () => {};
  #cancelWake: () => void = () => {};

  constructor(options: ReconfigurationsOptions, state: ChangeState, onProgress: (progress: Progress) => void) {
    this.#options = options;
    this.#onProgress = onProgress;
    this.#state = state;
    // Even after the longest pause, a store has time to respond before it counts as slow.
    this.#throttle = new CopyThrottle(options.limits.retryMs / 4);
    this.#sizer = new BatchSizer(options.limits.retryMs / 4);
    let settle: (result: ChangeResult) => void = () => {};
    this.result = new Promise((resolve) => {
      settle = resolve;
    });
    this.#settle = settle;
    const onCopied = (key: string) => this.tell({ kind: "copied", key });
    this.#copies = new CopyRounds({ ...options, askMs: options.limits.retryMs, onCopied });
    this.#endListening = options.inForce.onAdopted((link) => this.tell({ kind: "decided", link }));
  }

  get progress(): Progress {
    return progressOf(this.#state);
  }

  /** Queues an event for the coordinator. */
  tell(event: ChangeEvent): void {
    if (this.#finished) return;
    this.#events.push(event);
    if (!this.#stepping) this.start(undefined);
  }

  stop(): void {
    if (this.#finished) return;
    this.#finish({
      kind: "unknown",
      detail: "the node coordinating the membership change stopped; another member will finish or abort the change",
    });
  }

  /** Performs the first step, or continues with the queued events. */
  start(first: ChangeStep | undefined): void {
    this.#stepping = true;
    this.#run(first).then(
      () => {
        this.#stepping = false;
        // These events arrived while the last step was ending.
        if (this.#events.length > 0 && !this.#finished) this.start(undefined);
      },
      (error: unknown) => {
        this.stop();
        this.#options.onFatal(error instanceof Error ? error : new Error(String(error)));
      },
    );
  }

  async #run(first: ChangeStep | undefined): Promise<void> {
    if (first !== undefined) {
      await this.#carryOut(first);
      this.#tickLater();
    }
    for (let event = this.#events.shift(); event !== undefined; event = this.#events.shift()) {
      if (this.#finished) return;
      await this.#carryOut(stepChange(this.#state, event, this.#options.clock.now()));
    }
  }

  async #carryOut({ state, effects }: ChangeStep): Promise<void> {
    this.#state = state;
    this.#attempts.forgetOtherBatches(batchesIn(state));
    const name = stepName(state);
    if (name !== this.#step) {
      this.#step = name;
      this.#options.narrate(endIn(state) ?? name);
      await this.#options.failpoint(name);
    }
    for (const effect of effects) if (!this.#finished) this.#perform(effect);
  }

  #perform(effect: Effect): void {
    const { inForce, register } = this.#options;
    // The effects of a catch-up are performed only while its epoch is the current one (R2).
    if ("epoch" in effect && effect.kind !== "consult" && inForce.context().epoch !== effect.epoch) return;
    switch (effect.kind) {
      case "probe":
        return this.#probe(effect.target.address);
      case "announce":
        return this.#ask(effect.member, { kind: "announce", progress: effect.progress }, (body) =>
          body.kind === "announced"
            ? { kind: "reached", ...this.#withDisk({ store: effect.member.store }), phase: effect.progress.phase }
            : undefined,
        );
      case "consult":
        return this.#register(`consult ${effect.epoch}`, () => register.consult(effect.epoch));
      case "decide":
        return this.#register(`decide ${effect.to.id}`, () => register.decide(effect.from, effect.to));
      case "install":
        return this.#ask(effect.member, { kind: "install", link: effect.link }, (body) =>
          body.kind === "installed" ? { kind: "installed", store: effect.member.store } : undefined,
        );
      case "adopt":
        return this.#adopt(effect.link, effect.member);
      case "list":
        return this.#ask(effect.member, { kind: "list", after: effect.after }, (body) =>
          body.kind === "page"
            ? { ...body, kind: "paged", store: effect.member.store, after: effect.after }
            : undefined,
        );
      case "scan":
        return this.#politely(effect.epoch, () => this.#scan(effect));
      case "fill":
        return this.#fill(effect);
      case "note":
        return this.#ask(effect.member, { kind: "note", level: effect.level }, (body) =>
          body.kind === "noted" ? { kind: "noted", store: effect.member.store, level: body.level } : undefined,
        );
      case "wake":
        return this.#wake(effect.atMs);
      case "copy":
        return this.#copies.copy(effect.keys, effect.holders);
      case "progress":
        return this.#report(effect.progress);
      case "finish":
        return this.#finish(effect.result);
    }
  }

  /** An exception from the progress callback must not stop the change or the node. */
  #report(progress: Progress): void {
    try {
      this.#onProgress(progress);
    } catch (error) {
      this.#options.narrate(`the progress callback failed in phase ${progress.phase}: ${String(error)}`);
    }
  }

  #withDisk<Answer extends { readonly store: StoreId }>(answer: Answer): Answer {
    return this.#options.isFull?.(answer.store) === true ? { ...answer, isFull: true } : answer;
  }

  #probe(address: string): void {
    const { exchange } = this.#options;
    // The probe omits the cluster ID, so that a store of another cluster reports its own instead of rejecting the
    // probe.
    const context = { cluster: "", epoch: 0, configuration: "" };
    const forget = exchange.requestAddress(address, context, { kind: "probe" }, (_, body) => {
      if (body.kind === "probed") this.tell({ kind: "probed", address, answer: this.#withDisk(body.answer) });
      if (body.kind === "refused" && "detail" in body) {
        this.tell({ kind: "unreachable", address, detail: body.detail });
      }
    });
    this.#attempts.keep(`probe ${address}`, forget);
  }

  /**
   * Asks a member to adopt a configuration. A lagging store also needs the parent entry, to verify that they connect,
   * and a new member needs the entire history.
   */
  #adopt(link: Link, member: Member): void {
    const { inForce } = this.#options;
    const before = inForce.linkAt(link.configuration.epoch - 1);
    const isKnown = before !== undefined && isSettled(before.configuration, member.store);
    const links = isKnown ? [before, link] : inForce.linksTo(link);
    this.#ask(member, { kind: "adopt", links }, (body) =>
      body.kind === "adopted" ? { kind: "adopted", store: member.store, epoch: body.epoch } : undefined,
    );
  }

  #ask(
    member: Member,
    body: FencedBody | ControlBody,
    event: (body: ResponseBody) => ChangeEvent | undefined,
    batch?: number,
  ): void {
    const { exchange, inForce } = this.#options;
    const forget = exchange.request([member], inForce.context(), body, (_, answer) => {
      const told = event(answer);
      if (told !== undefined) this.tell(told);
    });
    this.#attempts.keep(`${body.kind} ${member.store}`, forget, batch);
  }

  #scan({ member, after, values }: Extract<Effect, { readonly kind: "scan" }>): void {
    const { store } = member;
    const { clock, inForce } = this.#options;
    const askedAtMs = clock.now();
    const sizer = inForce.configuration && hasWitness(inForce.configuration) ? this.#sizer : undefined;
    const entriesMax = Math.min(this.#throttle.entriesMax, sizer?.entriesMax ?? Number.POSITIVE_INFINITY);
    this.#ask(member, { kind: "scan", after, values, entriesMax, isPassing: true }, (body) => {
      if (body.kind !== "scanned") return undefined;
      this.#throttle.recordPage(store, clock.now() - askedAtMs);
      sizer?.scanned(body.page);
      return { kind: "scanned", store, after, page: body.page };
    });
  }

  #fill({ member, copies, batch }: Extract<Effect, { readonly kind: "fill" }>): void {
    const { store } = member;
    const { clock } = this.#options;
    const askedAtMs = clock.now();
    const event = (body: ResponseBody): ChangeEvent | undefined => {
      if (body.kind !== "filled") return undefined;
      this.#sizer.filled(store, clock.now() - askedAtMs);
      return { kind: "filled", store, batch, refused: body.refused };
    };
    this.#ask(member, { kind: "fill", copies }, event, batch);
  }

  #register(name: string, round: () => Promise<RegisterResult>): void {
    // Drop a duplicate of a queued or running round, whose result will arrive anyway.
    if (this.#rounds.has(name)) return;
    this.#rounds.add(name);
    round().then(
      (result) => {
        this.#rounds.delete(name);
        if (result.kind === "chosen") this.tell({ kind: "decided", link: result.link });
        else this.tell({ kind: "undecided", detail: result.detail });
      },
      (error: unknown) => {
        this.stop();
        this.#options.onFatal(error instanceof Error ? error : new Error(String(error)));
      },
    );
  }

  /** Delays a copy while its source stores are busy; otherwise runs it immediately. */
  #politely(epoch: number, task: () => void): void {
    const { pauseMs } = this.#throttle;
    if (pauseMs === 0) return task();
    const { clock, inForce } = this.#options;
    clock.after(pauseMs, () => {
      if (!this.#finished && inForce.context().epoch === epoch) task();
    });
  }

  #wake(atMs: number): void {
    const { clock } = this.#options;
    this.#cancelWake();
    this.#cancelWake = clock.after(Math.max(1, atMs - clock.now()), () => this.tell({ kind: "tick" }));
  }

  #tickLater(): void {
    const { clock, limits } = this.#options;
    if (this.#finished) return;
    this.#cancelTick = clock.after(Math.max(1, limits.retryMs / 2), () => {
      this.tell({ kind: "tick" });
      this.#tickLater();
    });
  }

  #finish(result: ChangeResult): void {
    this.#finished = true;
    this.#cancelTick();
    this.#cancelWake();
    this.#endListening();
    this.#attempts.forgetAll();
    this.#settle(result);
  }
}

/** Describes an unsuccessful result, so that the log does not report an abort or a rejection as success. */
function endIn({ stage }: ChangeState): string | undefined {
  return stage.kind !== "finished" || stage.result.kind === "done" ? undefined : endInWords(stage.result);
}

/** Returns whether a store was a member before the change, and so has a history that the new entry can connect to. */
function isSettled(configuration: Configuration, store: StoreId): boolean {
  const members = configuration.kind === "stable" ? configuration.members : configuration.old;
  return storesIn(members).includes(store);
}

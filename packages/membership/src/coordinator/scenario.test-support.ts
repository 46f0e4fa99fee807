import type { ChangeEvent, ChangeResult, Effect } from "../change.ts";
import { type ChangeState, stepName } from "./change-state.ts";
import { type Configuration, type ConfigurationEntry, type Member, type NodeId } from "../configuration.ts";
import { type ChangeStep, beginChange, resumeChange, stepChange } from "./coordinator.ts";
import {
  type FakeCluster,
  cluster,
  configurationIds,
  limits,
  member,
  createChangeRequest,
} from "./fake-cluster.test-support.ts";

const stepsMax = 5_000;

/** Drives a coordinator against a fake cluster, and records a text transcript of its events and effects. */
export class Scenario {
  readonly #lines: string[] = [];
  readonly #world: FakeCluster;
  #state: ChangeState | undefined;
  /** Effects that have not been performed yet. */
  #queue: Effect[] = [];
  #nowMs = 0;
  #steps = 0;
  #ended: ChangeResult | undefined;

  constructor(world: FakeCluster, title: string, description: string) {
    this.#world = world;
    this.#lines.push(title, "", description, "", `in force: ${formatConfiguration(world.register.configuration)}`);
  }

  get state(): ChangeState {
    if (this.#state === undefined) throw new Error("no change was begun");
    return this.#state;
  }

  get result(): ChangeResult | undefined {
    return this.#ended;
  }

  addTranscriptNote(text: string): this {
    this.#lines.push("", `# ${text}`);
    return this;
  }

  begin(
    names: string,
    {
      replace = [],
      dryRun = false,
      allowDegraded = false,
      upgrade = false,
    }: { replace?: readonly string[]; dryRun?: boolean; allowDegraded?: boolean; upgrade?: boolean } = {},
  ): this {
    const more = `${dryRun ? ", dry run" : ""}${allowDegraded ? ", degraded if need be" : ""}`;
    const what = upgrade ? "upgrade of" : "change to";
    this.addTranscriptNote(`${what} ${names}${more}${replace.length > 0 ? `, replacing ${replace.join(" ")}` : ""}`);
    return this.#recordStep(
      beginChange({
        current: this.#world.register,
        request: createChangeRequest(names, {
          replace: replace as readonly NodeId[],
          dryRun,
          allowDegraded,
          upgrade,
        }),
        cluster,
        version: 1,
        self: member("1").store,
        ids: configurationIds("a"),
        limits,
        now: this.#nowMs,
      }),
    );
  }

  /** Starts another coordinator on the store of `self`, which takes over the joint configuration. */
  resume(joint: ConfigurationEntry, self: string, abort = false): this {
    this.#queue = [];
    this.addTranscriptNote(
      `${member(self).node} ${abort ? "aborts" : "resumes"} ${formatConfiguration(joint.configuration)}`,
    );
    const options = { joint, self: member(self).store, ids: configurationIds("b"), limits, now: this.#nowMs, abort };
    return this.#recordStep(resumeChange(options));
  }

  /**
   * Performs effects and delivers their events until none remain, or until step `until` is reached. That step's effects
   * are not performed.
   */
  run(until?: string): this {
    while (this.#ended === undefined && stepName(this.state) !== until) {
      const effect = this.#queue.shift();
      if (effect === undefined) return this;
      for (const event of this.#world.perform(effect)) this.send(event);
    }
    return this;
  }

  /** Performs effects until one of the given kind is queued, and leaves that one pending. */
  runUntilEffect(kind: Effect["kind"]): this {
    while (!this.#queue.some((effect) => effect.kind === kind)) {
      const effect = this.#queue.shift();
      if (effect === undefined) throw new Error(`no ${kind} comes`);
      for (const event of this.#world.perform(effect)) this.send(event);
    }
    return this;
  }

  /** Advances the clock with a tick every `retryMs`, delivering all responses. */
  advanceTime(ms: number): this {
    const end = this.#nowMs + ms;
    this.#lines.push("", `# ${ms} ms pass`);
    while (this.#nowMs < end && this.#ended === undefined) {
      this.#nowMs = Math.min(end, this.#nowMs + limits.retryMs);
      this.#step({ kind: "tick" });
      this.run();
    }
    return this;
  }

  send(event: ChangeEvent): this {
    return this.#step(event);
  }

  /** Returns the first pending effect of the given kind. */
  pendingEffect(kind: Effect["kind"]): Effect {
    const found = this.#queue.find((effect) => effect.kind === kind);
    if (found === undefined) throw new Error(`no ${kind} is waiting`);
    return found;
  }

  text(): string {
    this.#lines.push("", `in force: ${formatConfiguration(this.#world.register.configuration)}`);
    if (this.#ended === undefined) this.#lines.push(`the change goes on at ${stepName(this.state)}`);
    return `${this.#lines.join("\n")}\n`;
  }

  #step(event: ChangeEvent): this {
    // Without this limit, a coordinator that loops forever would hang the test rather than fail it.
    if (++this.#steps > stepsMax) throw new Error(`no end after ${stepsMax} events`);
    const step = stepChange(this.state, event, this.#nowMs);
    // Ticks that have no effect are omitted from the transcript.
    const hasChanged = step.effects.length > 0 || stepName(step.state) !== stepName(this.state);
    if (hasChanged || event.kind !== "tick") this.#lines.push(`> ${formatEvent(event)}`);
    return this.#recordStep(step);
  }

  #recordStep({ state, effects }: ChangeStep): this {
    if (this.#state === undefined || stepName(state) !== stepName(this.#state))
      this.#lines.push(`  [${stepName(state)}]`);
    this.#state = state;
    for (const line of formatEffects(effects)) this.#lines.push(`  ${line}`);
    for (const effect of effects) {
      if (effect.kind === "finish") this.#ended = effect.result;
    }
    this.#queue.push(...effects);
    return this;
  }
}

function formatEvent(event: ChangeEvent): string {
  switch (event.kind) {
    case "tick":
    case "abort":
      return event.kind;
    case "probed":
      return `probed ${event.address}: ${event.answer.node} with ${event.answer.stage} store ${event.answer.store}`;
    case "unreachable":
      return `unreachable ${event.address}: ${event.detail}`;
    case "reached":
    case "installed":
      return `${event.kind} ${event.store}`;
    case "decided":
      return `decided ${formatConfiguration(event.link.configuration)}`;
    case "undecided":
      return `undecided: ${event.detail}`;
    case "adopted":
      return `adopted ${event.store} at epoch ${event.epoch}`;
    case "paged": {
      const { keys, last } = event.page;
      return `paged ${event.store} after ${event.after ?? "the start"}: ${keys.join(" ")}${last ? " and no more" : ""}`;
    }
    case "scanned":
      return `scanned ${event.store} after ${event.after ?? "the start"}: ${event.page.keys.join(" ")}`;
    case "filled":
      return `filled ${event.store} with batch ${event.batch}, but for: ${event.refused.join(" ")}`;
    case "copied":
      return `copied ${event.key}`;
    case "noted":
      return `noted level ${event.level} ${event.store}`;
  }
}

/** Formats effects, with one line for each run of effects that differ only in their target store. */
function formatEffects(effects: readonly Effect[]): readonly string[] {
  const lines: { readonly what: string; readonly targets: string[] }[] = [];
  for (const effect of effects) {
    const [what, targets] = formatEffect(effect);
    const last = lines.at(-1);
    if (last?.what === what && targets !== "") last.targets.push(targets);
    else lines.push({ what, targets: targets === "" ? [] : [targets] });
  }
  return lines.map(({ what, targets }) => (targets.length === 0 ? what : `${what} ${targets.join(" ")}`));
}

function formatEffect(effect: Effect): readonly [what: string, whom: string] {
  switch (effect.kind) {
    case "probe":
      return ["probe", `${effect.target.node}@${effect.target.address}`];
    case "announce":
      return [`announce ${effect.progress.phase} to`, effect.member.store];
    case "consult":
      return [`consult the register at epoch ${effect.epoch}`, ""];
    case "decide":
      return [`decide ${formatConfiguration(effect.to)} instead of ${effect.from}`, ""];
    case "install":
    case "adopt":
      return [`${effect.kind} ${formatConfiguration(effect.link.configuration)} at`, effect.member.store];
    case "list":
      return [`list after ${effect.after ?? "the start"} at`, effect.member.store];
    case "copy":
      return [`copy ${effect.keys.join(" ")}${formatStores(", also to", effect.holders)}`, ""];
    case "scan":
      return [
        `scan ${effect.values ? "values" : "a digest"} after ${effect.after ?? "the start"} at`,
        effect.member.store,
      ];
    case "fill":
      return [`fill batch ${effect.batch} with ${effect.copies.keys.join(" ")} at`, effect.member.store];
    case "note":
      return [`note level ${effect.level} at`, effect.member.store];
    case "wake":
      return [`wake at ${effect.atMs}`, ""];
    case "progress": {
      const { phase, epoch, keysDone, keysTotal } = effect.progress;
      return [`progress ${phase} epoch ${epoch} keys ${keysDone}/${keysTotal}`, ""];
    }
    case "finish":
      return [`finish ${formatResult(effect.result)}`, ""];
  }
}

function formatStores(what: string, members: readonly Member[]): string {
  return members.length === 0 ? "" : `${what} ${members.map(({ store }) => store).join(" ")}`;
}

function formatResult(result: ChangeResult): string {
  switch (result.kind) {
    case "done":
      return `done: ${formatConfiguration(result.link.configuration)}`;
    case "refused":
      return `refused ${result.refusal.reason}: ${result.refusal.detail}`;
    case "aborted":
      return `aborted: ${result.detail}; ${formatConfiguration(result.link.configuration)}`;
    case "unknown":
      return `unknown: ${result.detail}`;
  }
}

function formatConfiguration(configuration: Configuration): string {
  const { epoch, id } = configuration;
  const joinStoreIds = (list: readonly Member[]): string => list.map(({ store }) => store).join(" ");
  const sets =
    configuration.kind === "stable"
      ? `stable(${joinStoreIds(configuration.members)})`
      : `joint(${joinStoreIds(configuration.old)} | ${joinStoreIds(configuration.new)})`;
  return `${sets}@${epoch} ${id}${configuration.level === undefined ? "" : ` level ${configuration.level}`}`;
}

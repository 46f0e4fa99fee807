import { type ReadonlySignal, type Signal, computed, signal } from "@preact/signals";
import {
  type Advance,
  type Branch,
  type Command,
  Playback,
  type Run,
  type StageOptions,
  type StageView,
} from "@quorate/simulator/stage";
import { messageOf } from "@quorate/primitives";
import { type SharedRun, encodeLink, decodeLink } from "./link.ts";
import { labels } from "./labels.ts";

/** Virtual milliseconds per real second. */
export const speeds = { slow: 12, normal: 40, fast: 250 } as const;
/** A playback speed. */
export type Speed = keyof typeof speeds;

/** The default cluster. */
export const defaultOptions: StageOptions = { seed: 1, nodes: 3, birth: "form", mode: "flow" };

/** Commands that are shown together with their immediate effects, such as a sent frame or a written batch. */
const commandsWithEffects: ReadonlySet<Command["kind"]> = new Set([
  "deliver",
  "operate",
  "transfer",
  "change",
  "abort",
  "start",
  "resume",
]);

/** The displayed state of the run. */
export interface DisplayState {
  readonly view: StageView;
  readonly run: Run;
  readonly last: number;
  readonly branches: readonly Branch[];
}

/** Holds the displayed state of a run and provides the operations on it. */
export class Controller {
  readonly shown: Signal<DisplayState | undefined> = signal(undefined);
  readonly isRunning: Signal<boolean> = signal(false);
  readonly speed: Signal<Speed> = signal<Speed>("normal");
  /** The message about the last action; empty if it succeeded. */
  readonly message: Signal<string> = signal("");
  /** The displayed time, which advances smoothly between steps. */
  readonly drawnMs: Signal<number> = signal(0);
  readonly view: ReadonlySignal<StageView | undefined> = computed(() => this.shown.value?.view);
  #playback: Playback | undefined;
  /** Resolves when all queued actions have been displayed. */
  #settled: Promise<unknown> = Promise.resolve();
  #wasBusy = false;
  #pendingMs = 0;

  /** The playback, which provides the run's history; undefined until the cluster has been created. */
  get playback(): Playback | undefined {
    return this.#playback;
  }

  /** Opens the run encoded in a link, or a new run if `text` is empty. */
  open(text: string): Promise<void> {
    return this.#trackPending(async () => {
      const fresh: SharedRun = { run: { options: defaultOptions, commands: [] }, at: 0 };
      let problem = "";
      try {
        await this.#switchBranch(text === "" ? fresh : await decodeLink(text));
      } catch (error) {
        problem = labels.badLink(messageOf(error));
        await this.#switchBranch(fresh);
      }
      this.message.value = problem;
    });
  }

  /** Starts a new run. */
  startRun(options: StageOptions): Promise<void> {
    this.isRunning.value = false;
    return this.#trackPending(() => this.#switchBranch({ run: { options, commands: [] }, at: 0 }));
  }

  /** Waits for queued actions, then encodes the current view as a link. */
  async createLink(): Promise<string> {
    await this.#settled;
    const { shown } = this;
    return shown.value === undefined ? "" : encodeLink({ run: shown.value.run, at: shown.value.view.step });
  }

  /** Executes a command at the cursor. Shows a message and resolves with false if the command is rejected. */
  execute(command: Command): Promise<boolean> {
    return this.#trackPending(async () => {
      const rejection = await this.#playback?.do(command);
      this.message.value = rejection === undefined ? "" : labels.cannot(rejection);
      if (rejection === undefined && commandsWithEffects.has(command.kind))
        await this.#playback?.advance({ kind: "consequences" });
      this.refreshDisplay();
      return rejection === undefined;
    });
  }

  /** Advances the run, and shows a message if it has reached its maximum length. */
  advance(how: Advance): Promise<void> {
    return this.#trackPending(async () => {
      const hasAdvanced = await this.#playback?.advance(how);
      if (hasAdvanced === false && how.kind === "event") this.message.value = labels.full;
      this.refreshDisplay();
    });
  }

  goTo(step: number): Promise<void> {
    this.isRunning.value = false;
    return this.#trackPending(async () => {
      await this.#playback?.goTo(step);
      this.refreshDisplay();
    });
  }

  switchBranch(branch: Branch): Promise<void> {
    this.isRunning.value = false;
    return this.#trackPending(async () => {
      await this.#playback?.take(branch);
      this.refreshDisplay();
    });
  }

  /** Starts or stops playback. Playback stops automatically when the pending work has finished. */
  togglePlayback(): void {
    this.isRunning.value = !this.isRunning.value;
    this.#pendingMs = 0;
    this.#wasBusy = false;
  }

  /** Advances playback. `elapsedMs` is the real time since the previous call. */
  async tick(elapsedMs: number): Promise<void> {
    const view = this.view.value;
    if (!this.isRunning.value || view === undefined) return;
    this.#pendingMs += (Math.min(elapsedMs, 200) / 1000) * speeds[this.speed.value];
    const wholeMs = Math.floor(this.#pendingMs);
    if (wholeMs > 0) {
      const before = view.nowMs;
      const hasAdvanced = await this.#playback?.advance({ kind: "time", ms: wholeMs });
      const after = this.#playback?.view.nowMs ?? before;
      // Time does not advance while no event is due. The remainder carries over to the next event.
      if (hasAdvanced === true) this.#pendingMs -= Math.max(0, after - before);
      this.#pendingMs = Math.max(0, this.#pendingMs);
      if (hasAdvanced === true) this.refreshDisplay();
    }
    const { isQuiet } = this.view.value ?? { isQuiet: true };
    if (isQuiet && this.#wasBusy) this.isRunning.value = false;
    this.#wasBusy = !isQuiet;
    this.drawnMs.value = (this.view.value?.nowMs ?? 0) + (this.isRunning.value ? this.#pendingMs : 0);
  }

  #trackPending<Result>(execute: () => Promise<Result>): Promise<Result> {
    const work = execute();
    this.#settled = Promise.allSettled([this.#settled, work]);
    return work;
  }

  async #switchBranch({ run, at }: SharedRun): Promise<void> {
    this.#playback = await Playback.open(run, at);
    this.refreshDisplay();
  }

  /** Displays the playback's current state. Needed only after advancing the playback directly. */
  refreshDisplay(): void {
    const playback = this.#playback;
    if (playback === undefined) return;
    const { view, run, last, branches } = playback;
    this.shown.value = { view, run, last, branches };
    this.drawnMs.value = view.nowMs + (this.isRunning.value ? this.#pendingMs : 0);
    if (view.violation !== undefined) this.isRunning.value = false;
  }
}

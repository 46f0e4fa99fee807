import { BoundedMap, Semaphore } from "@quorate/primitives";
import { type Command, type Run, checkCommand, stageLimits } from "./command.ts";
import { type Chronicle, Stage } from "./stage.ts";
import type { StageView } from "./view.ts";

/**
 * How far {@link Playback.advance} runs: one event, until a frame arrives, until the cluster is idle, or for a
 * duration.
 */
export type Advance =
  | { readonly kind: "event" }
  | { readonly kind: "arrival" }
  /** Runs all events that are due immediately. In `held` mode, this includes the resulting disk syncs. */
  | { readonly kind: "consequences" }
  | { readonly kind: "quiet" }
  | { readonly kind: "time"; readonly ms: number };

/** An earlier version of a run, saved when a new command was issued after stepping back. */
export interface Branch {
  readonly run: Run;
  /** The furthest step that the branch reached. */
  readonly last: number;
  /** The step at which the next run diverged from this branch. */
  readonly leftAt: number;
}

/** Limits on saved branches and cached views. Correctness depends on neither. */
const branchesMax = 20;
const viewsMax = 3000;
/** Limits on advancing until the cluster is idle. */
const quietStepsMax = 3000;
const quietMsMax = 8000;
/** An event due within this time of the previous one counts as its consequence. Disk syncs take no longer. */
const consequenceMs = 2;
const consequencesMax = 300;

/** A run with a cursor that moves forward and backward. Concurrent method calls are serialized. */
export class Playback {
  #run: Run;
  #stage: Stage;
  #view: StageView;
  /** The history of the run, at the furthest step for which it was computed. */
  #chronicle: { readonly step: number; readonly value: Chronicle };
  #last: number;
  #branches: readonly Branch[] = [];
  readonly #views = new BoundedMap<number, StageView>(viewsMax);
  readonly #mutex = new Semaphore(1);

  private constructor(run: Run, stage: Stage) {
    this.#run = run;
    this.#stage = stage;
    this.#view = stage.view();
    this.#chronicle = { step: 0, value: stage.chronicle() };
    this.#last = 0;
  }

  /** Opens a run with the cursor at step `at`. Rejects with a TypeError if a command cannot be applied at its step. */
  static async open(run: Run, at: number = 0): Promise<Playback> {
    const playback = new Playback(run, await Stage.open(run.options));
    const last = Math.min(stageLimits.steps, Math.max(at, (run.commands.at(-1)?.at ?? -1) + 1));
    await playback.#replayUntil(last);
    await playback.goTo(at);
    return playback;
  }

  get run(): Run {
    return this.#run;
  }

  /** The state of the simulation at the cursor. */
  get view(): StageView {
    return this.#view;
  }

  /** The cursor position, as the number of preceding steps. */
  get at(): number {
    return this.#view.step;
  }

  /** The furthest step of this run so far. */
  get last(): number {
    return this.#last;
  }

  /** The saved branches, oldest first. */
  get branches(): readonly Branch[] {
    return this.#branches;
  }

  /** The events of the whole run, including those after the cursor. */
  get chronicle(): Chronicle {
    const { step } = this.#stage;
    if (step === this.#last && this.#chronicle.step !== step) {
      this.#chronicle = { step, value: this.#stage.chronicle() };
    }
    return this.#chronicle.value;
  }

  /** Moves the cursor to a step of this run, at most {@link last}. */
  goTo(step: number): Promise<void> {
    return this.#mutex.run(() => this.#seek(Math.max(0, Math.min(step, this.#last))));
  }

  /** Advances from the cursor, keeping the later commands of the run. Resolves to false if no step was possible. */
  advance(how: Advance): Promise<boolean> {
    return this.#mutex.run(async () => {
      await this.#moveSimulationTo(this.at);
      const isEnough = this.#stopConditionFor(how);
      let isMoved = false;
      while (!isEnough() && (await this.#step())) isMoved = true;
      this.#updateView();
      return isMoved;
    });
  }

  /**
   * Applies a command at the cursor. If the run has later commands, it is saved as a branch first. Resolves to the
   * reason if the command cannot be applied. Throws a TypeError if the command is malformed.
   */
  do(command: Command): Promise<string | undefined> {
    checkCommand(command, "command");
    return this.#mutex.run(async () => {
      await this.#moveSimulationTo(this.at);
      const at = this.#stage.step;
      const isLater = this.#run.commands.some((placed) => placed.at >= at);
      if (this.#run.commands.length >= stageLimits.commands)
        return `a run can have at most ${stageLimits.commands} commands`;
      const rejection = await this.#stage.apply(command);
      if (rejection !== undefined) return rejection;
      if (isLater) this.#saveBranch(at);
      const before = this.#run.commands.filter((placed) => placed.at < at);
      this.#run = { ...this.#run, commands: [...before, { at, command }] };
      for (const step of this.#views.keys()) if (step > at) this.#views.delete(step);
      this.#last = this.#stage.step;
      this.#chronicle = { step: this.#last, value: this.#stage.chronicle() };
      this.#updateView();
      return undefined;
    });
  }

  /** Switches to a branch, at the step where it diverged. The current run is saved as a branch. */
  take(branch: Branch): Promise<void> {
    return this.#mutex.run(async () => {
      this.#saveBranch(this.at);
      this.#branches = this.#branches.filter((each) => each !== branch);
      this.#run = branch.run;
      this.#views.clear();
      this.#last = 0;
      this.#stage = await Stage.open(branch.run.options);
      await this.#replayUntil(branch.last);
      await this.#seek(branch.leftAt);
    });
  }

  #saveBranch(leftAt: number): void {
    const branch = { run: this.#run, last: this.#last, leftAt };
    this.#branches = [...this.#branches, branch].slice(-branchesMax);
  }

  async #seek(step: number): Promise<void> {
    const known = this.#views.get(step);
    if (known === undefined) await this.#replayUntil(step);
    else this.#view = known;
  }

  /**
   * Moves the simulation to `step`. A running simulation cannot be copied, so an earlier step is replayed from the
   * start.
   */
  async #moveSimulationTo(step: number): Promise<void> {
    if (step < this.#stage.step) {
      // Reading the event history caches it, so that later events stay available after the replay.
      void this.chronicle;
      this.#stage = await Stage.open(this.#run.options);
    }
    while (this.#stage.step < step && (await this.#step()));
  }

  async #replayUntil(last: number): Promise<void> {
    await this.#moveSimulationTo(last);
    this.#updateView();
  }

  /** Runs the next step: the command at this position, or else one event. */
  async #step(): Promise<boolean> {
    const { step } = this.#stage;
    const placed = this.#run.commands.find(({ at }) => at === step);
    if (placed === undefined) {
      if (!(await this.#stage.next())) return false;
    } else {
      const rejection = await this.#stage.apply(placed.command);
      if (rejection !== undefined)
        throw new TypeError(`cannot apply the ${placed.command.kind} command at step ${step}: ${rejection}`);
    }
    this.#last = Math.max(this.#last, this.#stage.step);
    return true;
  }

  #stopConditionFor(how: Advance): () => boolean {
    const stage = this.#stage;
    const { step, arrivals, nowMs } = stage;
    const hasEventDueBy = (ms: number) => (stage.nextAtMs ?? Number.POSITIVE_INFINITY) <= ms;
    switch (how.kind) {
      case "event":
        return () => stage.step > step;
      case "arrival":
        return () => stage.arrivals > arrivals || stage.step - step >= quietStepsMax;
      case "consequences":
        // In `flow` mode, waiting for disk syncs would let frames arrive.
        return () =>
          !hasEventDueBy(stage.mode === "held" ? stage.nowMs + consequenceMs : nowMs) ||
          stage.step - step >= consequencesMax;
      case "quiet":
        return () => stage.isQuiet || stage.step - step >= quietStepsMax || stage.nowMs - nowMs >= quietMsMax;
      case "time":
        return () => !hasEventDueBy(nowMs + how.ms);
    }
  }

  /** Updates and caches the view of the current step. */
  #updateView(): void {
    this.#view = this.#stage.view();
    this.#views.set(this.#stage.step, this.#view);
  }
}

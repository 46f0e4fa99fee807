import { type ReadonlySignal, type Signal, computed, effect, signal } from "@preact/signals";
import { type Verdict, checkLinearizability } from "../search/index.ts";
import type { Lesson } from "../lessons/index.ts";
import { type Run, RunLinkError, decodeRun, encodeRun } from "../run/index.ts";
import { type Preset, findPreset, presets } from "../texts/presets.ts";
import { announce, showToast } from "../ui/announce.ts";
import { type Route, hashOf, replaceHash } from "../ui/routes.ts";
import { type Chosen, type Scenario, type Texts, findChosenValues } from "../world/index.ts";
import { Commands } from "./commands.ts";
import { LessonProgress, initialScenarioOf } from "./lesson-progress.ts";
import { performInstruction } from "./perform-instruction.ts";
import { ViolationSearch } from "./violation-search.ts";
import { Player } from "./player.ts";
import { type Draft, saveDraft, loadDraft } from "./draft.ts";
import { type SessionSnapshot, Session, areSourcesEqual } from "./session.ts";
import { labels } from "./labels.ts";

/** The tabs of the phone layout. */
export const tabs = ["code", "network", "state", "time"] as const;
export type Tab = (typeof tabs)[number];

/** The debounce delay and the maximum hash length for automatic URL updates. */
const urlDebounceMs = 1000;
const hashLengthMax = 8000;

/** The state shared by the components of code mode. */
export class Page {
  readonly session: Session;
  readonly player: Player;
  readonly commands: Commands;
  readonly violationSearch: ViolationSearch;
  readonly tab: Signal<Tab> = signal<Tab>("code");
  /** The linearizability verdict for the history up to the cursor. */
  readonly verdict: ReadonlySignal<Verdict>;
  readonly lessonProgress: LessonProgress;
  /** The values chosen up to the cursor, whether or not any process knows it. */
  readonly chosen: ReadonlySignal<readonly Chosen[]>;
  /** The preset that the source equals or was derived from. */
  readonly preset: ReadonlySignal<Preset>;
  readonly showHelp: () => void;
  readonly #chosen: Signal<Preset>;
  /** The default run, which needs no URL hash. */
  readonly #defaultRun: Run;
  /** The run that a lesson replaced; undefined if that was the unmodified default run. */
  #beforeLesson: SessionSnapshot | undefined;
  #draft: Draft | undefined = loadDraft();

  constructor(showHelp: () => void) {
    const [preset] = presets;
    if (preset === undefined) throw new RangeError("no examples are defined");
    this.#chosen = signal(preset);
    this.session = new Session(scenarioOf(preset));
    this.#defaultRun = this.session.run.peek();
    this.player = new Player(this.session);
    this.commands = new Commands(this.session, this.player, (pressed) => this.lessonProgress.recordPress(pressed));
    this.showHelp = showHelp;
    const { session } = this;
    this.preset = computed(() => findPresetBySource(session.run.value.scenario.texts) ?? this.#chosen.value);
    this.violationSearch = new ViolationSearch(session, this.player, () => this.preset.peek().rightEngine);
    this.chosen = computed(() => findChosenValues(session.compiled.value, session.history.value));
    const operations = computed(() => session.world.value.operations);
    this.verdict = computed(() => {
      // Most steps change no operation, so the verdict can be reused.
      const judged = operations.value;
      return checkLinearizability(session.compiled.peek(), {
        operations: judged,
        generals: session.world.peek().generals,
      });
    });
    this.lessonProgress = new LessonProgress(session, this.violationSearch, this.verdict);
    // Keyboard shortcuts act on the selected client, so the selection follows the lesson.
    effect(() => {
      const hint = this.lessonProgress.hint.value;
      if (hint?.kind !== "general") return;
      this.selectClient(session.world.peek().generals.findIndex(({ name }) => name === hint.general));
    });
  }

  /** Starts a new run and discards the previous search result. */
  startRun(scenario: Scenario): void {
    this.player.stop();
    this.violationSearch.reset();
    const problems = this.session.startRun(scenario);
    if (problems.length > 0) this.session.problems.value = problems;
  }

  /** Starts a new run from a preset. */
  beginPreset(id: string): void {
    const preset = findPreset(id);
    if (preset === undefined) return;
    this.#chosen.value = preset;
    this.startRun(scenarioOf(preset));
    announce(preset.words);
  }

  /** Restores the previous run. */
  undo(): void {
    this.player.stop();
    this.violationSearch.reset();
    this.session.undoEdit();
  }

  /** Starts a lesson from the beginning and updates the URL. */
  beginLesson(lesson: Lesson): void {
    if (this.lessonProgress.lesson.peek() === undefined) this.#beforeLesson = this.#snapshotIfModified();
    this.lessonProgress.leave();
    this.#chosen.value = findPreset(lesson.preset) ?? this.#chosen.peek();
    this.startRun(initialScenarioOf(lesson));
    this.session.selected.value = 0;
    this.lessonProgress.begin(lesson);
    replaceHash(hashOf({ kind: "lesson", id: lesson.id }));
  }

  /** Performs the next action of the lesson. */
  performNextAction(): void {
    const hint = this.lessonProgress.hint.peek();
    if (hint !== undefined && !performInstruction(this, hint)) showToast(labels.stepLeft);
  }

  /** Restarts the lesson and replays its first `position` actions, which also discards any deviation from them. */
  rewindLesson(position: number): void {
    const { lesson, hint } = this.lessonProgress;
    const active = lesson.peek();
    if (active === undefined) return;
    this.beginLesson(active);
    for (
      let next = hint.peek();
      next !== undefined && this.lessonProgress.position.peek() < position;
      next = hint.peek()
    ) {
      if (!performInstruction(this, next)) return;
    }
  }

  /** Returns to the start of the current step, or from there to the start of the previous one. */
  rewindStep(): void {
    const { lesson, done, followed, position } = this.lessonProgress;
    const previous = lesson.peek()?.steps[done.peek() - 1]?.instructions.length ?? 0;
    this.rewindLesson(position.peek() - (followed.peek() || previous));
  }

  /** Performs the remaining actions of the lesson's current step. */
  performStep(): void {
    const { lesson, done, followed } = this.lessonProgress;
    const before = done.peek();
    const left = lesson.peek()?.steps[before]?.instructions.slice(followed.peek()) ?? [];
    const isDone = left.every((instruction) => performInstruction(this, instruction));
    if (done.peek() > before) followed.value = 0;
    else if (!isDone) showToast(labels.stepLeft);
  }

  /** Ends the active lesson, if any, and restores the run that it replaced. */
  leaveLesson(): void {
    if (this.lessonProgress.lesson.peek() === undefined) return;
    this.player.stop();
    this.lessonProgress.leave();
    const before = this.#beforeLesson;
    this.#beforeLesson = undefined;
    if (before !== undefined) this.session.restore(before);
  }

  #snapshotIfModified(): SessionSnapshot | undefined {
    const present = this.session.snapshot();
    const isUntouched = present.run === this.#defaultRun && areSourcesEqual(present.drafts, present.run.scenario.texts);
    return isUntouched ? undefined : present;
  }

  /** Navigates to a route. */
  navigate(route: Route): void {
    location.hash = hashOf(route);
  }

  async openLink(text: string): Promise<void> {
    this.player.stop();
    try {
      const run = await decodeRun(text);
      this.leaveLesson();
      this.violationSearch.reset();
      // If the run is already shown, as after the browser's Back button, keep its state.
      if (text === (await encodeRun(this.session.run.peek()))) return;
      const problems = this.session.replaceRun(run);
      if (problems.length > 0) showToast(labels.brokenLink(problems[0]?.message ?? ""));
      this.restoreDraft();
    } catch (error) {
      if (!(error instanceof RunLinkError)) throw error;
      showToast(labels.brokenLink(error.message));
    }
  }

  /** Saves the editor contents across reloads while they differ from the running source. */
  saveDraft(): void {
    saveDraft({ base: this.session.run.value.scenario.texts, texts: this.session.drafts.value });
  }

  /** Restores the saved draft to the editors if it was based on the run's source. */
  restoreDraft(): void {
    const draft = this.#draft;
    this.#draft = undefined;
    if (draft === undefined || !areSourcesEqual(draft.base, this.session.run.peek().scenario.texts)) return;
    this.session.drafts.value = draft.texts;
    this.session.applyDrafts();
  }

  /**
   * Writes the run to the URL after a debounce delay, so that a reload restores it. Does nothing during a lesson.
   * Returns a function that cancels the write.
   */
  scheduleUrlUpdate(run: Run): () => void {
    if (run === this.#defaultRun) return () => {};
    const timer = setTimeout(() => void this.#updateUrl(run), urlDebounceMs);
    return () => clearTimeout(timer);
  }

  async #updateUrl(run: Run): Promise<void> {
    const text = await encodeRun(run);
    if (run !== this.session.run.peek() || this.lessonProgress.lesson.peek() !== undefined) return;
    // A stale URL would restore an older run after a reload.
    replaceHash(hashOf(text.length <= hashLengthMax ? { kind: "run", text } : { kind: "code" }));
  }

  /** Applies pending edits, then returns a link that encodes the whole run. */
  async createLink(): Promise<string> {
    this.session.applyDrafts();
    return hashOf({ kind: "run", text: await encodeRun(this.session.run.peek()) });
  }

  /** Selects the client process at this index, if it exists. */
  selectClient(general: number): void {
    if (general in this.session.world.peek().generals) this.session.selected.value = general;
  }
}

/** The initial scenario of a preset. */
export function scenarioOf({ engine, machine, generals, acceptors }: Preset): Scenario {
  return { texts: { engine, machine }, generals, acceptors };
}

/** The preset with exactly this source. */
export function findPresetBySource({ engine, machine }: Texts): Preset | undefined {
  return presets.find((preset) => preset.engine === engine && preset.machine === machine);
}

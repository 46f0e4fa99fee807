import { type ReadonlySignal, type Signal, batch, computed, effect, signal } from "@preact/signals";
import { type Verdict, checkLinearizability } from "../search/index.ts";
import type { Lesson } from "../lessons/index.ts";
import { type Run, RunLinkError, decodeRun, encodeRun, serializeRun } from "../run/index.ts";
import { type Preset, findPreset, presets } from "../texts/presets.ts";
import { announce, showToast } from "../ui/announce.ts";
import { recordPendingUrl } from "../ui/pending-url.ts";
import { type LessonRoute, type Route, hashOf, replaceHash } from "../ui/routes.ts";
import { type Chosen, type Scenario, type Texts, findChosenValues } from "../world/index.ts";
import { Commands } from "./commands.ts";
import { type LessonPlace, LessonProgress, initialScenarioOf } from "./lesson-progress.ts";
import { performInstruction } from "./perform-instruction.ts";
import { ViolationSearch } from "./violation-search.ts";
import { Player } from "./player.ts";
import { type Draft, saveDraft, loadDraft, loadRun, saveRun } from "./draft.ts";
import { type SessionSnapshot, Session, areSourcesEqual, earlierMax } from "./session.ts";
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
  /** The run with which the active lesson began, which needs no place in the URL. */
  #lessonStart: Run | undefined;
  /** The runs of the active lesson that edits have replaced, oldest first. */
  readonly #beforeEdits: Signal<readonly { readonly snapshot: SessionSnapshot; readonly place: LessonPlace }[]> =
    signal([]);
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

  /** Restarts the run with the editor contents, if they compile and differ from its source. */
  applyEdits(): void {
    const before = this.session.snapshot();
    const place = this.lessonProgress.place();
    this.session.applyDrafts();
    if (this.session.run.peek() === before.run || before.run.moments.length === 1) return;
    const snapshot = { ...before, drafts: before.run.scenario.texts };
    this.#beforeEdits.value = [...this.#beforeEdits.peek(), { snapshot, place }].slice(-earlierMax);
  }

  /** Whether {@link undo} has anything to restore. A component that reads it renders again when it changes. */
  get canUndo(): boolean {
    if (this.lessonProgress.lesson.value === undefined) return this.session.earlier.value.length > 0;
    return this.#beforeEdits.value.length > 0 || this.lessonProgress.isEdited.value;
  }

  /** Restores the previous run. In a lesson, that is the run before the last edit, or else the lesson's own code. */
  undo(): void {
    this.player.stop();
    this.violationSearch.reset();
    const lesson = this.lessonProgress.lesson.peek();
    if (lesson === undefined) return this.session.undoEdit();
    const last = this.#beforeEdits.peek().at(-1);
    if (last === undefined) return void this.openLesson(lesson, { position: this.lessonProgress.position.peek() });
    batch(() => {
      this.#beforeEdits.value = this.#beforeEdits.peek().slice(0, -1);
      this.session.restore(last.snapshot);
      this.lessonProgress.returnTo(last.place);
    });
  }

  /** Starts a lesson from the beginning, with its own code. */
  beginLesson(lesson: Lesson): void {
    if (this.lessonProgress.lesson.peek() === undefined) this.#beforeLesson = this.#snapshotIfModified();
    this.#beforeEdits.value = [];
    this.#startLesson(lesson, initialScenarioOf(lesson));
  }

  #startLesson(lesson: Lesson, scenario: Scenario): void {
    this.lessonProgress.leave();
    this.#chosen.value = findPreset(lesson.preset) ?? this.#chosen.peek();
    this.startRun(scenario);
    this.session.selected.value = 0;
    this.#lessonStart = this.session.run.peek();
    this.lessonProgress.begin(lesson);
  }

  /** Opens a lesson at the position, and with the run, that its link names. */
  async openLesson(lesson: Lesson, { position = 0, run }: Pick<LessonRoute, "position" | "run">): Promise<void> {
    this.beginLesson(lesson);
    if ((await this.#replayLesson(position)) && run !== undefined) await this.#showRun(run);
  }

  /** Performs the next action of the lesson. */
  performNextAction(): void {
    const hint = this.lessonProgress.hint.peek();
    if (hint !== undefined && !performInstruction(this, hint)) showToast(labels.stepLeft);
  }

  /**
   * Restarts the lesson and replays its first `position` actions, which also discards any deviation from them. Edits of
   * the code are kept.
   */
  rewindLesson(position: number): void {
    const active = this.lessonProgress.lesson.peek();
    if (active === undefined) return;
    this.applyEdits();
    this.#startLesson(active, { ...initialScenarioOf(active), texts: this.session.run.peek().scenario.texts });
    void this.#replayLesson(position);
  }

  /** Performs the lesson's actions up to `target`. Resolves with false if the user has left the lesson meanwhile. */
  async #replayLesson(target: number): Promise<boolean> {
    const { lesson, hint, position } = this.lessonProgress;
    const start = this.#lessonStart;
    for (let next = hint.peek(); next !== undefined && position.peek() < target; next = hint.peek()) {
      if (!performInstruction(this, next)) break;
      if (this.violationSearch.state.peek().kind !== "running") continue;
      // The next action needs the counterexample.
      await this.violationSearch.ended;
      if (this.#lessonStart !== start || lesson.peek() === undefined) return false;
    }
    return true;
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

  /** Opens an encoded run in the Code view. */
  async openLink(text: string): Promise<void> {
    await this.#showRun(text, () => {
      this.leaveLesson();
      this.violationSearch.reset();
    });
  }

  /** Opens the Code view with the current run, or after a reload with the one that this tab saved. */
  async openCode(): Promise<void> {
    const isInLesson = this.lessonProgress.lesson.peek() !== undefined;
    const hasOwnRun = isInLesson ? this.#beforeLesson !== undefined : this.session.run.peek() !== this.#defaultRun;
    const saved = hasOwnRun ? undefined : loadRun();
    this.leaveLesson();
    if (saved !== undefined) await this.#showRun(saved);
    this.restoreDraft();
  }

  async #showRun(text: string, onDecoded?: () => void): Promise<void> {
    this.player.stop();
    try {
      const run = await decodeRun(text);
      onDecoded?.();
      const shown = this.session.run.peek();
      // If the run is already shown, as after the browser's Back button, keep its state.
      if (text === (await encodeRun(shown))) return;
      // A new scenario object would discard the result of a lesson's search.
      const isSame = JSON.stringify(run.scenario) === JSON.stringify(shown.scenario);
      const problems = this.session.replaceRun(isSame ? { ...run, scenario: shown.scenario } : run);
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
   * Keeps the URL and the tab's storage up to date, so that a reload restores the run and the lesson's position. Call
   * it in an effect. Returns a function that cancels the pending write.
   */
  scheduleUrlUpdate(): () => void {
    const run = this.session.run.value;
    const lesson = this.lessonProgress.lesson.value;
    // The position is part of the URL, so the effect must depend on it.
    void this.lessonProgress.position.value;
    if (run === this.#defaultRun) return () => {};
    this.#recordPendingUrl();
    const pending = new AbortController();
    const writeRun = async (): Promise<void> => {
      const text = await encodeRun(run);
      if (!pending.signal.aborted) replaceHash(hashOf(this.#routeOf(text.length <= hashLengthMax ? text : undefined)));
    };
    const writeAtOnce = async (): Promise<void> => {
      if (lesson !== undefined) return await writeRun();
      const text = await encodeRun(run);
      if (run === this.session.run.peek()) saveRun(text);
    };
    // One timer covers all actions of a replay, because browsers limit how often the URL may change.
    const timers = [setTimeout(() => void writeAtOnce()), setTimeout(() => void writeRun(), urlDebounceMs)];
    return () => {
      pending.abort();
      for (const timer of timers) clearTimeout(timer);
    };
  }

  #recordPendingUrl(): void {
    const route = this.#routeOf("");
    // The start of a lesson needs no run.
    if (route.kind === "lesson" && route.run === undefined) return;
    recordPendingUrl(hashOf(route), serializeRun(this.session.run.peek()));
  }

  /** The route of the current view, with its run if that is given in encoded form. */
  #routeOf(text: string | undefined): Route {
    const lesson = this.lessonProgress.lesson.peek();
    if (lesson === undefined) return text === undefined ? { kind: "code" } : { kind: "run", text };
    const route = { kind: "lesson", id: lesson.id, position: this.lessonProgress.position.peek() } as const;
    const isAtStart = this.session.run.peek() === this.#lessonStart && !this.lessonProgress.isEdited.peek();
    return text === undefined || isAtStart ? route : { ...route, run: text };
  }

  /** Applies pending edits, then returns a link that encodes the whole run, and the position in the lesson. */
  async createLink(): Promise<string> {
    this.applyEdits();
    return hashOf(this.#routeOf(await encodeRun(this.session.run.peek())));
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

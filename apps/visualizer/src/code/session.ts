import { type ReadonlySignal, type Signal, batch, computed, signal } from "@preact/signals";
import type { Problem } from "../language/index.ts";
import {
  ReplayCache,
  ImpossibleMomentError,
  RunTooLongError,
  currentBranch,
  appendAction,
  withCursorAt,
  newRun,
  pathTo,
} from "../run/index.ts";
import type { Run } from "../run/index.ts";
import { announce, showToast } from "../ui/announce.ts";
import {
  type Action,
  type WorldEvent,
  type Message,
  type Scenario,
  type CompiledScenario,
  type Texts,
  type World,
  apply,
  compileScenario,
} from "../world/index.ts";
import { describeEvent, proposerOwners } from "./describe.ts";
import { labels } from "./labels.ts";

/** A run and the objects needed to display it. */
export interface LoadedRun {
  readonly run: Run;
  readonly compiled: CompiledScenario;
  readonly replayCache: ReplayCache;
}

/** A replaced run and the editor contents at that time. */
export interface SessionSnapshot extends LoadedRun {
  readonly drafts: Texts;
}

/** How many earlier runs are kept for Undo. */
export const earlierMax = 10;

/** The state of the code page, as signals. It holds one run at a time. */
export class Session {
  readonly loaded: Signal<LoadedRun>;
  /** The replaced runs, oldest first. */
  readonly earlier: Signal<readonly SessionSnapshot[]> = signal([]);
  /** The editor contents. While they have errors, the run continues with its own source. */
  readonly drafts: Signal<Texts>;
  readonly problems: Signal<readonly Problem[]> = signal([]);
  /** The index of the client that keyboard shortcuts and the phone toolbar act on. */
  readonly selected: Signal<number> = signal(0);
  readonly messageId: Signal<number | undefined> = signal(undefined);

  readonly run: ReadonlySignal<Run> = computed(() => this.loaded.value.run);
  readonly compiled: ReadonlySignal<CompiledScenario> = computed(() => this.loaded.value.compiled);
  readonly world: ReadonlySignal<World> = computed(() => {
    const { run, replayCache } = this.loaded.value;
    return replayCache.worldAt(run, run.cursor);
  });
  /** The simulation state one step earlier, used to detect changes. */
  readonly before: ReadonlySignal<World> = computed(() => {
    const { run, replayCache } = this.loaded.value;
    return replayCache.worldAt(run, run.moments[run.cursor]?.parent ?? run.cursor);
  });
  readonly events: ReadonlySignal<readonly WorldEvent[]> = computed(() => {
    const { run, replayCache } = this.loaded.value;
    return replayCache.eventsAt(run, run.cursor);
  });
  /** The ids of the run tree's nodes from the start to the cursor. */
  readonly path: ReadonlySignal<readonly number[]> = computed(() => pathTo(this.run.value, this.run.value.cursor));
  /** All events from the start to the cursor, in order. */
  readonly history: ReadonlySignal<readonly WorldEvent[]> = computed(() => {
    const { run, replayCache } = this.loaded.value;
    return this.path.value.flatMap((id) => replayCache.eventsAt(run, id));
  });
  /** The ids of the run tree's nodes from the start, through the cursor, to the end of its branch. */
  readonly branch: ReadonlySignal<readonly number[]> = computed(() => currentBranch(this.run.value));
  /** Maps each proposer id to the index of its client process. */
  readonly owners: ReadonlySignal<readonly number[]> = computed(() => {
    const { moments, scenario } = this.run.value;
    const actions = this.path.value.map((id) => moments[id]?.action);
    return proposerOwners(
      scenario.generals,
      actions.flatMap((action) => (action?.kind === "restart-general" ? [action.general] : [])),
    );
  });
  readonly message: ReadonlySignal<Message | undefined> = computed(() => {
    const { network } = this.world.value;
    return network.find(({ id }) => id === this.messageId.value) ?? network[0];
  });

  /** Throws a RangeError if the source has errors: the initial scenario must compile. */
  constructor(scenario: Scenario) {
    const result = compileScenario(scenario);
    if (result.kind === "problems") throw new RangeError(result.problems.map(({ message }) => message).join("; "));
    const { compiled } = result;
    this.loaded = signal({ run: newRun(scenario), compiled, replayCache: new ReplayCache(compiled) });
    this.drafts = signal(scenario.texts);
  }

  /** Applies an action. If it is not currently possible, reports the reason and returns false. */
  perform(action: Action): boolean {
    return this.performAll([action]);
  }

  /** Applies actions in order until one is not possible. */
  performAll(actions: readonly Action[]): boolean {
    const { compiled, replayCache } = this.loaded.peek();
    let { run } = this.loaded.peek();
    const descriptions: string[] = [];
    let rejection: string | undefined;
    for (const action of actions) {
      const applied = apply(compiled, replayCache.worldAt(run, run.cursor), action);
      if (applied.kind === "impossible") {
        rejection = applied.why;
        break;
      }
      const next = tryExtend(run, action);
      if (typeof next === "string") {
        rejection = next;
        break;
      }
      run = next;
      descriptions.push(...applied.events.flatMap((event) => describeEvent(event, applied.world) ?? []));
    }
    this.loaded.value = { compiled, replayCache, run };
    if (descriptions.length > 0) announce(descriptions.slice(-4).join(". "));
    if (rejection !== undefined) showToast(rejection);
    return rejection === undefined;
  }

  /**
   * Applies the actions that `choose` returns, at most `maxCount` times, until it returns none. `choose` also receives
   * the events of the previous step.
   */
  performWhile(maxCount: number, choose: (world: World, events: readonly WorldEvent[]) => Action | undefined): void {
    const { compiled, replayCache } = this.loaded.peek();
    let { run } = this.loaded.peek();
    for (let count = 0; count < maxCount; count++) {
      const action = choose(replayCache.worldAt(run, run.cursor), replayCache.eventsAt(run, run.cursor));
      const next = action === undefined ? undefined : tryExtend(run, action);
      if (typeof next === "string") showToast(next);
      if (next === undefined || typeof next === "string") break;
      run = next;
    }
    this.loaded.value = { compiled, replayCache, run };
  }

  jumpToStep(id: number): void {
    const { run, replayCache, compiled } = this.loaded.peek();
    const next = withCursorAt(run, id);
    try {
      replayCache.worldAt(next, id);
    } catch (error) {
      if (!(error instanceof ImpossibleMomentError)) throw error;
      showToast(labels.brokenMoment(error.why));
      return;
    }
    this.loaded.value = { run: next, replayCache, compiled };
    announce(labels.momentOf(this.path.peek().length - 1, this.branch.peek().length - 1));
  }

  /** Moves the cursor `by` steps along the branch. Returns false if it cannot move. */
  moveCursor(by: number): boolean {
    const branchIds = this.branch.peek();
    const at = this.path.peek().length - 1;
    const id = branchIds[Math.min(branchIds.length - 1, Math.max(0, at + by))];
    if (id === undefined || id === this.run.peek().cursor) return false;
    this.jumpToStep(id);
    return this.run.peek().cursor === id;
  }

  /** The number of steps from the start of the run to this node. */
  depthOf(id: number): number {
    return pathTo(this.run.peek(), id).length - 1;
  }

  /**
   * Shows a run, which may come from a link, up to its first impossible action. Edits are kept if the running source is
   * unchanged. Returns the errors in the source.
   */
  openRun(run: Run): readonly Problem[] {
    const result = compileScenario(run.scenario);
    if (result.kind === "problems") return result.problems;
    const { compiled } = result;
    const replayCache = new ReplayCache(compiled);
    const possible = truncateToValid(run, replayCache);
    const isSameSource = areSourcesEqual(run.scenario.texts, this.run.peek().scenario.texts);
    if (typeof possible.why === "string") showToast(labels.brokenMoment(possible.why));
    batch(() => {
      this.loaded.value = { run: possible.run, compiled, replayCache };
      if (!isSameSource) this.drafts.value = run.scenario.texts;
      if (!isSameSource) this.problems.value = [];
      this.selected.value = Math.min(this.selected.value, run.scenario.generals - 1);
    });
    return [];
  }

  /** Replaces the current run with a new run of a scenario, as `replace` does. */
  startRun(scenario: Scenario): readonly Problem[] {
    return this.replaceRun(newRun(scenario));
  }

  /** Opens a run. The current one is kept for Undo if it has any actions, or edits that would be lost. */
  replaceRun(run: Run): readonly Problem[] {
    const snapshot = this.snapshot();
    const problems = this.openRun(run);
    const isLost = snapshot.run.moments.length > 1 || !areSourcesEqual(snapshot.drafts, this.drafts.peek());
    if (problems.length === 0 && isLost) this.#pushUndo(snapshot);
    return problems;
  }

  /** A snapshot of the current run and the editor contents. */
  snapshot(): SessionSnapshot {
    return { ...this.loaded.peek(), drafts: this.drafts.peek() };
  }

  #pushUndo(earlier: SessionSnapshot): void {
    this.earlier.value = [...this.earlier.peek(), earlier].slice(-earlierMax);
  }

  /** Applies the edits: restarts the run if the edited source compiles and differs from the running source. */
  applyDrafts(): void {
    const snapshot = this.loaded.peek();
    const { scenario, moments } = snapshot.run;
    const texts = this.drafts.peek();
    this.problems.value = areSourcesEqual(texts, scenario.texts) ? [] : this.openRun(newRun({ ...scenario, texts }));
    if (this.loaded.peek() === snapshot || moments.length === 1) return;
    this.#pushUndo({ ...snapshot, drafts: scenario.texts });
    showToast(labels.restarted);
  }

  /** Restores the previous run and its editor contents. */
  undoEdit(): void {
    const last = this.earlier.peek().at(-1);
    if (last === undefined) return;
    this.earlier.value = this.earlier.peek().slice(0, -1);
    this.#applySnapshot(last);
  }

  /** Restores a replaced run. The current one is kept for Undo if it has any actions. */
  restore(earlier: SessionSnapshot): void {
    const snapshot = this.snapshot();
    this.earlier.value = this.earlier.peek().filter(({ run }) => run !== earlier.run);
    if (snapshot.run.moments.length > 1) this.#pushUndo(snapshot);
    this.#applySnapshot(earlier);
  }

  #applySnapshot({ run, compiled, replayCache, drafts }: SessionSnapshot): void {
    batch(() => {
      this.loaded.value = { run, compiled, replayCache };
      this.drafts.value = drafts;
      this.selected.value = Math.min(this.selected.value, run.scenario.generals - 1);
    });
    showToast(labels.restored);
    this.applyDrafts();
  }
}

/** Whether the engine and state machine sources are both equal. */
export function areSourcesEqual(texts: Texts, others: Texts): boolean {
  return texts.engine === others.engine && texts.machine === others.machine;
}

function tryExtend(run: Run, action: Action): Run | string {
  try {
    return appendAction(run, action);
  } catch (error) {
    if (error instanceof RunTooLongError) return error.message;
    throw error;
  }
}

/** The run with its cursor moved before the first action that cannot be applied, if there is one. */
function truncateToValid(run: Run, replayCache: ReplayCache): { readonly run: Run; readonly why?: string } {
  try {
    replayCache.worldAt(run, run.cursor);
    return { run };
  } catch (error) {
    if (!(error instanceof ImpossibleMomentError)) throw error;
    const parent = run.moments[error.moment]?.parent ?? 0;
    return { run: withCursorAt(run, parent), why: error.why };
  }
}

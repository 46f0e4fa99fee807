import { type ReadonlySignal, type Signal, batch, computed, signal } from "@preact/signals";
import type { Problem } from "../language/index.ts";
import { Film, ImpossibleMomentError, RunTooLongError, branch, extended, moved, newRun, pathTo } from "../run/index.ts";
import type { Run } from "../run/index.ts";
import { announce, tell } from "../ui/announce.ts";
import {
  type Action,
  type Happening,
  type Message,
  type Scenario,
  type Stage,
  type Texts,
  type World,
  apply,
  stageOf,
} from "../world/index.ts";
import { happeningWords, ownersOf } from "./describe.ts";
import { words } from "./words.ts";

/** A run and the objects needed to display it. */
export interface Loaded {
  readonly run: Run;
  readonly stage: Stage;
  readonly film: Film;
}

/** A replaced run and the editor contents at that time. */
export interface Earlier extends Loaded {
  readonly drafts: Texts;
}

/** How many earlier runs are kept for Undo. */
const earlierMax = 10;

/** The state of the code page, as signals. It holds one run at a time. */
export class Session {
  readonly loaded: Signal<Loaded>;
  /** The replaced runs, oldest first. */
  readonly earlier: Signal<readonly Earlier[]> = signal([]);
  /** The editor contents. While they have errors, the run continues with its own source. */
  readonly drafts: Signal<Texts>;
  readonly problems: Signal<readonly Problem[]> = signal([]);
  /** The index of the general that keyboard shortcuts and the phone toolbar act on. */
  readonly selected: Signal<number> = signal(0);
  readonly messageId: Signal<number | undefined> = signal(undefined);

  readonly run: ReadonlySignal<Run> = computed(() => this.loaded.value.run);
  readonly stage: ReadonlySignal<Stage> = computed(() => this.loaded.value.stage);
  readonly world: ReadonlySignal<World> = computed(() => {
    const { run, film } = this.loaded.value;
    return film.worldAt(run, run.cursor);
  });
  /** The simulation state one step earlier, used to detect changes. */
  readonly before: ReadonlySignal<World> = computed(() => {
    const { run, film } = this.loaded.value;
    return film.worldAt(run, run.moments[run.cursor]?.parent ?? run.cursor);
  });
  readonly happenings: ReadonlySignal<readonly Happening[]> = computed(() => {
    const { run, film } = this.loaded.value;
    return film.happeningsAt(run, run.cursor);
  });
  /** The ids of the run tree's nodes from the start to the cursor. */
  readonly path: ReadonlySignal<readonly number[]> = computed(() => pathTo(this.run.value, this.run.value.cursor));
  /** All events from the start to the cursor, in order. */
  readonly history: ReadonlySignal<readonly Happening[]> = computed(() => {
    const { run, film } = this.loaded.value;
    return this.path.value.flatMap((id) => film.happeningsAt(run, id));
  });
  /** The ids of the run tree's nodes from the start, through the cursor, to the end of its branch. */
  readonly branch: ReadonlySignal<readonly number[]> = computed(() => branch(this.run.value));
  /** The general of each proposer id. */
  readonly owners: ReadonlySignal<readonly number[]> = computed(() => {
    const { moments, scenario } = this.run.value;
    const actions = this.path.value.map((id) => moments[id]?.action);
    return ownersOf(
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
    const staged = stageOf(scenario);
    if (staged.kind === "problems") throw new RangeError(staged.problems.map(({ message }) => message).join("; "));
    const { stage } = staged;
    this.loaded = signal({ run: newRun(scenario), stage, film: new Film(stage) });
    this.drafts = signal(scenario.texts);
  }

  /** Applies an action. If it is not currently possible, reports the reason and returns false. */
  act(action: Action): boolean {
    return this.actAll([action]);
  }

  /** Applies actions in order until one is not possible. */
  actAll(actions: readonly Action[]): boolean {
    const { stage, film } = this.loaded.peek();
    let { run } = this.loaded.peek();
    const said: string[] = [];
    let refusal: string | undefined;
    for (const action of actions) {
      const applied = apply(stage, film.worldAt(run, run.cursor), action);
      if (applied.kind === "impossible") {
        refusal = applied.why;
        break;
      }
      const next = tryExtend(run, action);
      if (typeof next === "string") {
        refusal = next;
        break;
      }
      run = next;
      said.push(...applied.happenings.flatMap((happening) => happeningWords(happening, applied.world) ?? []));
    }
    this.loaded.value = { stage, film, run };
    if (said.length > 0) announce(said.slice(-4).join(". "));
    if (refusal !== undefined) tell(refusal);
    return refusal === undefined;
  }

  /**
   * Applies the actions that `choose` returns, at most `maxCount` times, until it returns none. `choose` also receives
   * the events of the previous step.
   */
  actWhile(most: number, choose: (world: World, happenings: readonly Happening[]) => Action | undefined): void {
    const { stage, film } = this.loaded.peek();
    let { run } = this.loaded.peek();
    for (let count = 0; count < most; count++) {
      const action = choose(film.worldAt(run, run.cursor), film.happeningsAt(run, run.cursor));
      const next = action === undefined ? undefined : tryExtend(run, action);
      if (typeof next === "string") tell(next);
      if (next === undefined || typeof next === "string") break;
      run = next;
    }
    this.loaded.value = { stage, film, run };
  }

  jump(id: number): void {
    const { run, film, stage } = this.loaded.peek();
    const next = moved(run, id);
    try {
      film.worldAt(next, id);
    } catch (error) {
      if (!(error instanceof ImpossibleMomentError)) throw error;
      tell(words.brokenMoment(error.why));
      return;
    }
    this.loaded.value = { run: next, film, stage };
    announce(words.momentOf(this.path.peek().length - 1, this.branch.peek().length - 1));
  }

  /** Moves the cursor `by` steps along the branch. Returns false if it cannot move. */
  move(by: number): boolean {
    const way = this.branch.peek();
    const at = this.path.peek().length - 1;
    const id = way[Math.min(way.length - 1, Math.max(0, at + by))];
    if (id === undefined || id === this.run.peek().cursor) return false;
    this.jump(id);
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
  open(run: Run): readonly Problem[] {
    const staged = stageOf(run.scenario);
    if (staged.kind === "problems") return staged.problems;
    const { stage } = staged;
    const film = new Film(stage);
    const possible = possiblePart(run, film);
    const isTyping = areSame(run.scenario.texts, this.run.peek().scenario.texts);
    if (typeof possible.why === "string") tell(words.brokenMoment(possible.why));
    batch(() => {
      this.loaded.value = { run: possible.run, stage, film };
      if (!isTyping) this.drafts.value = run.scenario.texts;
      if (!isTyping) this.problems.value = [];
      this.selected.value = Math.min(this.selected.value, run.scenario.generals - 1);
    });
    return [];
  }

  /** Replaces the current run with a new run of a scenario, as `replace` does. */
  begin(scenario: Scenario): readonly Problem[] {
    return this.replace(newRun(scenario));
  }

  /** Opens a run. The current one is kept for Undo if it has any actions, or edits that would be lost. */
  replace(run: Run): readonly Problem[] {
    const present = this.present();
    const problems = this.open(run);
    const isLost = present.run.moments.length > 1 || !areSame(present.drafts, this.drafts.peek());
    if (problems.length === 0 && isLost) this.#keep(present);
    return problems;
  }

  /** A snapshot of the current run and the editor contents. */
  present(): Earlier {
    return { ...this.loaded.peek(), drafts: this.drafts.peek() };
  }

  #keep(earlier: Earlier): void {
    this.earlier.value = [...this.earlier.peek(), earlier].slice(-earlierMax);
  }

  /** Applies the edits: restarts the run if the edited source compiles and differs from the running source. */
  takeDrafts(): void {
    const present = this.loaded.peek();
    const { scenario, moments } = present.run;
    const texts = this.drafts.peek();
    this.problems.value = areSame(texts, scenario.texts) ? [] : this.open(newRun({ ...scenario, texts }));
    if (this.loaded.peek() === present || moments.length === 1) return;
    this.#keep({ ...present, drafts: scenario.texts });
    tell(words.restarted);
  }

  /** Restores the previous run and its editor contents. */
  undoEdit(): void {
    const last = this.earlier.peek().at(-1);
    if (last === undefined) return;
    this.earlier.value = this.earlier.peek().slice(0, -1);
    this.#show(last);
  }

  /** Restores a replaced run. The current one is kept for Undo if it has any actions. */
  bringBack(earlier: Earlier): void {
    const present = this.present();
    this.earlier.value = this.earlier.peek().filter(({ run }) => run !== earlier.run);
    if (present.run.moments.length > 1) this.#keep(present);
    this.#show(earlier);
  }

  #show({ run, stage, film, drafts }: Earlier): void {
    batch(() => {
      this.loaded.value = { run, stage, film };
      this.drafts.value = drafts;
      this.selected.value = Math.min(this.selected.value, run.scenario.generals - 1);
    });
    tell(words.restored);
    this.takeDrafts();
  }
}

/** Whether the engine and state machine sources are both equal. */
export function areSame(texts: Texts, others: Texts): boolean {
  return texts.engine === others.engine && texts.machine === others.machine;
}

function tryExtend(run: Run, action: Action): Run | string {
  try {
    return extended(run, action);
  } catch (error) {
    if (error instanceof RunTooLongError) return error.message;
    throw error;
  }
}

/** The run with its cursor moved before the first action that cannot be applied, if there is one. */
function possiblePart(run: Run, film: Film): { readonly run: Run; readonly why?: string } {
  try {
    film.worldAt(run, run.cursor);
    return { run };
  } catch (error) {
    if (!(error instanceof ImpossibleMomentError)) throw error;
    const parent = run.moments[error.moment]?.parent ?? 0;
    return { run: moved(run, parent), why: error.why };
  }
}

import { type Signal, batch, computed, effect, signal, untracked } from "@preact/signals";
import { prefersReducedMotion } from "../ui/motion.ts";
import { appendActions, withCursorAt, newRun } from "../run/index.ts";
import { type Progress, SearchError, type SearchResult, startSearch, findFirstDifference } from "../search/index.ts";
import { announce } from "../ui/announce.ts";
import { type Action, type Scenario, compileScenario } from "../world/index.ts";
import type { Player } from "./player.ts";
import type { Session } from "./session.ts";
import { labels } from "./labels.ts";

/** The state of the current or most recent search for a violation. */
export type SearchState =
  | { readonly kind: "idle" }
  | { readonly kind: "running"; readonly progress: Progress | undefined }
  | {
      readonly kind: "ended";
      readonly words: string;
      /** A description of the violation. */
      readonly detail: string | undefined;
      readonly isViolation: boolean;
      /** The first step of the counter-example at which a correct engine would have acted differently. */
      readonly wrongAt?: number | undefined;
    };

/** Searches the scenario of a session for a violation, and loads the counter-example. */
export class ViolationSearch {
  readonly state: Signal<SearchState> = signal<SearchState>({ kind: "idle" });
  /** Resolves when the latest search has ended. */
  ended: Promise<void> = Promise.resolve();
  readonly #session: Session;
  readonly #player: Player;
  readonly #correctEngine: () => string;
  #cancel: (() => void) | undefined;

  /** `correctEngine` returns the correct source that a broken engine is compared with. */
  constructor(
    session: Session,
    player: Player,
    correctEngine: () => string = () => session.run.peek().scenario.texts.engine,
  ) {
    this.#session = session;
    this.#player = player;
    this.#correctEngine = correctEngine;
    // A result is valid only for the source that was searched.
    const scenario = computed(() => session.run.value.scenario);
    effect(() => {
      void scenario.value;
      untracked(() => this.reset());
    });
  }

  /** Starts a search, or cancels the running one. */
  toggle(): void {
    if (this.#cancel !== undefined) return this.cancel();
    this.ended = this.#search();
  }

  /** Cancels the running search. */
  cancel(): void {
    const cancel = this.#cancel;
    if (cancel === undefined) return;
    this.#cancel = undefined;
    cancel();
    this.#finishSearch(labels.cancelled, false);
  }

  /** Discards the last result, for example when the scenario changes. */
  reset(): void {
    if (this.#cancel !== undefined) this.cancel();
    this.state.value = { kind: "idle" };
  }

  async #search(): Promise<void> {
    this.#player.stop();
    const { scenario } = this.#session.run.peek();
    this.state.value = { kind: "running", progress: undefined };
    announce(labels.searchStarts);
    const search = startSearch(scenario, {}, (progress) => {
      if (this.#cancel === cancel) this.state.value = { kind: "running", progress };
    });
    const cancel = () => search.cancel();
    this.#cancel = cancel;
    try {
      const found = await search.result;
      if (this.#cancel !== cancel) return;
      this.#cancel = undefined;
      this.#showResult(found);
    } catch (error) {
      if (this.#cancel !== cancel) return;
      this.#cancel = undefined;
      if (!(error instanceof SearchError)) throw error;
      this.#finishSearch(labels.searchFailed(error.message), false);
    }
  }

  #showResult(found: SearchResult): void {
    const { states, depth } = found.progress;
    if (found.kind === "none") {
      const judged = found.undecided === undefined ? "" : labels.notJudged(found.undecided);
      return this.#finishSearch(labels.nothingFound(found.ended, found.scope, states, depth) + judged, false);
    }
    const { scenario } = this.#session.run.peek();
    const run = appendActions(newRun(scenario), found.actions);
    const length = found.actions.length;
    const wrongAt = this.#findDivergence(scenario, found.actions);
    const isPlayed = found.kind === "violation" && isAnimationAllowed();
    this.#player.stop();
    batch(() => {
      this.#session.replaceRun(withCursorAt(run, 0));
      if (found.kind === "violation")
        this.#finishSearch(labels.found(length, states, isPlayed), true, found.words, wrongAt);
      else this.#finishSearch(labels.foundFailure(found.message), false);
    });
    if (isPlayed) this.#player.toggle({ kind: "branch" });
  }

  #findDivergence(scenario: Scenario, actions: readonly Action[]): number | undefined {
    const right = compileScenario({ ...scenario, texts: { ...scenario.texts, engine: this.#correctEngine() } });
    if (right.kind === "problems") return undefined;
    const place = findFirstDifference(this.#session.compiled.peek(), right.compiled, actions);
    return place === undefined ? undefined : place + 1;
  }

  #finishSearch(text: string, isViolation: boolean, detail?: string, wrongAt?: number): void {
    this.state.value = { kind: "ended", words: text, detail, isViolation, wrongAt };
    announce(text);
  }
}

/** Whether animations may start without a user action. */
function isAnimationAllowed(): boolean {
  return "matchMedia" in globalThis && !prefersReducedMotion();
}

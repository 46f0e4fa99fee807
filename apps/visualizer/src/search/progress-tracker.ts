import type { System } from "@quorate/simulator/explorer";
import type { Progress, SearchPorts } from "./result.ts";
import type { SearchState, SearchSystem } from "./system/system.ts";

const progressEveryMs = 200;
/** The number of states explored between clock checks. */
const statesPerClockCheck = 256;

/** The search has exceeded its time limit. */
export class DeadlineError extends Error {}

/** Tracks and reports the progress of a search, and ends it at its deadline. */
export class ProgressTracker {
  /** The number of random runs started. */
  walks = 0;
  /** The current search depth. */
  depth = 0;
  readonly #ports: SearchPorts;
  readonly #startMs: number;
  #reportMs: number;
  #states = 0;
  #expanded = 0;
  #transitions = 0;

  constructor(ports: SearchPorts) {
    this.#ports = ports;
    this.#startMs = ports.nowMs();
    this.#reportMs = this.#startMs + progressEveryMs;
  }

  /**
   * Resets the counts and wraps the system so that it throws a DeadlineError `deadlineMs` after the start of the
   * search.
   */
  instrument(system: SearchSystem, deadlineMs: number): System<SearchState> {
    [this.#states, this.#expanded, this.#transitions, this.depth] = [0, 0, 0, 0];
    const { initial, key } = system;
    return {
      initial,
      key,
      invariant: (state) => {
        this.#states++;
        return system.invariant(state);
      },
      expand: (state, emit) => {
        if (this.#expanded++ % statesPerClockCheck === 0 && this.isPastDeadline(deadlineMs)) throw new DeadlineError();
        system.expand(state, (...step) => {
          this.#transitions++;
          emit(...step);
        });
      },
    };
  }

  /** The current progress. */
  progress(): Progress {
    const [states, transitions, depth, walks] = [this.#states, this.#transitions, this.depth, this.walks];
    const elapsedMs = this.#ports.nowMs() - this.#startMs;
    return { states, transitions, depth, queue: states - this.#expanded, walks, elapsedMs };
  }

  /** Whether `deadlineMs` has passed since the search began. Also reports progress. */
  isPastDeadline(deadlineMs: number): boolean {
    const now = this.#ports.nowMs();
    if (now >= this.#reportMs) {
      this.#reportMs = now + progressEveryMs;
      this.#ports.onProgress(this.progress());
    }
    return now - this.#startMs >= deadlineMs;
  }
}

import { type ReadonlySignal, type Signal, computed, signal } from "@preact/signals";
import { showToast } from "../ui/announce.ts";
import type { Action } from "../world/index.ts";
import { describeEvent } from "./describe.ts";
import { nextActionOf, pickRandomAction } from "./next-actions.ts";
import type { Session } from "./session.ts";
import { labels } from "./labels.ts";

/** The playback mode: stopped, random, random at full speed, a single client, or a replay of the current branch. */
export type PlaybackMode =
  { readonly kind: "nothing" | "all" | "end" | "branch" } | { readonly kind: "general"; readonly general: number };

/** The selectable speeds, in steps per second. */
export const speeds: readonly number[] = [1, 2, 5, 10, 30, 60];

/** The step limit of "run to the end", and the time slice that keeps the page responsive. */
const momentsMax = 3000;
const sliceMs = 30;
/** Limits catch-up after the page has been in the background. */
const catchUpMs = 250;

/** Plays a session automatically, driven by animation frames. */
export class Player {
  readonly playing: Signal<PlaybackMode> = signal<PlaybackMode>({ kind: "nothing" });
  readonly seed: Signal<number> = signal(1);
  readonly speed: Signal<number> = signal(5);
  readonly hasFaults: Signal<boolean> = signal(false);
  readonly isPlaying: ReadonlySignal<boolean> = computed(() => this.playing.value.kind !== "nothing");

  readonly #session: Session;
  #frame: number | undefined;
  #lastMs: number | undefined;
  #stepsDue = 0;
  /** The number of steps that "run to the end" has executed. */
  #stepCount = 0;

  constructor(session: Session) {
    this.#session = session;
  }

  /** Starts playback and executes the first step immediately, or stops playback if this mode is already active. */
  toggle(playing: PlaybackMode): void {
    const now = this.playing.peek();
    const isSame = JSON.stringify(now) === JSON.stringify(playing);
    this.stop();
    if (isSame || playing.kind === "nothing") return;
    this.playing.value = playing;
    this.#stepsDue = 1;
    this.#stepCount = 0;
    this.#frame = requestAnimationFrame((nowMs) => this.#tick(nowMs));
  }

  /** Stops playback. */
  stop(): void {
    if (this.#frame !== undefined) cancelAnimationFrame(this.#frame);
    this.#frame = undefined;
    this.#lastMs = undefined;
    if (this.playing.peek().kind !== "nothing") this.playing.value = { kind: "nothing" };
  }

  /** Takes random actions until none is left, the program fails, or a second call stops it. */
  runToEnd(): void {
    this.toggle({ kind: "end" });
  }

  /** Runs one time slice of "run to the end". Returns false when finished. */
  #runSlice(): boolean {
    const untilMs = performance.now() + sliceMs;
    let isPause = false;
    let message: string | undefined;
    this.#session.performWhile(momentsMax, (world, events) => {
      const failed = this.#stepCount === 0 ? undefined : events.find(({ kind }) => kind === "failed");
      if (failed !== undefined) message = labels.stoppedAtFailure(describeEvent(failed, world) ?? "");
      else if (this.#stepCount >= momentsMax) message = labels.stoppedAfter(momentsMax);
      else isPause = performance.now() >= untilMs;
      if (message !== undefined || isPause) return undefined;
      const action = pickRandomAction(world, this.seed.peek(), this.hasFaults.peek());
      if (action === undefined) message = labels.autoEnded;
      this.#stepCount += 1;
      return action;
    });
    if (message !== undefined) showToast(message);
    return isPause;
  }

  #tick(nowMs: number): void {
    const hasMore = this.playing.peek().kind === "end" ? this.#runSlice() : this.#runDueSteps(nowMs);
    if (hasMore) this.#frame = requestAnimationFrame((laterMs) => this.#tick(laterMs));
    else this.stop();
  }

  /** Runs the steps that are due at the selected speed. Returns false when finished. */
  #runDueSteps(nowMs: number): boolean {
    const elapsedMs = Math.min(catchUpMs, nowMs - (this.#lastMs ?? nowMs));
    this.#lastMs = nowMs;
    // Tolerate slightly early frames, so that a speed of 60 yields 60 steps per second.
    this.#stepsDue += (elapsedMs * this.speed.peek()) / 1000;
    while (this.#stepsDue >= 0.95) {
      this.#stepsDue -= 1;
      if (!this.#advance()) return false;
    }
    return true;
  }

  #advance(): boolean {
    const playing = this.playing.peek();
    const session = this.#session;
    if (playing.kind === "nothing") return false;
    if (playing.kind === "branch") return session.moveCursor(1);
    const world = session.world.peek();
    const action: Action | undefined =
      playing.kind === "general"
        ? nextActionOf(world, playing.general)
        : pickRandomAction(world, this.seed.peek(), this.hasFaults.peek());
    if (action !== undefined) return session.perform(action);
    if (playing.kind !== "general") showToast(labels.autoEnded);
    else if (world.generals[playing.general]?.phase === "waiting") showToast(labels.reasons.nothingToDo);
    return false;
  }
}

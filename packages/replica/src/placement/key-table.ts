import { keyWeight } from "@quorate/primitives";
import type { StoreId } from "@quorate/synod";
import type { KeySharing } from "../api/placement.ts";
import { tuning } from "../api/tuning.ts";
import { ClockCache } from "../cache/clock-cache.ts";

const { keysMax, takeoverStreak, sharedTakeoverStreak } = tuning;

/** The current time, and the durations with which the age of an observation is compared. */
export interface Timing {
  readonly nowMs: number;
  readonly windowMs: number;
  readonly transactionMs: number;
}

interface KeyState {
  contendedAtMs: number;
  /** Whether the latest observation showed another user. */
  isShared: boolean;
  /** The streak after which this node takes the key over. It is longer once this node has competed for the key. */
  streakMax: number;
  /** For how many consecutive forwarded operations of this node the owner reported no other user. */
  streak: number;
  /** When this node began to take the key over as its only user. */
  takenAtMs: number | undefined;
  /** The node for which this one last ran an operation on the key. Undefined until a transaction is forwarded here. */
  lastUser: StoreId | undefined;
  lastUseAtMs: number;
  /** When a node other than `lastUser` last used the key. */
  otherUseAtMs: number;
}

const never = Number.NEGATIVE_INFINITY;

/** Remembers which keys this node competes for, shares with other nodes, or uses alone. It performs no I/O. */
export class KeyTable {
  readonly #self: StoreId;
  readonly #states = new ClockCache<KeyState>(keysMax);

  constructor(self: StoreId) {
    this.#self = self;
  }

  isContended(key: string, sinceMs: number): boolean {
    const state = this.#states.get(key);
    return state !== undefined && state.contendedAtMs !== never && state.contendedAtMs >= sinceMs;
  }

  /** Whether the latest observation of the key showed another user. */
  isShared(key: string): boolean {
    return this.#states.get(key)?.isShared === true;
  }

  /** Whether the owner reported no other user for this node's last operation on the key. */
  wasAlone(key: string): boolean {
    return (this.#states.get(key)?.streak ?? 0) > 0;
  }

  /**
   * Whether this node is the key's only user, and should run its operations itself. The takeover gets one window to
   * succeed. If another node holds the promise after that, the key has a user that does not forward.
   */
  isSoleUser(key: string, isHeldElsewhere: boolean, { nowMs, windowMs }: Timing): boolean {
    const state = this.#states.get(key);
    if (state === undefined || !hasFullStreak(state)) return false;
    state.takenAtMs ??= nowMs;
    if (isHeldElsewhere && nowMs - state.takenAtMs > windowMs) markShared(state);
    return hasFullStreak(state);
  }

  /** Records what this node has learned about the other users of a key. */
  record(key: string, sharing: KeySharing, nowMs: number): void {
    const state = this.#stateOf(key);
    if (sharing !== "alone") return markShared(state, sharing === "contended" ? nowMs : undefined);
    state.isShared = false;
    state.streak++;
    // This node has sent the key away itself, so its takeover starts again.
    state.takenAtMs = undefined;
    if (hasFullStreak(state)) state.contendedAtMs = never;
  }

  /** Forgets the contention and the streak of a key, so that it stays with the node that holds its promise. */
  reset(key: string): void {
    const state = this.#states.get(key);
    if (state === undefined) return;
    state.contendedAtMs = never;
    state.streak = 0;
    state.takenAtMs = undefined;
  }

  /** Whether the users of a key are being recorded. */
  hasUsers(key: string): boolean {
    return this.#states.get(key)?.lastUser !== undefined;
  }

  /** Records that this node runs an operation for `user`, and returns how other nodes use the key. */
  recordUse(key: string, user: StoreId, { nowMs, windowMs, transactionMs }: Timing): KeySharing {
    const state = this.#stateOf(key);
    const followsOther = state.lastUser !== undefined && state.lastUser !== user;
    if (followsOther) state.otherUseAtMs = state.lastUseAtMs;
    state.lastUser = user;
    state.lastUseAtMs = nowMs;
    if (user !== this.#self) markShared(state);
    if (nowMs - state.otherUseAtMs < transactionMs) {
      markShared(state, nowMs);
      return "contended";
    }
    // Requests arrive in bursts, so a series from one node does not show that the others have stopped.
    const isRecent = nowMs - Math.max(state.otherUseAtMs, state.contendedAtMs) < windowMs;
    return followsOther || isRecent ? "shared" : "alone";
  }

  /** Ends this node's streak on a key that another node has used. */
  endStreak(key: string): void {
    const state = this.#states.get(key);
    if (state !== undefined) markShared(state);
  }

  #stateOf(key: string): KeyState {
    const known = this.#states.get(key);
    if (known !== undefined) return known;
    const state: KeyState = {
      contendedAtMs: never,
      isShared: false,
      streakMax: takeoverStreak,
      streak: 0,
      takenAtMs: undefined,
      lastUser: undefined,
      lastUseAtMs: never,
      otherUseAtMs: never,
    };
    this.#states.set(key, state, keyWeight(key));
    return state;
  }
}

function hasFullStreak({ streak, streakMax }: KeyState): boolean {
  return streak >= streakMax;
}

function markShared(state: KeyState, contendedAtMs?: number): void {
  if (state.streak > 0 || contendedAtMs !== undefined) state.streakMax = sharedTakeoverStreak;
  state.contendedAtMs = contendedAtMs ?? state.contendedAtMs;
  state.isShared = true;
  state.streak = 0;
  state.takenAtMs = undefined;
}

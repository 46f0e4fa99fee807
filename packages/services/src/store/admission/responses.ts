import type { Wait } from "@quorate/primitives";
import type { BaseContext } from "../base/context.ts";
import type { LaneUsage } from "./lane.ts";

/** The responses of one call that its client has not read. */
export interface Unsent {
  readonly bytes: number;
  /** Counts a response until the returned function is called, or the call is closed. */
  add(bytes: number): () => void;
  close(): void;
}

/**
 * Bounds the memory of unsent responses. They exist before they can be counted, so large requests and watch events wait
 * while the limit is exceeded. A client that reads nothing for a whole request timeout meanwhile loses its call.
 */
export class Responses {
  readonly #node: Pick<BaseContext, "clock" | "deadlines" | "requestTimeoutMs">;
  readonly #bytesMax: number;
  readonly #onRoom: () => void;
  #room: PromiseWithResolvers<void> | undefined;
  #bytes = 0;
  #aborted = 0;

  constructor(
    node: Pick<BaseContext, "clock" | "deadlines" | "requestTimeoutMs">,
    bytesMax: number,
    onRoom: () => void,
  ) {
    this.#node = node;
    this.#bytesMax = bytesMax;
    this.#onRoom = onRoom;
  }

  get isFull(): boolean {
    return this.#bytes >= this.#bytesMax;
  }

  get usage(): LaneUsage {
    const counts = { waiting: 0, waitedMs: 0, refused: this.#aborted, isShedding: false };
    return { name: "sending", bytes: this.#bytes, bytesMax: this.#bytesMax, ...counts };
  }

  /** Returns undefined if there is room now. */
  waitForRoom(): Promise<void> | undefined {
    return this.isFull ? (this.#room ??= Promise.withResolvers()).promise : undefined;
  }

  /** Starts to count the responses of a call. `abort` must end the call and discard them. */
  open(abort: () => void): Unsent {
    const { clock, deadlines, requestTimeoutMs } = this.#node;
    let stall: Wait | undefined;
    let isClosed = false;
    const watch = (): void => {
      stall?.cancel();
      stall = unsent.bytes > 0 ? deadlines.add(clock.now() + requestTimeoutMs, onStall, undefined) : undefined;
    };
    const onStall = (): void => {
      if (!this.isFull) return watch();
      this.#aborted++;
      unsent.close();
      abort();
    };
    const count = (bytes: number): void => {
      if (isClosed) return;
      unsent.bytes += bytes;
      this.#count(bytes);
      if (bytes < 0 || stall === undefined) watch();
    };
    const unsent = {
      bytes: 0,
      add(bytes: number) {
        count(bytes);
        return () => count(-bytes);
      },
      close() {
        count(-unsent.bytes);
        isClosed = true;
      },
    };
    return unsent;
  }

  #count(bytes: number): void {
    const wasFull = this.isFull;
    this.#bytes += bytes;
    if (!wasFull || this.isFull) return;
    this.#room?.resolve();
    this.#room = undefined;
    this.#onRoom();
  }
}

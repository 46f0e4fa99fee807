import { type MemberWatchResponseReceived, services } from "@quorate/protos/calls";
import { type MembershipState, membershipStateOf } from "./cluster.ts";
import type { Ended } from "./connection/call.ts";
import { NodeStream } from "./connection/node-stream.ts";
import { decodeHeader } from "./connection/unary-call.ts";
import { requireOptions } from "./input/validate.ts";
import { backoffMsMin, memberWatchMs } from "./limits.ts";
import type { CallOptions, Runner } from "./operations/runner.ts";
import { sleep, waitWithTimeout } from "./wait.ts";

const name = "watch of the members";
const { path, requestSerialize, responseDeserialize } = services.Cluster.MemberWatch;

/** Yields the state of the membership whenever it changes, and moves to another node when a stream ends. */
export async function* watchMembership(
  runner: Runner,
  options: CallOptions = {},
): AsyncGenerator<MembershipState, void> {
  requireOptions(options);
  let last: MembershipState | undefined;
  for (;;) {
    const stream = await runner.openStream(name, options, (endpoint, ...limits) =>
      new StateStream(endpoint).open(...limits),
    );
    try {
      for (let received; (received = await nextState(runner, stream, options)) !== undefined;) {
        const state = membershipStateOf(received);
        // The next node may lag, or repeat the state.
        if (last !== undefined && (isBehind(state, last) || JSON.stringify(state) === JSON.stringify(last))) continue;
        last = state;
        yield state;
      }
    } finally {
      stream.close();
    }
    await sleep(runner.platform, backoffMsMin, options.signal);
  }
}

/** Within one epoch, the members learn at different times that a change is done. */
export function isBehind(state: MembershipState, last: MembershipState): boolean {
  const isDone = ({ changes }: MembershipState): boolean => changes.at(-1)?.state === "DONE";
  return state.epoch < last.epoch || (state.epoch === last.epoch && isDone(last) && !isDone(state));
}

/** Resolves with undefined if the stream must be opened again. Only a new stream shows that a quiet node is alive. */
function nextState(
  runner: Runner,
  stream: StateStream,
  options: CallOptions,
): Promise<MemberWatchResponseReceived | undefined> {
  return runner.runCancellable(name, options, async (_, stop, interruption) => {
    const waited = await waitWithTimeout(runner.platform, stream.next(), memberWatchMs, stop);
    if (waited.kind === "stopped") throw interruption("not-applied");
    if (waited.kind === "late") return undefined;
    const { value } = waited;
    if (!("kind" in value)) return value;
    if (value.kind !== "error") return undefined;
    const { error, shouldRetry } = runner.classifyNodeError(stream.endpoint, value);
    if (shouldRetry) return undefined;
    throw error;
  });
}

/** One stream. Each message has the complete state, so it keeps only the latest. */
class StateStream extends NodeStream {
  protected readonly target = { path, request: requestSerialize({ withChanges: true }) };
  #unread: MemberWatchResponseReceived | undefined;
  #ended: Ended | undefined;
  #wake: () => void = () => {};

  async next(): Promise<MemberWatchResponseReceived | Ended> {
    for (;;) {
      const next = this.#unread ?? this.#ended;
      this.#unread = undefined;
      if (next !== undefined) return next;
      await new Promise<void>((wake) => (this.#wake = wake));
    }
  }

  close(): void {
    this.call?.cancel();
  }

  protected receive(bytes: Buffer): void {
    this.#unread = responseDeserialize(bytes);
    this.header ??= decodeHeader(this.#unread.header);
    this.#wake();
  }

  protected onEnded(how: Ended): void {
    this.#ended = how;
    this.#wake();
  }
}

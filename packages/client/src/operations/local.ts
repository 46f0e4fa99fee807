import type { SessionAnswer, SessionOperation, SessionResult } from "@quorate/protos/contract";
import { offAbort, onAbort } from "../abort.ts";
import { isIdempotent } from "../connection/session-call.ts";
import { QuorateError } from "../error.ts";
import { type OperationKind, classifyFailure } from "../classify-failure.ts";
import { deadlineMarginMs, sleepWithBackoff, type Interruption } from "./operation.ts";
import { retryAfterMsOf } from "./overload-retries.ts";
import { sleep } from "../wait.ts";
import { type ResponseTo, type CallOptions, type Operator, type Runner, wrongResponseKindError } from "./runner.ts";
import { SentAttempts } from "./sent-attempts.ts";

/** The interface through which a client calls an embedded node. */
export interface LocalNode {
  /** The node's URL, `http://host:port`. */
  readonly url: string;
  /** Resolves within `limitMs`, or shortly after. Never rejects. */
  operate(operation: SessionOperation, limitMs: number): Promise<SessionResult>;
}

/** Runs operations on an embedded node, with the same limits, retries and errors as over the network. */
export class LocalOperator implements Operator {
  readonly platform: Runner["platform"];
  private readonly runner: Runner;
  private readonly node: LocalNode;

  constructor(runner: Runner, node: LocalNode) {
    this.platform = runner.platform;
    this.runner = runner;
    this.node = node;
  }

  async operate<Operation extends SessionOperation>(
    name: string,
    kind: OperationKind,
    operation: Operation,
    options: CallOptions,
  ): Promise<ResponseTo<Operation>> {
    this.runner.admitOperation(operation);
    const sent = isIdempotent(operation) ? new SentAttempts(operation) : undefined;
    try {
      const answer = await this.runner.runCancellable(name, options, (timeoutMs, stop, interruption) =>
        this.runWithRetries(operation, sent === undefined ? kind : "read", timeoutMs, stop, interruption, sent),
      );
      if (answer.kind !== operation.kind) throw wrongResponseKindError(operation, kind, answer);
      return answer as ResponseTo<Operation>;
    } catch (error) {
      throw sent !== undefined && error instanceof QuorateError ? sent.toFinalError(name, error) : error;
    } finally {
      this.runner.releaseOperation(operation);
    }
  }

  /** Retries only when it is certain that nothing was applied (R16). An idempotent write is retried like a read. */
  private async runWithRetries(
    operation: SessionOperation,
    kind: OperationKind,
    timeoutMs: number,
    stop: AbortSignal,
    interruption: Interruption,
    sent: SentAttempts | undefined,
  ): Promise<SessionAnswer> {
    const deadline = this.runner.platform.now() + timeoutMs;
    const startBy = deadline - deadlineMarginMs({ kind, startMs: timeoutMs });
    for (let round = 0; ; round++) {
      if (stop.aborted) throw interruption("not-applied");
      const result = await raceWithAbort(this.node.operate(operation, deadline - this.runner.platform.now()), stop);
      if (result === undefined) sent?.add({ kind: "stopped", sent: true });
      if (result === undefined) throw interruption(kind === "read" ? "not-applied" : "unknown");
      if (result.kind !== "error") return result;
      sent?.add({ kind: "refused", error: result });
      const { error, shouldRetry } = classifyFailure(result, kind, this.node.url);
      if (!shouldRetry || this.runner.platform.now() >= startBy) throw error;
      await sleep(
        this.runner.platform,
        Math.min(retryAfterMsOf(error) ?? 0, startBy - this.runner.platform.now()),
        stop,
      );
      await sleepWithBackoff(this.runner.platform, round, startBy, stop);
      if (this.runner.platform.now() >= startBy) throw error;
    }
  }
}

/** Resolves with undefined if the signal is aborted first. */
function raceWithAbort<Value>(promise: Promise<Value>, stop: AbortSignal): Promise<Value | undefined> {
  return new Promise((resolve, reject) => {
    const handleAbort = (): void => resolve(undefined);
    onAbort(stop, handleAbort);
    promise.then(resolve, reject).finally(() => offAbort(stop, handleAbort));
  });
}

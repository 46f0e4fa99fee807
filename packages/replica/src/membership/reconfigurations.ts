import {
  type AbortReason,
  type ChangeResult,
  type ChangeStep,
  type ConfigurationEntry,
  type Progress,
  beginChange,
  resumeChange,
} from "@quorate/membership";
import { ProgressMeter } from "./progress-meter.ts";
import { describeChangeResult } from "./reconfiguration-failures.ts";
import { formatVersion } from "../acceptor/fence.ts";
import type { ReconfigureRequest } from "../api/replica.ts";
import { stageOf } from "../encoding/durable-state.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import type { CurrentConfiguration } from "../configuration/current-configuration.ts";
import { type ReconfigurationsOptions, RunningReconfiguration } from "./running-reconfiguration.ts";

interface Options extends ReconfigurationsOptions, Pick<Dependencies, "host"> {
  readonly currentConfiguration: CurrentConfiguration;
  /** Adopts a configuration that was chosen without this node's knowledge. */
  readonly refreshConfiguration: () => Promise<unknown>;
}

/**
 * Runs the membership changes that this node coordinates, one change at a time and one event at a time. The state
 * machine in `@quorate/membership` makes all decisions; this class only sends the requests that it asks for.
 */
export class Reconfigurations {
  readonly #options: Options;
  readonly #meter = new ProgressMeter();
  #running: RunningReconfiguration | undefined;
  #requestedId: string | undefined;
  #lastResult: string | undefined;

  constructor(options: Options) {
    this.#options = options;
  }

  /** The progress of the change that this node coordinates. */
  get progress(): Progress | undefined {
    return this.#running && this.#measure(this.#running.progress);
  }

  /** The id that the requester gave the change that this node coordinates. It is known before it is recorded. */
  get requestedId(): string | undefined {
    return this.#running && this.#requestedId;
  }

  /** A description of the result of the last change that this node coordinated. */
  get lastResult(): string | undefined {
    return this.#lastResult;
  }

  /**
   * Starts a change. Retries if a backup snapshot, a format upgrade or a failover was chosen first, because none of
   * them adds or removes a member (R25, R26, W3).
   */
  async begin(
    request: ReconfigureRequest,
    current: ConfigurationEntry,
    cluster: string,
    onProgress: (progress: Progress) => void,
  ): Promise<ChangeResult> {
    const { currentConfiguration, refreshConfiguration } = this.#options;
    const { since } = currentConfiguration.dataQuorumContext();
    const step = beginChange({
      ...this.#createChangeOptions(),
      current,
      since,
      request,
      cluster,
      version: formatVersion,
    });
    const result = await this.#runChange(step, onProgress, request);
    if (result.kind !== "refused" || result.refusal.reason !== "EPOCH_MISMATCH") return result;
    await refreshConfiguration();
    // Another change may have started in the meantime.
    if (this.#running !== undefined) return result;
    const { adopted } = currentConfiguration;
    const { epoch } = current.configuration;
    const isSuperseded = adopted !== undefined && adopted.configuration.epoch > epoch;
    // A voter that was suspended meanwhile must not coordinate, because only the remaining voter decides when to
    // restore it (W9).
    if (currentConfiguration.role !== "voter") return result;
    if (!isSuperseded || currentConfiguration.dataQuorumContext().since > epoch) return result;
    return this.begin(request, adopted, cluster, onProgress);
  }

  /** Takes over a membership change that another coordinator left in its joint configuration (R9). */
  resume(joint: ConfigurationEntry, abort: boolean): Promise<ChangeResult> {
    return this.#runChange(resumeChange({ ...this.#createChangeOptions(), joint, abort }), () => {});
  }

  /** Aborts the change that this node coordinates, and resolves with its result. Undefined if there is none. */
  abort(reason?: AbortReason): Promise<ChangeResult> | undefined {
    const running = this.#running;
    running?.enqueueEvent({ kind: "abort", reason });
    return running?.result;
  }

  /**
   * If the running change is committed and only waits for the last members to adopt it (R11), returns a promise of its
   * end; otherwise undefined. A new change can wait for this instead of being rejected.
   */
  pendingCompletion(): Promise<unknown> | undefined {
    const running = this.#running;
    const isStable = this.#options.currentConfiguration.configuration?.kind === "stable";
    return isStable && running?.progress.phase === "ADOPTING" ? running.result : undefined;
  }

  stop(): void {
    this.#running?.stop();
  }

  #measure(progress: Progress): Progress {
    return this.#meter.measure(progress, this.#options.clock.now());
  }

  #createChangeOptions(): Pick<Parameters<typeof beginChange>[0], "self" | "limits" | "ids" | "now" | "isAssessed"> {
    const { self, limits, clock, newId, changeAssessor, host } = this.#options;
    // A cluster that is being formed serves nothing yet, so no change can make it worse.
    const isAssessed = changeAssessor !== undefined && stageOf(host.state).kind !== "forming";
    return { self, limits, isAssessed, ids: { joint: newId(), stable: newId(), aborted: newId() }, now: clock.now() };
  }

  async #runChange(
    step: ChangeStep,
    onProgress: (progress: Progress) => void,
    request?: ReconfigureRequest,
  ): Promise<ChangeResult> {
    const running = new RunningReconfiguration(this.#options, step.state, (progress) =>
      onProgress(this.#measure(progress)),
    );
    this.#running = running;
    this.#requestedId = request?.identity?.id;
    running.start(step);
    try {
      const result = await running.result;
      this.#lastResult = describeChangeResult(result);
      if (result.kind === "done" && request?.dryRun !== true)
        this.#options.currentConfiguration.confirm(result.link.configuration.epoch);
      return result;
    } finally {
      if (this.#running === running) this.#running = undefined;
    }
  }
}

import { sleep } from "@quorate/primitives";
import type { ConditionContext } from "./condition.ts";
import { readyMsMax } from "./readiness.ts";
import { type MemberReport, type SurveyOptions, runSurvey } from "./survey.ts";

/** Health checks need no credentials, so the syncs that they cause are limited to one per member in this time. */
const spacingMs = 50;

/** Runs the surveys for health checks, and keeps the latest result. */
export class Surveyor {
  /** The reports of the survey that started last, among those that have ended. */
  reports: readonly MemberReport[] = [];
  /** The least memory for leases and held locks that another voter has in these reports. */
  storedBytesMax: number = Number.POSITIVE_INFINITY;
  #reportsFrom = Number.NEGATIVE_INFINITY;
  #freshAt = Number.NEGATIVE_INFINITY;
  #fresh: Promise<boolean> | undefined;

  /** Checks this node's disk, and asks the members for their latest conditions. */
  async update(node: ConditionContext, ageMsMax = 0): Promise<void> {
    await node.diskCheck.update(node.replica());
    await this.#run(node, { condition: "latest", ageMsMax });
  }

  /**
   * Has every member make a durable write. Concurrent callers share one survey. Resolves with false if this process
   * stalled meanwhile, which voids the result.
   */
  verify(node: ConditionContext): Promise<boolean> {
    const run = async (): Promise<boolean> => {
      const waitMs = this.#freshAt + spacingMs - node.clock.now();
      if (waitMs > 0) await sleep(node.clock, waitMs);
      this.#freshAt = node.clock.now();
      return await this.#run(node, { condition: "fresh" });
    };
    this.#fresh ??= run().finally(() => {
      this.#fresh = undefined;
    });
    return this.#fresh;
  }

  async #run(node: ConditionContext, options: Omit<SurveyOptions, "timeoutMs">): Promise<boolean> {
    const startedAt = node.clock.now();
    const { stage, store } = node.replica().status();
    const isMember = stage.kind === "member";
    const reports = isMember ? await runSurvey(node, { timeoutMs: readyMsMax, ...options }) : [];
    if (isMember && !reports.some(({ observer }) => observer === store)) return false;
    if (startedAt < this.#reportsFrom) return true;
    // A new member that has not learned of the change yet can report neither its links nor its code.
    [this.reports, this.#reportsFrom] = [reports.filter(({ isCandidate }) => !isCandidate), startedAt];
    const others = this.reports.filter(({ observer }) => observer !== store);
    this.storedBytesMax = Math.min(...others.flatMap(({ condition }) => condition?.storedBytesMax ?? []));
    return true;
  }
}

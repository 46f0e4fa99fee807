import { measureUsage } from "../clusters/usage.ts";
import { reportToMetrics } from "../generators/recorder.ts";
import type { Cell, Suite } from "../suite.ts";
import { ActorLoad, type ActorOperation } from "./load.ts";
import { startQuorateActors } from "./quorate.ts";
import { startRestateActors } from "./restate.ts";

/** One application on quorate and on Restate. */
export const actorSuite: Suite<Cell & { readonly operation: ActorOperation; readonly callers: number }> = {
  cells: [
    { id: "actors/calls", title: "calls to 1,000 instances", operation: "call", callers: 64 },
    { id: "actors/hot", title: "calls to one instance", operation: "hot", callers: 64 },
    {
      id: "actors/workflow-latency",
      title: "sequential workflows of three effects",
      operation: "workflow",
      callers: 1,
    },
    { id: "actors/workflows", title: "workflows of three effects", operation: "workflow", callers: 64 },
    { id: "actors/messages", title: "messages from 1,000 instances to 100", operation: "message", callers: 64 },
  ],
  supports: ["quorate", "restate"],
  timing: (_defaults, isQuick) =>
    isQuick
      ? { repetitions: 1, slices: 2, warmUpMs: 0, measureMs: 500, jitWarmUpMs: 3_000 }
      : { repetitions: 2, slices: 4, warmUpMs: 0, measureMs: 1_000 },
  async deploy({ system, onClose }) {
    const actors = await (system.restate === undefined
      ? startQuorateActors(system, onClose)
      : startRestateActors(system.restate, onClose));
    const load = new ActorLoad(actors);
    return {
      async measure({ operation, callers }, { measureMs, callersMin = 1 }) {
        const runLoad = () => load.run(operation, Math.max(callersMin, callers), measureMs);
        const { result, per } = await measureUsage(actors.pids, actors.cluster, runLoad);
        return { metrics: { ...reportToMetrics(result), ...per(result.operations) }, errors: {} };
      },
    };
  },
};

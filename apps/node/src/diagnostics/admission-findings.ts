import type { Examined, LaneFacts } from "@quorate/client";
import { formatSize } from "../base/text.ts";
import { type Finding, Findings } from "./finding.ts";

const reduceLoad = "send fewer requests at a time, and spread the clients over the voters";
const machinesAdvice = `${reduceLoad}; if the log has slow operations with a high machineMs, make the transitions faster`;
/** More memory does not help a lane that its congestion window limits. */
const defaultAdvice = `${reduceLoad}; if the lane is near its limit, give the node more memory, and otherwise a faster CPU, disk or network`;
const adviceByLane: Readonly<Record<string, string>> = {
  control: "use fewer leases or longer TTLs, or give the node more memory",
  machines: machinesAdvice,
  "large-machines": machinesAdvice,
  sending: "fix the clients that do not read their responses, or give the node more memory",
};

/** The checks that only list the parts of a node's memory, and never find a problem. */
export const detailChecks: ReadonlySet<string> = new Set(["memory plan", "lanes"]);

/** Shows a node's memory plan and lanes. Refusals are how a node stays healthy under overload, so they are only noted. */
export function diagnoseAdmission({ member, memoryPlan, lanes = [] }: Examined): readonly Finding[] {
  if (memoryPlan === undefined) return [];
  const findings = new Findings(member);
  const parts = Object.entries(memoryPlan.parts).map(([name, bytes]) => `${name} ${formatSize(bytes)}`);
  const [loaded, written] = [memoryPlan.requestValuesBytes, memoryPlan.txnValuesBytes].map((bytes) =>
    formatSize(bytes),
  );
  const request = `one request may load ${loaded} of values, and the memory suffices for a transaction of ${written}`;
  findings.ok("memory plan", `${parts.join(", ")}; ${request}`);
  findings.ok("lanes", lanes.map(describeLane).join(", "));
  for (const lane of lanes.filter(({ refusedRecently }) => refusedRecently)) {
    const what = lane.shedding ? "is shedding load" : "has refused requests in the last minute";
    findings.note("overload", `the node ${what}: lane ${describeLane(lane)}`, adviceByLane[lane.name] ?? defaultAdvice);
  }
  return findings.all;
}

function describeLane({ name, bytes, bytesMax, waiting, waitedMs, refused }: LaneFacts): string {
  const use = `${name} ${formatSize(bytes)} of ${formatSize(bytesMax)}`;
  if (waiting + waitedMs + refused === 0) return use;
  return `${use} (${waiting} waiting; since the start, ${(waitedMs / 1_000).toFixed(1)} s waited and ${refused} refused)`;
}

import type { KindGroup, TraceBallot } from "./model.ts";

/** The UI strings of the trace page. */
export const labels = {
  title: "Trace",
  intro:
    "Inspect a simulation run event by event. Write a trace with npm run simulate -- --seed N --trace FILE, then open the file or drop it on this page. The file is not uploaded.",
  open: "Open a trace file",
  drop: "Drop the file here",
  reading: "Reading…",
  tooLarge: (megabytes: number): string =>
    `The file must be at most 400 MB, got ${megabytes} MB. Use a shorter run: npm run simulate shrinks a failing seed.`,
  summary: (seed: number, events: number, ms: number, hash: string): string =>
    `Seed ${seed}: ${events} events in ${ms} ms of virtual time. Trace ${hash}.`,
  sound: "No invariant was violated.",
  violated: (invariant: string, rule: string): string => `${invariant} (${rule})`,
  toViolation: "Go to the violation",
  plan: "Simulation plan",
  filter: "Show",
  node: "Node",
  allNodes: "all nodes",
  key: "Key",
  kinds: {
    frames: "frames",
    disks: "disks",
    membership: "membership",
    clients: "clients",
    faults: "faults and processes",
  } satisfies Record<KindGroup, string>,
  shown: (shown: number, all: number): string => `${shown} of ${all} events`,
  event: "Event",
  back: "Back",
  step: "Step",
  noEvents: "No events match the filter.",
  state: "Node state at this event",
  up: "up",
  down: "down",
  epoch: (epoch: number): string => (epoch === 0 ? "no epoch" : `epoch ${epoch}`),
  promised: "Promised",
  accepted: "Accepted",
  noRegisters: "The trace shows no registers on this node's disk.",
} as const;

/** Abbreviates a ballot. The zero ballot is not shown. */
export function formatBallot(ballot: TraceBallot | undefined): string {
  if (ballot === undefined || ballot.counter === 0) return "–";
  return `${ballot.epoch}.${ballot.counter} ${ballot.proposer.slice(0, 4)}`;
}

/** The outcome of a failed operation. It is unknown if the server may have applied the operation without responding. */
export type FailedOutcome = "not-applied" | "unknown";

/** One phase of the run, in milliseconds since the start. */
export interface Phase {
  readonly name: string;
  readonly startedAtMs: number;
  /** Undefined while the phase runs. */
  readonly endedAtMs: number | undefined;
  /** The number of operations acknowledged in this phase. */
  readonly operations: number;
  readonly operationsByClient: Readonly<Record<string, number>>;
  readonly notApplied: number;
  readonly unknown: number;
  /** The longest time any client went without an acknowledgement. A pause counts in every phase that it overlaps. */
  readonly longestPauseMs: number;
  readonly longestPauseClient: string;
}

/** Records the statistics of a run. The caller supplies all times, as monotonic milliseconds since the start. */
export type Statistics = ReturnType<typeof createStatistics>;

type Entry = { -readonly [Key in keyof Phase]: Phase[Key] } & { operationsByClient: Record<string, number> };

/** Call `beginPhase` before recording any operation. */
export function createStatistics() {
  const entries: Entry[] = [];
  const lastSeen = new Map<string, number>();

  const currentPhase = (): Entry => {
    const entry = entries.at(-1);
    if (entry === undefined) throw new Error("no phase has begun");
    return entry;
  };
  const endPhase = (atMs: number): void => {
    const entry = entries.at(-1);
    if (entry !== undefined) entry.endedAtMs ??= atMs;
  };
  const recordPause = (client: string, atMs: number): void => {
    const sinceMs = lastSeen.get(client) ?? atMs;
    for (const entry of entries.toReversed()) {
      if (entry.endedAtMs !== undefined && entry.endedAtMs <= sinceMs) break;
      if (atMs - sinceMs <= entry.longestPauseMs) continue;
      entry.longestPauseMs = atMs - sinceMs;
      entry.longestPauseClient = client;
    }
    lastSeen.set(client, atMs);
  };

  return {
    beginPhase(name: string, atMs: number) {
      endPhase(atMs);
      entries.push(emptyPhase(name, atMs));
    },
    /** Registers a client, and starts timing the wait for its first acknowledgement. */
    addClient: (client: string, atMs: number) => void lastSeen.set(client, atMs),
    /** Records an acknowledged operation. */
    acknowledge(client: string, atMs: number) {
      const entry = currentPhase();
      entry.operations += 1;
      entry.operationsByClient[client] = (entry.operationsByClient[client] ?? 0) + 1;
      recordPause(client, atMs);
    },
    recordFailure(outcome: FailedOutcome) {
      currentPhase()[outcome === "unknown" ? "unknown" : "notApplied"] += 1;
    },
    /** Unregisters a client, and records the time since its last acknowledgement as a pause. */
    removeClient(client: string, atMs: number) {
      recordPause(client, atMs);
      lastSeen.delete(client);
    },
    /** Ends the last phase. */
    endPhase,
    phases: (): readonly Phase[] => entries,
  };
}

function emptyPhase(name: string, startedAtMs: number): Entry {
  return {
    name,
    startedAtMs,
    endedAtMs: undefined,
    operations: 0,
    operationsByClient: {},
    notApplied: 0,
    unknown: 0,
    longestPauseMs: 0,
    longestPauseClient: "",
  };
}

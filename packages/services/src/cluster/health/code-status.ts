/** Identifies the code of one machine. */
export interface MachineVersion {
  readonly name: string;
  readonly version: number;
  readonly fingerprint: string;
}

type MachineVersions = ReadonlyMap<string, MachineVersion>;

/** What health checks, the status and autopilot need to know of a node's state machine code. The actors implement it. */
export interface CodeStatus {
  /** The machines that the node serves now. */
  readonly machines: MachineVersions;
  /** The machines that a status lists. They include those that only wait for a quorum read. */
  readonly reported: MachineVersions;
  /** The machines that are loaded, even if they are withheld. */
  readonly loaded: readonly MachineVersion[];
  /** Why the node serves no machines; undefined if it serves them. */
  readonly withheld: string | undefined;
  /** Whether the machines are withheld only until a quorum read ends. */
  readonly isBrieflyWithheld: boolean;
  /** Whether the node has a source of new code. */
  readonly isReloadable: boolean;
  /** Why the sandbox of the code cannot start; undefined if it can, or if there is none. */
  failure(): string | undefined;
  /** Waits while the machines are briefly withheld, or the named one is about to be replaced. */
  waitForUpgrade(name: string, deadline: number): Promise<void>;
  /** Calls `notify` whenever the node starts to serve new code, until the returned function is called. */
  subscribe(notify: () => void): () => void;
}

/** The versions and fingerprints of machines, sorted by name. */
export function versionsOf(machines: MachineVersions): readonly MachineVersion[] {
  return [...machines.values()]
    .map(({ name, version, fingerprint }) => ({ name, version, fingerprint }))
    .toSorted((one, other) => (one.name < other.name ? -1 : 1));
}

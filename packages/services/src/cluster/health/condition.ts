import type { BaseContext } from "../../store/base/context.ts";
import type { HostDiagnostics } from "../host.ts";
import type { DiskCheck, DiskFault } from "./disk-check.ts";
import type { SharedProbes } from "./shared-probes.ts";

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

/** The settings and the progress of a node for deployed code (R42). */
export interface DeploymentCondition {
  readonly isAllowed: boolean;
  /** Whether the node has files or embedded machines. */
  readonly hasOwnCode: boolean;
  /** The setting that admits callers from other hosts or web sites, if there is one. */
  readonly exposedBy?: string | undefined;
  /** The hash of the bundle that the node serves. Empty for its own code, and undefined if it serves none. */
  readonly hash?: string | undefined;
  /** The hash that the node has failed to load. */
  readonly failedHash?: string | undefined;
  /** Why the node serves no state machines. */
  readonly problem?: string | undefined;
}

/** What only a node itself can know about its health. Members exchange it in surveys. */
export interface NodeCondition {
  readonly disk?: DiskFault | undefined;
  /** Why the process that runs the state machines cannot start. */
  readonly sandbox?: string | undefined;
  readonly machines: readonly MachineVersion[];
  /** Fingerprints are comparable only between nodes that compute them in the same way. */
  readonly fingerprintMethod: string;
  readonly deployment?: DeploymentCondition | undefined;
  /** A voter's memory for leases and held locks. */
  readonly storedBytesMax?: number | undefined;
}

/** The sources of a node's condition. */
export interface ConditionContext extends BaseContext {
  readonly version: string;
  readonly diskCheck: DiskCheck;
  readonly probes: SharedProbes;
  readonly code: CodeStatus;
  readonly deployment?: { condition(): DeploymentCondition };
  readonly host: Pick<HostDiagnostics, "unreached" | "incompatibilityAt">;
  readonly heap?: { readonly storedBytesMax: number };
}

/** Returns the condition of this node, without I/O. */
export function conditionOf({ diskCheck, code, version, deployment, heap, replica }: ConditionContext): NodeCondition {
  return {
    disk: diskCheck.fault,
    sandbox: code.failure(),
    deployment: deployment?.condition(),
    machines: versionsOf(code.reported),
    fingerprintMethod: `${version} ${code.isReloadable ? "files" : "inline"}`,
    storedBytesMax: replica().role() === "voter" ? heap?.storedBytesMax : undefined,
  };
}

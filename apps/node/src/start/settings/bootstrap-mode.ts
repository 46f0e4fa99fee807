import { readdirSync } from "node:fs";
import type { NodeId, Target } from "@quorate/membership";
import { isHousekeepingEntry } from "@quorate/primitives";
import { type NodeUrl, formatUrl, isWildcard } from "@quorate/services/values";
import type { Membership } from "../metadata-files.ts";
import { UsageError } from "./sources.ts";

/** How a node with an empty data directory becomes a member. Ignored once the directory belongs to a cluster. */
export type BootstrapMode =
  | { readonly kind: "none" }
  | { readonly kind: "form" }
  | { readonly kind: "join"; readonly urls: readonly string[] }
  | { readonly kind: "wait-to-join" }
  | { readonly kind: "initial-cluster"; readonly members: readonly Target[]; readonly token: string }
  /** Not set by a flag: the store was damaged, and a new one replaces it (R29). */
  | { readonly kind: "replacement"; readonly lost: Membership }
  /** Not set by a flag: the data directory belongs to a standby of this cluster (G1). */
  | { readonly kind: "registered"; readonly cluster: string; readonly urls: readonly string[] }
  /** Invalid bootstrap flags. This is a usage error only if the node needs to bootstrap. */
  | { readonly kind: "wrong"; readonly problem: string };

/** The role in which a node first starts. */
export type StartRole = "voter" | "standby" | "witness";

/** The bootstrap flags, and the flags that must be consistent with them. */
export interface BootstrapFlags {
  readonly form: boolean;
  /** Whether `--restore` was given. */
  readonly restores: boolean;
  readonly join: readonly string[] | undefined;
  readonly waitToJoin: boolean;
  readonly role?: StartRole | undefined;
  readonly initialCluster: readonly Target[] | undefined;
  readonly token: string;
  readonly node: string;
  readonly advertiseUrl: string | undefined;
  readonly listen: NodeUrl;
}

const standbyHelp = "--role standby requires --join with the URL of a running node of the cluster";
const witnessHelp = "--role witness requires --join or --wait-to-join";

/** The four bootstrap modes, for error messages. */
const modesHelp =
  "--form (create a new cluster), --join URL (join through a running member), --wait-to-join (wait for `quorate member add`) " +
  "or --initial-cluster n1=URL,n2=URL… (create a cluster with other nodes)";

/**
 * Determines the bootstrap mode. An error is kept, and reported only if the node needs to bootstrap. Throws a {@link
 * UsageError} if the mode contradicts the role.
 */
export function bootstrapModeOf(flags: BootstrapFlags): BootstrapMode {
  const modes: BootstrapMode[] = [];
  if (flags.form) modes.push({ kind: "form" });
  if (flags.join !== undefined) modes.push({ kind: "join", urls: flags.join });
  if (flags.waitToJoin) modes.push({ kind: "wait-to-join" });
  if (flags.initialCluster !== undefined) {
    modes.push({ kind: "initial-cluster", members: flags.initialCluster, token: flags.token });
  }
  const [bootstrapMode = { kind: "none" }] = modes;
  for (const mode of modes) checkRole(flags.role, mode);
  const problem =
    (modes.length === 0 ? describeMissingMode(flags.role) : undefined) ??
    describeModeConflict(modes) ??
    findRestoreProblem(flags, bootstrapMode) ??
    findInitialClusterProblem(flags) ??
    findAddressProblem(flags, bootstrapMode);
  return problem === undefined ? bootstrapMode : { kind: "wrong", problem };
}

interface DirectoryOptions {
  readonly bootstrapMode: BootstrapMode;
  readonly dataDirectory: string;
}

/** Throws a {@link UsageError} unless there is a valid bootstrap mode. */
export function requireBootstrapMode({ bootstrapMode, dataDirectory }: DirectoryOptions): void {
  if (bootstrapMode.kind === "wrong") throw new UsageError(bootstrapMode.problem);
  if (bootstrapMode.kind === "none") {
    throw new UsageError(`${dataDirectory} does not belong to a cluster yet; pass one of ${modesHelp}`);
  }
}

/** Calls {@link requireBootstrapMode} if the data directory is empty or missing, before anything is opened. */
export function requireBootstrapModeIfEmpty(options: DirectoryOptions): void {
  if (isEmptyDirectory(options.dataDirectory)) requireBootstrapMode(options);
}

/** The URL of a node in `--initial-cluster`. */
export function initialClusterUrlOf(bootstrapMode: BootstrapMode, node: NodeId | string): string | undefined {
  return bootstrapMode.kind === "initial-cluster"
    ? bootstrapMode.members.find((member) => member.node === node)?.address
    : undefined;
}

function checkRole(role: StartRole | undefined, { kind }: BootstrapMode): void {
  if (role === "standby" && kind !== "join") {
    const difference = kind === "wait-to-join" ? " (a node with --wait-to-join serves nothing until it is added)" : "";
    throw new UsageError(`${standbyHelp}, got --${kind}${difference}`);
  }
  if (role === "witness" && kind !== "join" && kind !== "wait-to-join") {
    throw new UsageError(`${witnessHelp}, got --${kind}; a witness joins a running cluster`);
  }
}

/**
 * Returns the error for a standby or witness without a bootstrap mode. The general message would suggest modes that
 * these roles reject.
 */
function describeMissingMode(role: StartRole | undefined): string | undefined {
  if (role === "standby") return standbyHelp;
  return role === "witness" ? `${witnessHelp}; a witness joins a running cluster` : undefined;
}

function describeModeConflict(modes: readonly BootstrapMode[]): string | undefined {
  if (modes.length < 2) return undefined;
  return `${modes.map(({ kind }) => `--${kind}`).join(" and ")} cannot be combined; pass one of ${modesHelp}`;
}

function findRestoreProblem({ restores }: BootstrapFlags, { kind }: BootstrapMode): string | undefined {
  if (!restores || kind === "form") return undefined;
  return (
    "--restore requires --form: restore the backup on the first node, then start the other nodes " +
    "with --join and empty data directories"
  );
}

function findInitialClusterProblem({ initialCluster, node }: BootstrapFlags): string | undefined {
  if (initialCluster === undefined) return undefined;
  for (const part of ["node", "address"] as const) {
    const values = initialCluster.map((member) => member[part]);
    const duplicate = values.find((value, index) => values.indexOf(value) !== index);
    if (duplicate !== undefined) return `--initial-cluster lists ${duplicate} twice`;
  }
  if (initialCluster.some((member) => member.node === node)) return undefined;
  const names = initialCluster.map((member) => member.node).join(", ");
  return `--initial-cluster must include this node, ${node}, got ${names}; set --name to one of them`;
}

function findAddressProblem(
  { advertiseUrl, listen, node }: BootstrapFlags,
  bootstrapMode: BootstrapMode,
): string | undefined {
  const listed = initialClusterUrlOf(bootstrapMode, node);
  if (advertiseUrl !== undefined && listed !== undefined && advertiseUrl !== listed) {
    return `--advertise-url must match the URL of ${node} in --initial-cluster, ${listed}, got ${advertiseUrl}`;
  }
  if (advertiseUrl !== undefined || listed !== undefined || !isWildcard(listen)) return undefined;
  return `--listen-url ${formatUrl(listen)} is a wildcard address that peers cannot connect to; add --advertise-url`;
}

/** Whether a directory is missing, or empty except for `lost+found` and the like. */
export function isEmptyDirectory(directory: string): boolean {
  try {
    return readdirSync(directory).every(isHousekeepingEntry);
  } catch (error) {
    // Opening the store reports any other error.
    return (error as NodeJS.ErrnoException).code === "ENOENT";
  }
}

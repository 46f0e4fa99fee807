import type { ChangeAssessor } from "@quorate/replica";
import type { Access } from "../store/auth/access.ts";
import { accessRegister } from "../store/auth/content.ts";
import type { UserSource } from "../store/auth/create-access.ts";
import { decodePeerKeys } from "../store/auth/peer-keys.ts";
import { ServiceError } from "../store/base/error.ts";
import { type Layer, type LayerIndexer, type LocalNode, startupEntry } from "../store/base/layer.ts";
import { peerProtocol } from "../store/base/commands.ts";
import type { StoreServices } from "../store/create-store.ts";
import { Autopilot } from "./autopilot/autopilot.ts";
import { autopilotRegister } from "./autopilot/content.ts";
import { directoryRegister } from "./directory/content.ts";
import { Directory } from "./directory/directory.ts";
import { LocalRole } from "./directory/local-role.ts";
import { createChangeAssessor } from "./health/change-assessor.ts";
import type { CodeStatus, ConditionContext, DeploymentCondition } from "./health/condition.ts";
import { DiskCheck } from "./health/disk-check.ts";
import { ReadinessMonitor, withMachineReadiness } from "./health/readiness.ts";
import { SharedProbes } from "./health/shared-probes.ts";
import { serveSurvey } from "./health/survey.ts";
import { LoadReport } from "./health/load-report.ts";
import { Surveyor } from "./health/surveyor.ts";
import { type BackupEncoder, Backups } from "./backups.ts";
import type { HostDiagnostics } from "./host.ts";
import type { Connect } from "./standby/port.ts";
import type { Gate } from "../store/admission/gate.ts";
import { gateConnections } from "./standby/gated-connection.ts";
import { VoterProxy } from "./standby/voter-proxy.ts";

/** The settings of a node for its part in the cluster. */
export interface ClusterOptions {
  /** Whether the transport authenticates peers by certificate. */
  readonly hasPeerCa?: boolean;
  /** The failure domain of this node. */
  readonly zone?: string | undefined;
  /** Connects to other nodes, to proxy calls while this node is not a voter. If it is omitted, no node is reachable. */
  readonly connect?: Connect;
  /** An administrator's token, with which a standby registers for the first time while authentication is enabled. */
  readonly token?: string | undefined;
  /** Returns the peer keys that this node has saved, in their wire form. */
  readonly peerKeys?: () => string | undefined;
  /** The release that the status reports. Default: "0.0.0". */
  readonly version?: string;
  /** Whether the node listens beyond loopback without TLS. */
  readonly insecure?: boolean;
  /** How long a membership change may fail to reach a majority of the new members. Default: 10 s. */
  readonly reconfigTimeoutMs?: number;
  /** Examines the host for `quorate doctor`. If it is omitted, such requests are rejected. */
  readonly host?: HostDiagnostics;
  /** Writes backup files. If it is omitted, requests for one are rejected. */
  readonly encodeBackup?: BackupEncoder;
  /** Called after each health check with whether this node is a member, reaches a quorum and runs its machines. */
  readonly onHealth?: (isServing: boolean) => void;
}

/** What the cluster needs from the actors. Only `code` is used while the cluster is being created. */
export interface ClusterDependencies {
  readonly code: CodeStatus;
  readonly deployment: { condition(): DeploymentCondition };
  /** Ends the calls that wait on this node, so that their clients continue on another. */
  readonly failOver: () => void;
}

/** The services that track the nodes of the cluster and their health. */
export interface ClusterServices {
  readonly version: string;
  /** Whether the node listens beyond loopback without TLS. */
  readonly insecure: boolean;
  readonly reconfigTimeoutMs: number;
  readonly host: HostDiagnostics;
  readonly role: LocalRole;
  readonly directory: Directory;
  readonly relay: VoterProxy;
  readonly autopilot: Autopilot;
  readonly diskCheck: DiskCheck;
  readonly probes: SharedProbes;
  readonly surveyor: Surveyor;
  readonly loadReport: LoadReport;
  readonly backups: Backups;
  readonly health: Pick<ReadinessMonitor, "stop" | "stopped" | "isServing">;
}

/** The layer between the store and the actors. */
export interface ClusterLayer extends Layer<ClusterServices, ConditionContext> {
  readonly users: UserSource;
  readonly changeAssessor: ChangeAssessor;
  /** Ends the watches and waiting calls. It must be called when the node starts or stops proxying. */
  readonly interruptClients: () => void;
  /** Derives the node's role from the attached replica, now and whenever it changes. */
  readonly followRole: () => void;
}

/** Assembles the cluster: roles, standbys, health checks and autopilot. */
export function createCluster(
  node: LocalNode,
  store: StoreServices,
  options: ClusterOptions,
  actors: ClusterDependencies,
): ClusterLayer {
  const { base } = node;
  const { access, watchers, lockWaiters } = store;
  const { code, deployment } = actors;
  const { version = "0.0.0", host = noDiagnostics, insecure = false, reconfigTimeoutMs = 10_000 } = options;
  const { role, directory, relay, users } = createRoleServices(node, store, code, options);
  const [diskCheck, probes, surveyor] = [new DiskCheck(base), new SharedProbes(base), new Surveyor()];
  const local = { ...base, version, code, deployment, diskCheck, probes, host };
  const autopilot = new Autopilot({ ...local, role, directory });
  const failOver = (): void => {
    lockWaiters.failOver();
    actors.failOver();
  };
  const onHealth = withMachineReadiness({ ...local, role, surveyor }, options.onHealth);
  const health = new ReadinessMonitor({ ...local, access, role }, (isServing) => {
    role.refresh();
    role.isServing = isServing;
    onHealth(isServing);
    watchers.recordQuorum(isServing, base.clock.now());
    if (!isServing) failOver();
  });
  const settings = { version, insecure, reconfigTimeoutMs, host };
  const backups = new Backups(base.name, store.gate.plan, options.encodeBackup);
  const loadReport = new LoadReport();
  return {
    services: {
      ...settings,
      role,
      directory,
      relay,
      autopilot,
      diskCheck,
      probes,
      surveyor,
      loadReport,
      backups,
      health,
    },
    users,
    changeAssessor: createChangeAssessor({ ...local, hasPeerCa: options.hasPeerCa }),
    commands: {},
    peerHandlers: { [peerProtocol.survey]: serveSurvey },
    indexer: clusterIndexer,
    tracks: isClusterRegister,
    stored(key, current) {
      if (key === directoryRegister) directory.stored(current?.version ?? 0);
      else if (key === autopilotRegister) autopilot.stored(current);
    },
    interruptClients() {
      watchers.endStreams();
      failOver();
    },
    followRole() {
      role.refresh();
      base.replica().onRoleChange(() => base.clock.defer(() => role.refresh()));
    },
    start() {
      health.start();
      autopilot.start();
    },
    stop() {
      for (const service of [health, directory, relay, autopilot]) service.stop();
    },
  };
}

/** Creates the services that track the role of this node, and that stand in for its replica while it is not a voter. */
function createRoleServices(
  { base, attached }: LocalNode,
  { access, gate }: { readonly access: Access; readonly gate: Gate },
  code: CodeStatus,
  { zone, connect = noConnection, token, peerKeys = () => undefined }: ClusterOptions,
) {
  const role = new LocalRole(() => attached()?.status(), zone);
  const shared = { ...base, role, access: () => access };
  const directory = new Directory({ ...shared, isVoter: () => role.current === "voter" });
  role.onChange(() => directory.refreshIfOutdated());
  const relay = new VoterProxy(
    {
      ...shared,
      directory,
      connect: gateConnections({ clock: base.clock, gate }, connect),
      token,
      peerKeys,
      machines: () => [...code.machines.keys()],
    },
    () => gate.hasPausedRelays,
  );
  const users: UserSource = {
    read: async (deadline) =>
      role.relays ? relay.voters.readUsers(deadline) : base.replica().read(accessRegister, deadline),
    storeOfToken: (hash) => directory.storeOfToken(hash),
    // There is a current peer key exactly while authentication is enabled.
    lacksUsers: () =>
      role.relays && !access.userIndex.users.isEnabled && decodePeerKeys(peerKeys(), "")?.current !== undefined,
  };
  return { role, directory, relay, users };
}

const noConnection: Connect = () => ({ ready: Promise.resolve(undefined), cancel: () => {} });

const noDiagnostics: HostDiagnostics = {
  host: async () => {
    throw new ServiceError("INVALID_ARGUMENT", "this node was started without host diagnostics");
  },
  unreached: () => [],
  certificates: () => [],
};

/** Whether a register holds the node directory or the state of autopilot. */
function isClusterRegister(key: string): boolean {
  return key === directoryRegister || key === autopilotRegister;
}

/** Indexes the cluster's registers for the next start. Pure. */
export const clusterIndexer: LayerIndexer = {
  selects: isClusterRegister,
  itemsOf: (key) => (isClusterRegister(key) ? [startupEntry] : undefined),
};

import type { HostFactsReceived, MemoryPlanReceived } from "@quorate/protos/contract";
import { services } from "@quorate/protos/calls";
import { type Member, memberOf } from "../cluster.ts";
import { parseUint64 } from "../input/integer.ts";
import { callNode, decodeResponder } from "../nodes.ts";
import type { CallOptions, Runner } from "../operations/runner.ts";

/** The resources that the host provides to a node. */
export interface HostFacts {
  /** The data directory. */
  readonly directory: string;
  /**
   * The typical latency of a small synced write to the data directory, in microseconds. Undefined if the write failed.
   */
  readonly syncUs: number | undefined;
  /** The highest latency of a small synced write, in microseconds. Undefined if the write failed. */
  readonly syncUsMax: number | undefined;
  /** The reason why the test write failed. Empty if it succeeded. */
  readonly problem: string;
  /** The free space on the data directory's file system. */
  readonly freeBytes: number;
  /** The number of open file descriptors. 0 if the operating system does not report it. */
  readonly filesOpen: number;
  /** The limit on open file descriptors. 0 if there is no known limit. */
  readonly filesMax: number;
  /** The private memory that the process uses, in bytes. */
  readonly memoryBytes: number;
  /** The memory available to the process, in bytes. */
  readonly memoryBytesMax: number;
  /** The minimum memory that the node requires, in bytes. */
  readonly memoryBytesNeeded: number;
}

/** A certificate that a node presents to clients or peers. */
export interface CertificateFacts {
  /** The certificate's purpose and file name. */
  readonly name: string;
  /** The start of the validity period, in milliseconds since the Unix epoch. */
  readonly fromMs: number;
  /** The end of the validity period, in milliseconds since the Unix epoch. */
  readonly untilMs: number;
  /** The node's advertised host name if the certificate does not cover it, otherwise empty. */
  readonly unnamed: string;
}

/** A problem with the security settings of a node, as `quorate doctor` prints it. */
export interface SecurityFinding {
  /** True if action is required, false for a warning. */
  readonly urgent: boolean;
  /** The name of the check. */
  readonly check: string;
  /** A description of the problem. */
  readonly found: string;
  /** The recommended action. */
  readonly todo: string;
}

/** How a node divides its memory. */
export interface MemoryPlan {
  /** The size of each part, in bytes. The names may change in any release. */
  readonly parts: Readonly<Record<string, number>>;
  /** The amount from which the limits on leases, locks, watches and waiting calls follow. They share the part `state`. */
  readonly stateBytes: number;
  /** The most that the stored values of one request may total. */
  readonly requestValuesBytes: number;
  /** The most that the memory allows the values in a transaction to total. */
  readonly txnValuesBytes: number;
}

/** The state of one of the queues in which requests wait for admission. */
export interface LaneFacts {
  readonly name: string;
  /** The estimated memory of the running and waiting requests. */
  readonly bytes: number;
  readonly bytesMax: number;
  readonly waiting: number;
  /** The total time that requests have waited since the node started. */
  readonly waitedMs: number;
  /** The number of requests refused since the node started. */
  readonly refused: number;
  /** Whether the lane keeps its queue short, because it is overloaded now. */
  readonly shedding: boolean;
  /** Whether the lane has refused a request in the last minute. */
  readonly refusedRecently: boolean;
}

/** The result of `examine`: diagnostics on one node's disk, resource limits and peers. */
export interface Examined {
  readonly clusterId: string;
  /** The node's name. */
  readonly member: string;
  readonly epoch: number;
  readonly storeId: string;
  readonly stage: string;
  readonly joint: boolean;
  readonly members: readonly Member[];
  readonly joining: readonly Member[];
  /** The version of Node.js. */
  readonly nodeVersion: string;
  /** The node's wall-clock time when it responded, in milliseconds since the Unix epoch. */
  readonly wallMs: number;
  /** How long the node took to handle the request. */
  readonly tookMs: number;
  readonly host: HostFacts | undefined;
  /** The disk space available to the store: `ample`, `low` or `none`. */
  readonly room: string;
  /** The peer URLs of members that the node cannot reach. */
  readonly unreached: readonly string[];
  readonly certificates: readonly CertificateFacts[];
  /** Problems that the node found in its authentication and CA configuration. */
  readonly security?: readonly SecurityFinding[];
  /** The PEM certificate chain that the node presents to peers. Empty if no peer CA is configured. */
  readonly peerChain?: string;
  /** The PEM CA certificates that the node trusts for peers. Empty if no peer CA is configured. */
  readonly peerAuthorities?: string;
  /** The state machines that have instances in the node's store. */
  readonly storedMachines?: readonly string[];
  /** Undefined if the node's release does not report it. */
  readonly memoryPlan?: MemoryPlan | undefined;
  readonly lanes?: readonly LaneFacts[];
}

/** Requests diagnostics from one node. */
export async function fetchDiagnostics(runner: Runner, endpoint: string, options: CallOptions = {}): Promise<Examined> {
  const response = await callNode(runner, "examine", endpoint, services.Maintenance.Examine, {}, options);
  const { header, host, wallMs, tookMs, certificates, memoryPlan, lanes, ...rest } = response;
  return {
    ...decodeResponder(header),
    ...rest,
    members: rest.members.map(memberOf),
    joining: rest.joining.map(memberOf),
    wallMs: parseUint64(wallMs),
    tookMs: parseUint64(tookMs),
    host: host === null ? undefined : decodeHostFacts(host),
    certificates: certificates.map(({ fromMs, untilMs, ...each }) => {
      return { ...each, fromMs: parseUint64(fromMs), untilMs: parseUint64(untilMs) };
    }),
    memoryPlan: memoryPlan === null ? undefined : decodeMemoryPlan(memoryPlan),
    lanes: lanes.map((lane) => ({
      ...lane,
      bytes: parseUint64(lane.bytes),
      bytesMax: parseUint64(lane.bytesMax),
      waitedMs: parseUint64(lane.waitedMs),
      refused: parseUint64(lane.refused),
    })),
  };
}

function decodeMemoryPlan({ parts, stateBytes, requestValuesBytes, txnValuesBytes }: MemoryPlanReceived): MemoryPlan {
  return {
    parts: Object.fromEntries(parts.map(({ name, bytes }) => [name, parseUint64(bytes)])),
    stateBytes: parseUint64(stateBytes),
    requestValuesBytes: parseUint64(requestValuesBytes),
    txnValuesBytes: parseUint64(txnValuesBytes),
  };
}

function decodeHostFacts({ directory, problem, syncUs, syncUsMax, ...counts }: HostFactsReceived): HostFacts {
  return {
    directory,
    problem,
    syncUs: syncUs === undefined ? undefined : parseUint64(syncUs),
    syncUsMax: syncUsMax === undefined ? undefined : parseUint64(syncUsMax),
    freeBytes: parseUint64(counts.freeBytes),
    filesOpen: parseUint64(counts.filesOpen),
    filesMax: parseUint64(counts.filesMax),
    memoryBytes: parseUint64(counts.memoryBytes),
    memoryBytesMax: parseUint64(counts.memoryBytesMax),
    memoryBytesNeeded: parseUint64(counts.memoryBytesNeeded),
  };
}

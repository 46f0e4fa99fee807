import type { HostFactsReceived } from "@quorate/protos/contract";
import { services } from "@quorate/protos/calls";
import type { Member } from "../cluster.ts";
import { integer } from "../input/integer.ts";
import type { Nodes } from "../nodes.ts";
import type { CallOptions } from "../operations/runner.ts";

/** What the machine gives to a node. */
export interface HostFacts {
  /** The data directory. */
  readonly directory: string;
  /** How long a small write takes to be durable there, usually and at worst; undefined where nothing can be written. */
  readonly syncUs: number | undefined;
  readonly syncUsMax: number | undefined;
  /** Why it cannot; empty if it can. */
  readonly problem: string;
  readonly freeBytes: number;
  /** Files that the process has open; 0 where the system does not say. */
  readonly filesOpen: number;
  /** How many it may have; 0 for any number. */
  readonly filesMax: number;
  /** Memory of its own, what it may have, and the least that it needs. */
  readonly memoryBytes: number;
  readonly memoryBytesMax: number;
  readonly memoryBytesNeeded: number;
}

/** A certificate that a node shows to clients or to other nodes. */
export interface CertificateFacts {
  /** Whose it is, and its file. */
  readonly name: string;
  /** When it begins and ceases to count, in milliseconds since 1970. */
  readonly fromMs: number;
  readonly untilMs: number;
  /** The host by which others call the node, if the certificate does not name it; else empty. */
  readonly unnamed: string;
}

/** A problem with the security settings of a node, as `quorate doctor` prints it. */
export interface SecurityFinding {
  /** Whether something must be done; otherwise it is a warning. */
  readonly urgent: boolean;
  readonly check: string;
  readonly found: string;
  readonly todo: string;
}

/** What a node finds around itself. */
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
  /** The node's time of day when it answered, in milliseconds since 1970, and how long it took to. */
  readonly wallMs: number;
  readonly tookMs: number;
  readonly host: HostFacts | undefined;
  /** ample, low, or none: how much data the store still takes. */
  readonly room: string;
  /** Where other members are to be reached, and this node does not reach them. */
  readonly unreached: readonly string[];
  readonly certificates: readonly CertificateFacts[];
  /** What the node finds wrong with its authentication and its CAs. Releases up to 0.2.0 report nothing. */
  readonly security?: readonly SecurityFinding[];
  /** In PEM: the chain that it presents to other nodes, and the CAs that it trusts for theirs. Empty without a peer CA. */
  readonly peerChain?: string;
  readonly peerAuthorities?: string;
}

/** Asks one node what it finds of its disk, its limits and its peers. */
export async function examine(nodes: Nodes, endpoint: string, options: CallOptions = {}): Promise<Examined> {
  const answer = await nodes.ask("examine", endpoint, services.Maintenance.Examine, {}, options);
  const { header, host, wallMs, tookMs, certificates, ...rest } = answer;
  return {
    clusterId: header?.clusterId ?? "",
    member: header?.member ?? "",
    epoch: integer(header?.epoch ?? "0"),
    ...rest,
    wallMs: integer(wallMs),
    tookMs: integer(tookMs),
    host: host === null ? undefined : factsOf(host),
    certificates: certificates.map(({ fromMs, untilMs, ...each }) => {
      return { ...each, fromMs: integer(fromMs), untilMs: integer(untilMs) };
    }),
  };
}

function factsOf({ directory, problem, syncUs, syncUsMax, ...counts }: HostFactsReceived): HostFacts {
  return {
    directory,
    problem,
    syncUs: syncUs === undefined ? undefined : integer(syncUs),
    syncUsMax: syncUsMax === undefined ? undefined : integer(syncUsMax),
    freeBytes: integer(counts.freeBytes),
    filesOpen: integer(counts.filesOpen),
    filesMax: integer(counts.filesMax),
    memoryBytes: integer(counts.memoryBytes),
    memoryBytesMax: integer(counts.memoryBytesMax),
    memoryBytesNeeded: integer(counts.memoryBytesNeeded),
  };
}

import { shellQuote } from "@quorate/primitives";
import type { MemberListResponseReceived, MemberReceived } from "@quorate/protos/contract";
import type { Replica } from "@quorate/replica";
import { ExitCode } from "../../base/exit-code.ts";
import { formatSizeBytes, formatUrl } from "@quorate/services/values";
import { type StartOptions, readOptions } from "../settings/options.ts";
import { tlsArguments } from "../settings/tls.ts";
import { StartRefusal } from "../../base/start-refusal.ts";
import type { Logger } from "../../base/log.ts";
import type { Caller } from "./peer-client.ts";

/** The identity of this node in a cluster. */
export interface NodeIdentity {
  readonly name: string;
  readonly store: string;
  readonly address: string;
}

/** The parts of the running node that bootstrap uses. */
export interface Bootstrap extends Caller {
  readonly replica: Replica;
  /** The options, with the ports that were actually bound. */
  readonly options: StartOptions;
  /** The advertised URL of this node. */
  readonly address: string;
  /** Aborted when the node stops. */
  readonly signal: AbortSignal;
  readonly log: Logger;
}

/** The current identity of this node. Call it for each attempt: an aborted change gives the node a new store. */
export function nodeIdentityOf({ replica, options, address }: Bootstrap): NodeIdentity {
  return { name: options.name, store: replica.status().store, address };
}

/** This node's status in a member list. */
export type ListingStatus =
  | { readonly kind: "unknown" }
  /** The member list contains this node's store, so the node only has to wait for the configuration. */
  | { readonly kind: "listed" }
  /** The list has this name with another store: the data directory was wiped, or two nodes share a name. */
  | { readonly kind: "other-store"; readonly member: MemberReceived };

/** Finds this node in a member list, including members that are joining (R12). */
export function listingStatusOf(
  { members, joining }: Pick<MemberListResponseReceived, "members" | "joining">,
  self: NodeIdentity,
): ListingStatus {
  const all = [...members, ...joining];
  if (all.some(({ storeId }) => storeId === self.store)) return { kind: "listed" };
  const member = all.find(({ name }) => name === self.name);
  return member === undefined ? { kind: "unknown" } : { kind: "other-store", member };
}

/** The error for a node whose name belongs to another store, with the commands that recover it (R12). */
export function storeMismatchError(
  list: Pick<MemberListResponseReceived, "members" | "header">,
  lost: MemberReceived,
  self: NodeIdentity,
  options: StartOptions,
): StartRefusal {
  const others = list.members.filter(({ name }) => name !== self.name).map(({ peerUrl }) => peerUrl);
  const endpoints = others.length > 0 ? others : [lost.peerUrl];
  const message = [
    `${self.name} is a member of cluster ${list.header?.clusterId ?? ""} with store ${lost.storeId}, ` +
      `but ${options.dataDirectory} contains a different store, ${self.store}.`,
    "If the data directory was wiped or lost, replace the member; it copies its data from the other members:",
    ...replacementCommands(self.name, self, options, endpoints.join(",")),
    "If no majority of the members is running, or this was the only voter, run `quorate doctor` instead.",
    `If ${self.name} is running elsewhere, start this node with another --name.`,
  ].join("\n");
  return new StartRefusal(ExitCode.notHealthy, "STORE_MISMATCH", message);
}

/** The lines of a message with the commands that replace the member `lost` with this node. */
export function replacementCommands(
  lost: string,
  self: Omit<NodeIdentity, "store">,
  options: StartOptions,
  endpoints: string,
): readonly string[] {
  const replace = ["quorate", "member", "replace", lost, self.name, "--peer-urls", self.address];
  return [
    `  ${formatStartCommand(self, options)}`,
    `  ${[...replace, "--endpoints", endpoints].map(shellQuote).join(" ")}`,
  ];
}

/** The error for a node that was given another member's data directory. */
export function foreignDirectoryError(
  owner: string,
  store: string,
  { name, dataDirectory }: Pick<StartOptions, "name" | "dataDirectory">,
): StartRefusal {
  const message = [
    `${dataDirectory} belongs to member ${owner} (store ${store}), but this node's name is ${name}.`,
    `Start it with --name ${owner}, or give ${name} its own --data-dir.`,
  ].join("\n");
  return new StartRefusal(ExitCode.notHealthy, "STORE_MISMATCH", message);
}

function formatStartCommand(self: Omit<NodeIdentity, "store">, options: StartOptions): string {
  const args = ["quorate", "start", "--wait-to-join", "--name", self.name, "--data-dir", options.dataDirectory];
  args.push("--listen-url", formatUrl(options.listen));
  if (options.listenHttp !== undefined) args.push("--listen-http-url", formatUrl(options.listenHttp));
  if (self.address !== formatUrl(options.listen)) args.push("--advertise-url", self.address);
  for (const file of options.machineFiles) args.push("--machines", file);
  if (options.allowsDeploy === true) args.push("--allow-deploy");
  if (options.role === "witness") args.push("--role", options.role);
  if (options.zone !== undefined) args.push("--zone", options.zone);
  if (options.failoverTimeoutMs !== undefined) args.push("--failover-timeout", `${options.failoverTimeoutMs}ms`);
  if (options.allowsInsecure === true) args.push("--insecure");
  args.push(...tlsArguments(options.tls));
  if (options.allowedHosts.length > 0) args.push("--allowed-hosts", options.allowedHosts.join(","));
  if (options.corsOrigins.length > 0) args.push("--cors", options.corsOrigins.join(","));
  const defaults = tuningFlags(readOptions(new Map()));
  for (const [index, [flag, value]] of tuningFlags(options).entries()) {
    if (value !== defaults[index]?.[1]) args.push(flag, value);
  }
  return args.map(shellQuote).join(" ");
}

/** The flags that have defaults, formatted as command-line values. */
function tuningFlags(options: StartOptions): readonly (readonly [flag: string, value: string])[] {
  return [
    ["--request-timeout", `${options.requestTimeoutMs}ms`],
    ["--reconfig-timeout", `${options.reconfigTimeoutMs}ms`],
    ["--max-value-bytes", formatSizeBytes(options.valueBytesMax)],
    ["--log-level", options.logLevel],
    ["--log-format", options.logFormat],
    ["--warning-unary-request-duration", `${options.slowMs}ms`],
  ];
}

import { existsSync, readdirSync } from "node:fs";
import { dirname } from "node:path";
import type { TlsOptions } from "@quorate/client";
import { refuseLeftovers } from "@quorate/store-level";
import { addressesOf } from "../../net/listen-all.ts";
import { Listener } from "../../net/listener.ts";
import { listenProblem } from "../../net/listen-error.ts";
import { initialAddress } from "../../start/joining/address.ts";
import { createLogger } from "../../base/log.ts";
import { openCertificates } from "../../net/tls/open.ts";
import { sideOfPeers } from "../../net/tls/settings.ts";
import type { StartOptions } from "../../start/settings/options.ts";
import { requireBootstrapModeIfEmpty } from "../../start/settings/bootstrap-mode.ts";
import { type NodeUrl, formatUrl, isLoopback, isWildcard, parseListenUrl } from "@quorate/services/base/url";
import { formatDurationMs } from "@quorate/services/base/units";
import { certificateFacts } from "../../diagnostics/certificates.ts";
import { type Finding, Findings, certificateFindings, hostFindings } from "../../diagnostics/finding.ts";
import { examineHost } from "../../diagnostics/host.ts";
import { securityFindings, trustFacts } from "../../diagnostics/security.ts";

/** Looks at what `quorate start` would find with these options. Changes nothing. A name server has so much time to answer. */
export async function findingsBeforeStart(options: StartOptions, timeoutMs: number): Promise<readonly Finding[]> {
  const findings = new Findings(options.name);
  const { dataDirectory, valueBytesMax, machineFiles } = options;
  directoryFindings(findings, options);
  await portFindings(findings, "--listen-url", options.listen, timeoutMs);
  if (options.listenHttp !== undefined) {
    await portFindings(findings, "--listen-http-url", options.listenHttp, timeoutMs);
  }
  await addressFindings(findings, options, timeoutMs);
  const shown = await certificatesBeforeStart(findings, options);
  wordFindings(findings, options);
  // Where there is no directory yet, its disk is that of the next one above.
  const hasMachines = machineFiles.length > 0;
  const host = await examineHost({ directory: existing(dataDirectory), valueBytesMax, hasMachines });
  // What this process uses says nothing of the node.
  return [...findings.all, ...shown, ...hostFindings(options.name, { ...host, filesOpen: 0, memoryBytes: 0 })];
}

/** The nodes that it will have to find: those that are to admit it, or the rest of its initial cluster. */
export function neighboursOf({ word, name }: StartOptions): readonly string[] {
  if (word.kind === "join") return word.urls;
  if (word.kind !== "initial-cluster") return [];
  return word.members.filter(({ node }) => node !== name).map(({ address }) => address);
}

/** What it shows and believes when it calls them; undefined where it was told of no certificates. */
export function tlsOfNode({ tls }: StartOptions): TlsOptions | undefined {
  const { certFile: cert, keyFile: key, trustedCaFile: ca, auto } = sideOfPeers(tls);
  if (cert === undefined && ca === undefined && !auto) return undefined;
  return { cert, key, ca, insecureSkipVerify: auto && ca === undefined };
}

/** Reads the certificates as the start would. */
async function certificatesBeforeStart(findings: Findings, options: StartOptions): Promise<readonly Finding[]> {
  try {
    const certificates = await openCertificates(options, createLogger(options.name, "silent", "json"));
    return [
      ...certificateFindings(options.name, certificateFacts(certificates, initialAddress(options)), Date.now()),
      ...securityFindings(options.name, trustFacts(certificates, Date.now()).security),
    ];
  } catch (error) {
    findings.must("certificate", messageOf(error), "correct the file: `quorate cert --help` makes new ones");
    return [];
  }
}

/** Whether the start would know how to begin; who only asks about the machine need not have said it yet. */
function wordFindings(findings: Findings, options: StartOptions): void {
  try {
    requireBootstrapModeIfEmpty(options);
  } catch (error) {
    if (options.word.kind === "none") findings.note("flags", messageOf(error));
    else findings.must("flags", messageOf(error), "correct the flags");
  }
}

function directoryFindings(findings: Findings, { dataDirectory }: StartOptions): void {
  const say = (what: string): void => findings.ok("directory", `${dataDirectory} ${what}`);
  if (!existsSync(dataDirectory)) return say("is not there yet: the start makes it");
  try {
    const names = readdirSync(dataDirectory);
    if (names.includes("CURRENT")) return say("holds a store: the node goes on with it");
    refuseLeftovers(dataDirectory, names);
    say("is empty");
  } catch (error) {
    findings.must("directory", messageOf(error), "name another --data-dir, or an empty one");
  }
}

/** Takes the port for a moment, as the start would. */
async function portFindings(findings: Findings, flag: string, url: NodeUrl, timeoutMs: number): Promise<void> {
  const listener = new Listener((socket) => socket.destroy(), { allowHalfOpen: false });
  try {
    await resolve(url, timeoutMs);
    await listener.listen(url);
    findings.ok("port", `${flag} ${formatUrl(url)} is free`);
  } catch (error) {
    const todo = `${listenProblem(error)}; if this very node listens there, ask it: \`quorate doctor --endpoints URL\``;
    findings.must("port", `${flag} ${formatUrl(url)} cannot be listened at`, todo);
  } finally {
    listener.close();
  }
}

/** Whether the other nodes will find this one. */
async function addressFindings(findings: Findings, options: StartOptions, timeoutMs: number): Promise<void> {
  const others = neighboursOf(options).map(parseListenUrl);
  const address = initialAddress(options);
  const url = parseListenUrl(address);
  const advertise = "give an --advertise-url that the other machines reach";
  if (isWildcard(url)) return findings.must("address", `${address} names no address that others can use`, advertise);
  if (isLoopback(url) && others.some((other) => !isLoopback(other))) {
    return findings.must(
      "address",
      `the others would look for it at ${address}, which leads each of them to itself`,
      advertise,
    );
  }
  try {
    await resolve(url, timeoutMs);
    findings.ok("address", `others reach it at ${address}`);
  } catch (error) {
    findings.must("address", `${url.host} does not resolve: ${messageOf(error)}`, "correct the name, or the DNS");
  }
}

/** Throws unless the host has an address that is found in time. */
async function resolve({ host }: NodeUrl, timeoutMs: number): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`no answer within ${formatDurationMs(timeoutMs)}`)), timeoutMs);
  });
  try {
    await Promise.race([addressesOf(host), late]);
  } finally {
    clearTimeout(timer);
  }
}

function existing(directory: string): string {
  return existsSync(directory) || dirname(directory) === directory ? directory : existing(dirname(directory));
}

function messageOf(error: unknown): string {
  return error instanceof Error ? (error.message.split("\n", 1)[0] ?? "") : String(error);
}

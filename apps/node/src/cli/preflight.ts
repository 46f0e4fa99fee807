import { existsSync, readdirSync } from "node:fs";
import { dirname } from "node:path";
import { Listener, resolveAddresses } from "@quorate/client/listen";
import type { TlsOptions } from "@quorate/client";
import { refuseLeftovers } from "@quorate/store-level/internal";
import { withTimeout } from "@quorate/primitives";
import { systemClock } from "@quorate/transport-grpc/system";
import { explainListenError } from "../net/listen-error.ts";
import { initialAddress } from "../start/joining/address.ts";
import { hasUnexpandedHome, rejectRenamedHost } from "../start/other-directories.ts";
import { createLogger } from "../base/log.ts";
import { firstLineOf } from "../base/text.ts";
import { openCertificates } from "../net/tls/certificates.ts";
import { effectivePeerSettings } from "../net/tls/settings.ts";
import { requireAuthentication } from "../start/security/guard.ts";
import type { StartOptions } from "../start/settings/options.ts";
import { requireBootstrapModeIfEmpty } from "../start/settings/bootstrap-mode.ts";
import {
  type NodeUrl,
  formatDurationMs,
  formatUrl,
  isLoopback,
  isWildcard,
  parseListenUrl,
} from "@quorate/services/values";
import { describeCertificates } from "../diagnostics/certificates.ts";
import { type Finding, Findings, diagnoseCertificates, diagnoseHost } from "../diagnostics/finding.ts";
import { examineHost } from "../diagnostics/host.ts";
import { toSecurityFindings, describeTrust } from "../diagnostics/security.ts";
import { needsSandbox } from "../start/settings/limits.ts";

/**
 * Checks the conditions that `quorate start` would meet with these options, without changing anything. `timeoutMs`
 * limits each DNS lookup.
 */
export async function runPreflightChecks(options: StartOptions, timeoutMs: number): Promise<readonly Finding[]> {
  const findings = new Findings(options.name);
  const { dataDirectory, valueBytesMax } = options;
  checkDataDirectory(findings, options);
  await checkPort(findings, "--listen-url", options.listen, timeoutMs);
  if (options.listenHttp !== undefined) {
    await checkPort(findings, "--listen-http-url", options.listenHttp, timeoutMs);
  }
  await checkAdvertisedAddress(findings, options, timeoutMs);
  const shown = await checkCertificates(findings, options);
  checkBootstrapFlags(findings, options);
  await requireAuthentication(options).catch((error: unknown) =>
    findings.fail("client access", firstLineOf(error), "fix the flags"),
  );
  // If the directory does not exist yet, measure the disk of its nearest existing ancestor.
  const hasMachines = needsSandbox(options);
  const host = await examineHost({ directory: nearestExistingDirectory(dataDirectory), valueBytesMax, hasMachines });
  // This process's resource usage says nothing about the node's.
  return [...findings.all, ...shown, ...diagnoseHost(options.name, { ...host, filesOpen: 0, memoryBytes: 0 })];
}

/** The URLs that the node must contact: those of --join, or the other nodes of --initial-cluster. */
export function initialPeerUrlsOf({ bootstrapMode, name }: StartOptions): readonly string[] {
  if (bootstrapMode.kind === "join") return bootstrapMode.urls;
  if (bootstrapMode.kind !== "initial-cluster") return [];
  return bootstrapMode.members.filter(({ node }) => node !== name).map(({ address }) => address);
}

/** The TLS options with which the node would contact its peers. Undefined if it has no TLS settings. */
export function tlsOfNode({ tls }: StartOptions): TlsOptions | undefined {
  const { certFile: cert, keyFile: key, trustedCaFile: ca, auto } = effectivePeerSettings(tls);
  if (cert === undefined && ca === undefined && !auto) return undefined;
  return { cert, key, ca, insecureSkipVerify: auto && ca === undefined };
}

/** Loads the certificates in the same way as `quorate start`. */
async function checkCertificates(findings: Findings, options: StartOptions): Promise<readonly Finding[]> {
  try {
    const certificates = await openCertificates(options, createLogger(options.name, "silent", "json"));
    return [
      ...diagnoseCertificates(options.name, describeCertificates(certificates, initialAddress(options)), Date.now()),
      ...toSecurityFindings(options.name, describeTrust(certificates, Date.now()).security),
    ];
  } catch (error) {
    findings.fail(
      "certificate",
      firstLineOf(error),
      "fix the file, or create new certificates; see `quorate cert --help`",
    );
    return [];
  }
}

/** Checks the bootstrap flags. Their absence is only a note, because the user may only be checking the host. */
function checkBootstrapFlags(findings: Findings, options: StartOptions): void {
  try {
    requireBootstrapModeIfEmpty(options);
  } catch (error) {
    if (options.bootstrapMode.kind === "none") findings.note("flags", firstLineOf(error));
    else findings.fail("flags", firstLineOf(error), "fix the flags");
  }
}

function checkDataDirectory(findings: Findings, options: StartOptions): void {
  const { dataDirectory } = options;
  const reportOk = (what: string): void => findings.ok("directory", `${dataDirectory} ${what}`);
  if (hasUnexpandedHome(dataDirectory)) {
    const found = `${dataDirectory} is in a folder named "~", which only a shell expands`;
    findings.note("directory", found, "give the absolute path, and move any existing data there");
  }
  try {
    rejectRenamedHost(options);
  } catch (error) {
    return findings.fail("directory", firstLineOf(error), "pass the --name that the node had, or a new one");
  }
  if (!existsSync(dataDirectory)) return reportOk("does not exist yet and will be created");
  try {
    const names = readdirSync(dataDirectory);
    if (names.includes("CURRENT")) return reportOk("contains an existing store, which the node will use");
    refuseLeftovers(dataDirectory, names);
    reportOk("is empty");
  } catch (error) {
    findings.fail("directory", firstLineOf(error), "use an empty or different --data-dir");
  }
}

/** Binds the port briefly, as `quorate start` would. */
async function checkPort(findings: Findings, flag: string, url: NodeUrl, timeoutMs: number): Promise<void> {
  const listener = new Listener((socket) => socket.destroy(), { allowHalfOpen: false });
  try {
    await resolveHost(url, timeoutMs);
    await listener.listen(url);
    findings.ok("port", `${flag} ${formatUrl(url)} is free`);
  } catch (error) {
    const todo = `${explainListenError(error)}; if this node is already running, use \`quorate doctor --endpoints URL\``;
    findings.fail("port", `cannot listen on ${flag} ${formatUrl(url)}`, todo);
  } finally {
    listener.close();
  }
}

/** Checks that the other nodes can reach the advertised URL. */
async function checkAdvertisedAddress(findings: Findings, options: StartOptions, timeoutMs: number): Promise<void> {
  const others = initialPeerUrlsOf(options).map(parseListenUrl);
  const address = initialAddress(options);
  const url = parseListenUrl(address);
  const advertise = "set an --advertise-url that the other hosts can reach";
  if (isWildcard(url))
    return findings.fail(
      "address",
      `the node would advertise the wildcard address ${address}, which other nodes cannot connect to`,
      advertise,
    );
  if (isLoopback(url) && others.some((other) => !isLoopback(other))) {
    return findings.fail(
      "address",
      `the node would advertise the loopback URL ${address}, which nodes on other hosts cannot reach`,
      advertise,
    );
  }
  try {
    await resolveHost(url, timeoutMs);
    findings.ok("address", `the node will advertise ${address}`);
  } catch (error) {
    findings.fail(
      "address",
      `${url.host} does not resolve: ${firstLineOf(error)}`,
      "fix the host name or its DNS record",
    );
  }
}

/** Rejects unless the host name resolves within the timeout. */
async function resolveHost({ host }: NodeUrl, timeoutMs: number): Promise<void> {
  await withTimeout(systemClock, timeoutMs, resolveAddresses(host), () => {
    throw new Error(`no DNS response within ${formatDurationMs(timeoutMs)}`);
  });
}

function nearestExistingDirectory(directory: string): string {
  return existsSync(directory) || dirname(directory) === directory
    ? directory
    : nearestExistingDirectory(dirname(directory));
}

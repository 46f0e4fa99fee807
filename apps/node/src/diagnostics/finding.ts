import type { CertificateFacts, HostFacts } from "@quorate/client";
import { memoryShortageAdvice } from "../base/memory-limit.ts";
import { formatSize } from "../base/text.ts";
import { expiresSoon } from "../net/tls/expiry.ts";

/** The result of one check. With urgency `must`, action is required and `todo` describes it. */
export interface Finding {
  readonly urgency: "must" | "note" | "ok";
  /** The name of the node, or `cluster`. */
  readonly about: string;
  readonly check: string;
  readonly found: string;
  readonly todo?: string;
}

/** The findings about one subject. */
export class Findings {
  readonly all: Finding[] = [];
  readonly #about: string;

  constructor(about: string) {
    this.#about = about;
  }

  fail(check: string, found: string, todo: string): void {
    this.all.push({ urgency: "must", about: this.#about, check, found, todo });
  }

  note(check: string, found: string, todo?: string): void {
    this.all.push({ urgency: "note", about: this.#about, check, found, ...(todo !== undefined && { todo }) });
  }

  ok(check: string, found: string): void {
    this.all.push({ urgency: "ok", about: this.#about, check, found });
  }
}

/**
 * The sync latencies at which a finding is informational and at which it requires action. Every write waits for a sync.
 */
const slowSyncUs = 20_000;
const criticalSyncUs = 100_000;

/** Below this much free space, a node is close to rejecting writes (docs/operations/sizing.md). */
const lowSpaceBytes = 1024 ** 3;
const recommendedFilesMax = 1_024;
/** The fraction of a limit above which usage is reported. */
const usageWarningRatio = 0.9;

/** Checks a host's disk, file descriptor limit and memory. */
export function diagnoseHost(about: string, facts: HostFacts): readonly Finding[] {
  const findings = new Findings(about);
  addDiskFindings(findings, facts);
  const { filesOpen, filesMax, memoryBytes, memoryBytesMax, memoryBytesNeeded } = facts;
  const files = `${filesOpen === 0 ? "" : `${filesOpen} open, `}file descriptor limit: ${filesMax === 0 ? "none" : filesMax}`;
  const raise = "raise `ulimit -n`, or the service's LimitNOFILE, to at least 1024, and restart the node";
  if (filesMax > 0 && filesOpen > usageWarningRatio * filesMax)
    findings.fail("files", `${files}; new connections will soon be refused`, raise);
  else if (filesMax > 0 && filesMax < recommendedFilesMax)
    findings.note("files", `${files}; each connection needs one`, raise);
  else findings.ok("files", files);
  const memory = `${memoryBytes === 0 ? "" : `${formatSize(memoryBytes)} used of `}${formatSize(memoryBytesMax)}`;
  if (memoryBytesMax < memoryBytesNeeded) {
    const needs = `the node needs ${formatSize(memoryBytesNeeded)}`;
    findings.fail(
      "memory",
      `${memory}: ${needs}`,
      `${memoryShortageAdvice(memoryBytesMax, memoryBytesNeeded)}, and restart the node`,
    );
  } else if (memoryBytes > usageWarningRatio * memoryBytesMax) {
    findings.note(
      "memory",
      `${memory}: the node risks being killed for lack of memory`,
      "raise the memory limit, or reduce concurrent requests with large values",
    );
  } else findings.ok("memory", memory);
  return findings.all;
}

/** Checks the validity period and host names of a node's certificates. `nowMs` is the wall-clock time. */
export function diagnoseCertificates(
  about: string,
  certificates: readonly CertificateFacts[],
  nowMs: number,
): readonly Finding[] {
  const findings = new Findings(about);
  for (const { name, fromMs, untilMs, unnamed } of certificates) {
    const end = new Date(untilMs).toISOString().slice(0, 10);
    const renew = "renew the certificate; the node reloads it automatically";
    if (nowMs > untilMs) findings.fail("certificate", `${name} expired on ${end}`, renew);
    else if (nowMs < fromMs)
      findings.fail(
        "certificate",
        `${name} is not valid yet`,
        "check the clocks of this node and of the host that issued the certificate",
      );
    else if (expiresSoon(fromMs, untilMs, nowMs)) {
      findings.fail("certificate", `${name} expires on ${end}`, renew);
    } else if (unnamed === "") findings.ok("certificate", `${name} is valid until ${end}`);
    if (unnamed !== "") {
      const todo = `issue a certificate for ${unnamed} (see \`quorate cert --help\`), or change --advertise-url`;
      findings.fail("certificate", `${name} is not valid for the node's advertised host ${unnamed}`, todo);
    }
  }
  return findings.all;
}

function addDiskFindings(
  findings: Findings,
  { directory, syncUs, syncUsMax = 0, problem, freeBytes }: HostFacts,
): void {
  const free = `${formatSize(freeBytes)} free in ${directory}`;
  if (syncUs === undefined) {
    findings.fail(
      "disk",
      `cannot write to ${directory}: ${problem}`,
      "make the directory writable for the node's user, and check its free space and its device",
    );
    return;
  }
  const sync = `sync latency is ${formatMilliseconds(syncUs)} (median), ${formatMilliseconds(syncUsMax)} (max)`;
  const advice = "reduce other I/O on this disk, or use a faster one: every write waits for a sync";
  if (syncUs >= criticalSyncUs) findings.fail("disk", sync, advice);
  else if (syncUs >= slowSyncUs) findings.note("disk", sync, advice);
  else findings.ok("disk", sync);
  if (freeBytes < lowSpaceBytes)
    findings.note("space", free, "free up disk space; the node rejects new data when the disk is nearly full");
  else findings.ok("space", free);
}

function formatMilliseconds(us: number): string {
  return `${us < 10_000 ? Number((us / 1_000).toFixed(1)) : Math.round(us / 1_000)} ms`;
}

import type { CertificateFacts, HostFacts } from "@quorate/client";
import { endsSoon } from "../net/tls/expiry.ts";

/** One thing that was looked at. `must`: something has to be done, and `todo` says what. */
export interface Finding {
  readonly urgency: "must" | "note" | "ok";
  /** The node that it is about, or `cluster`. */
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

  must(check: string, found: string, todo: string): void {
    this.all.push({ urgency: "must", about: this.#about, check, found, todo });
  }

  note(check: string, found: string, todo?: string): void {
    this.all.push({ urgency: "note", about: this.#about, check, found, ...(todo !== undefined && { todo }) });
  }

  ok(check: string, found: string): void {
    this.all.push({ urgency: "ok", about: this.#about, check, found });
  }
}

const mebibyte = 1024 ** 2;
const gibibyte = 1024 ** 3;

/** Every write waits for a sync: beyond the first number it is felt, beyond the second other programs take the disk. */
const slowSyncUs = 20_000;
const lateSyncUs = 100_000;

/** Below it a node takes no more data soon (docs/operations/sizing.md). */
const littleRoom = gibibyte;
const usualFiles = 1_024;
/** The share of a limit that is taken when it is worth a word. */
const nearly = 0.9;

/** What is to be said of the machine of a node, wherever it was looked at. */
export function hostFindings(about: string, facts: HostFacts): readonly Finding[] {
  const findings = new Findings(about);
  diskFindings(findings, facts);
  const { filesOpen, filesMax, memoryBytes, memoryBytesMax, memoryBytesNeeded } = facts;
  const files = `${filesOpen === 0 ? "" : `${filesOpen} files open of `}${filesMax === 0 ? "any number" : filesMax}`;
  const raise = "raise `ulimit -n`, or LimitNOFILE of the service, to 1024 or more, and restart the node";
  if (filesMax > 0 && filesOpen > nearly * filesMax)
    findings.must("files", `${files}: clients are refused soon`, raise);
  else if (filesMax > 0 && filesMax < usualFiles) findings.note("files", `${files}, one for each connection`, raise);
  else findings.ok("files", files);
  const memory = `${memoryBytes === 0 ? "" : `${inWords(memoryBytes)} used of `}${inWords(memoryBytesMax)}`;
  if (memoryBytesMax < memoryBytesNeeded) {
    const needs = `it needs ${inWords(memoryBytesNeeded)}`;
    findings.must("memory", `${memory}: ${needs}`, "give it more, or lower --max-value-bytes, and restart the node");
  } else if (memoryBytes > nearly * memoryBytesMax) {
    findings.note("memory", `${memory}: the system may end it`, "give it more, or fewer clients with large values");
  } else findings.ok("memory", memory);
  return findings.all;
}

/** What is to be said of the certificates that a node shows; `nowMs` is the time of day. */
export function certificateFindings(
  about: string,
  certificates: readonly CertificateFacts[],
  nowMs: number,
): readonly Finding[] {
  const findings = new Findings(about);
  for (const { name, fromMs, untilMs, unnamed } of certificates) {
    const end = new Date(untilMs).toISOString().slice(0, 10);
    const renew = "renew it: the node reads the new one by itself";
    if (nowMs > untilMs) findings.must("certificate", `${name} ended on ${end}`, renew);
    else if (nowMs < fromMs)
      findings.must("certificate", `${name} does not count yet`, "correct the clock that is wrong");
    else if (endsSoon(fromMs, untilMs, nowMs)) {
      findings.must("certificate", `${name} ends on ${end}`, renew);
    } else if (unnamed === "") findings.ok("certificate", `${name} counts until ${end}`);
    if (unnamed !== "") {
      const todo = `have one made for ${unnamed}, or name another --advertise-url: \`quorate cert --help\``;
      findings.must("certificate", `${name} does not name ${unnamed}, by which others call the node`, todo);
    }
  }
  return findings.all;
}

function diskFindings(findings: Findings, { directory, syncUs, syncUsMax = 0, problem, freeBytes }: HostFacts): void {
  const free = `${inWords(freeBytes)} free in ${directory}`;
  if (syncUs === undefined) {
    findings.must(
      "disk",
      `nothing can be written to ${directory}: ${problem}`,
      "make it writable for the node's user, and make room",
    );
    return;
  }
  const sync = `a sync takes ${milliseconds(syncUs)}, at worst ${milliseconds(syncUsMax)}`;
  const who = "find out who else writes to this disk, or use a faster one: every write waits for a sync";
  if (syncUs >= lateSyncUs) findings.must("disk", sync, who);
  else if (syncUs >= slowSyncUs) findings.note("disk", sync, who);
  else findings.ok("disk", sync);
  if (freeBytes < littleRoom)
    findings.note("space", free, "make room: the node refuses new data when its reserve is reached");
  else findings.ok("space", free);
}

/** Bytes for people: two digits are enough. */
function inWords(bytes: number): string {
  const [unit, size] = bytes >= gibibyte ? (["GiB", gibibyte] as const) : (["MiB", mebibyte] as const);
  const count = bytes / size;
  return `${count < 10 ? Number(count.toFixed(1)) : Math.round(count)} ${unit}`;
}

function milliseconds(us: number): string {
  return `${us < 10_000 ? Number((us / 1_000).toFixed(1)) : Math.round(us / 1_000)} ms`;
}

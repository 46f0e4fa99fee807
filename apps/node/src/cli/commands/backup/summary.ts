import type { BackupSummary, GroupTotals, BackupTotals } from "../../../backup/format/metadata.ts";
import { formatDurationMs } from "@quorate/services/values";
import type { WriteOut } from "../../arguments.ts";
import { escapeControls, writeJson, writeRows } from "../../output.ts";
import type { Sink } from "../../shell.ts";
import { formatSize, pluralize } from "../../../base/text.ts";

/** Prints a summary of a backup. `more` adds fields to the JSON output. */
export function writeBackupSummary(
  sink: Sink,
  writeOut: WriteOut | undefined,
  file: string,
  summary: BackupSummary,
  more: object = {},
): void {
  if (writeOut === "json") return writeJson(sink, { ...summaryToJson(file, summary), ...more });
  if (writeOut === "table") {
    const { prefixes, instances } = summary.totals;
    const rows = [
      ...prefixes.map((each) => groupToRow("keys", each)),
      ...instances.map((each) => groupToRow("machine", each)),
    ];
    return writeRows(sink, writeOut, { columns: ["WHAT", "NAME", "COUNT", "BYTES"], rows });
  }
  sink.write(`${formatSummaryLines(summary).join("\n")}\n`);
}

function groupToRow(what: string, { name, count, bytes }: GroupTotals): readonly string[] {
  return [what, name === "" ? "(others)" : name, String(count), String(bytes)];
}

function summaryToJson(file: string, { metadata, totals, isEncrypted, fileBytes }: BackupSummary): object {
  const { id, takenAt, cluster, epoch, members, writtenBy, since = null, rescued = null } = metadata;
  const { count, bytes, deleted, keys, machines, leases, locks, failures, prefixes, instances } = totals;
  return {
    file,
    id,
    takenAt,
    clusterId: cluster,
    epoch,
    members,
    writtenBy,
    encrypted: isEncrypted,
    whole: since === null,
    since,
    mayMiss: rescued,
    repairs: metadata.repairs ?? null,
    deployments: totals.deployments ?? (since === null ? [] : null),
    keys,
    machines,
    leases,
    locks,
    failures,
    deleted,
    registers: count,
    bytes,
    fileBytes,
    prefixes: prefixes.map(({ name, ...rest }) => ({ prefix: name, ...rest })),
    instances: instances.map(({ name, ...rest }) => ({ machine: name, ...rest })),
  };
}

function formatSummaryLines({ metadata, totals, isEncrypted, fileBytes }: BackupSummary): readonly string[] {
  const { takenAt, cluster, epoch, members, writtenBy, since, rescued } = metadata;
  const { keys, machines, leases, locks, failures, deleted, bytes } = totals;
  const agoMs = Date.now() - Date.parse(takenAt);
  const ago = agoMs > 0 ? ` (${formatAge(agoMs)} ago)` : "";
  // A store also writes while it is cut off, so its last write only bounds the age of its data.
  const bound = (rescued ?? []).length > 0 ? " at best; the data can be much older" : "";
  const what = [
    pluralize(keys, "key"),
    pluralize(machines, "machine"),
    ...(leases === 0 ? [] : [pluralize(leases, "lease")]),
    ...(locks === 0 ? [] : [pluralize(locks, "lock")]),
    ...(failures === 0 ? [] : [pluralize(failures, "failure")]),
    ...(since === undefined ? [] : [`${deleted} deleted since`]),
  ];
  return [
    `cluster ${cluster} as of ${takenAt}${ago}${bound}`,
    `epoch ${epoch}, from ${members.join(", ")}, by quorate ${writtenBy}${isEncrypted ? ", encrypted" : ""}`,
    ...(since === undefined ? [] : [`differential backup, based on backup ${since.id} of ${since.takenAt}`]),
    `${what.join(", ")}: ${formatSize(bytes)} in a file of ${formatSize(fileBytes)}`,
    ...formatGroupLines("", totals.prefixes),
    ...formatGroupLines("machine ", totals.instances),
    ...(rescued ?? []).map((doubt) => `may be missing: ${doubt}`),
    ...(metadata.repairs ?? []).map((repair) => `a restore will ${escapeControls(repair)}`),
    `deployed code: ${formatDeployedCode(totals, since !== undefined)}`,
    "not included: the membership, revisions, and the files of --machines",
  ];
}

function formatDeployedCode({ deployments }: BackupTotals, isDifferential: boolean): string {
  if (deployments === undefined && isDifferential) return "as in the full backup";
  const [selected, ...earlier] = deployments ?? [];
  if (selected === undefined) return "none";
  const machines = selected.machines.map(({ name, version }) => `${name} version ${version}`).join(", ");
  const others = earlier.length === 0 ? "" : ` and ${pluralize(earlier.length, "earlier deployment")}`;
  return escapeControls(`${selected.hash.slice(0, 12)} (${machines})${others}; restore with --allow-deploy to run it`);
}

function formatGroupLines(what: string, groups: readonly GroupTotals[]): readonly string[] {
  if (groups.length < 2 && what === "") return [];
  return groups.map(
    ({ name, count, bytes }) =>
      `  ${what}${name === "" ? "others" : escapeControls(name)}: ${count}, ${formatSize(bytes)}`,
  );
}

function formatAge(ms: number): string {
  const [hourMs, dayMs] = [60 * 60 * 1_000, 24 * 60 * 60 * 1_000];
  if (ms < hourMs) return formatDurationMs(ms);
  return ms < 2 * dayMs ? `${Math.floor(ms / hourMs)}h` : `${Math.floor(ms / dayMs)} days`;
}

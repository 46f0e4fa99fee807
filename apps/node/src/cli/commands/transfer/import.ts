import { ttlMsMax, ttlMsMin } from "@quorate/services/values";
import { type Command, InvalidArgumentError, Option } from "commander";
import { parseDurationArgument } from "../../arguments.ts";
import { type Session, type CommandKind, checkPrefix, runWithClient, defineCommand } from "../../command.ts";
import { reserveStandardInput } from "../../standard-input.ts";
import { writeRows } from "../../output.ts";
import type { Shell } from "../../shell.ts";
import type { Counts, ImportResult } from "./importer.ts";
import type { ImportFlags } from "./validate.ts";

/** The timeout applies to each page of keys, and is long enough to ride out a node failure. */
const IMPORT: CommandKind = { effect: "write", timeoutMs: 30_000 };

const labels: Readonly<Record<keyof Counts, string>> = {
  written: "written",
  unchanged: "already present with the same value",
  skippedExisting: "skipped (key exists)",
  skippedExpired: "skipped (expired)",
  skippedInvalid: "skipped (invalid)",
  skippedLeased: "skipped (etcd lease)",
  outsidePrefix: "outside --prefix",
};

/** `quorate import FILE`. */
export function importCommand(shell: Shell): Command {
  const command = defineCommand(
    "import",
    "import keys from `quorate export`, `etcdctl get -w json` or `consul kv export`; validates all input before writing",
    [
      "import keys.jsonl",
      "import keys.jsonl --dry-run",
      "import etcd.json --etcd-leases skip",
      "import consul.json --prefix app/ --dest-prefix staging/app/",
      "import - --if-exists overwrite < keys.jsonl",
    ],
  );
  return command
    .argument("<file>", 'the file to import; "-" reads standard input')
    .addOption(
      new Option("--format <format>", "override the detected input format").choices(["jsonl", "etcd", "consul"]),
    )
    .option("--prefix <prefix>", "import only keys with this prefix")
    .option(
      "--dest-prefix <prefix>",
      "prefix for the imported keys; it replaces the value of --prefix, if that is given",
    )
    .addOption(
      new Option(
        "--if-exists <policy>",
        "what to do if a key already exists; `fail` reports an error only if the value differs, or only one side has a TTL",
      )
        .choices(["fail", "skip", "overwrite"])
        .default("fail"),
    )
    .option("--dry-run", "validate the input and print the counts without writing")
    .option(
      "--etcd-leases <policy>",
      "what to do with keys that have an etcd lease: skip, permanent, or a TTL such as 60s (default: reject the input)",
      parseLeasePolicyArgument,
    )
    .option("--ignore-consul-flags", "import keys that have nonzero Consul flags, without the flags")
    .option(
      "--allow-partial",
      "accept empty input, part of an export, and the output of etcdctl with --limit or with only empty values",
    )
    .option("--escape-keys", "percent-encode keys that are not valid UTF-8")
    .option("--skip-invalid", "skip and list entries whose key is invalid or under etcd/, or whose value is too large")
    .action(async (file: string, flags: ImportFlags) => {
      checkPrefix(command, shell, flags.prefix);
      if (file === "-") reserveStandardInput(command, shell, "the keys");
      await runWithClient(command, shell, IMPORT, "", async (session) => {
        const { importFile } = await import("./importer.ts");
        writeResult(session, await importFile(session, file, flags));
      });
    });
}

function parseLeasePolicyArgument(text: string): "skip" | "permanent" | number {
  if (text === "skip" || text === "permanent") return text;
  const ttlMs = /^\d/.test(text) ? parseDurationArgument(text) : 0;
  if (ttlMs >= ttlMsMin && ttlMs <= ttlMsMax) return ttlMs;
  throw new InvalidArgumentError(`It must be skip, permanent or a TTL between 1s and 24h, got "${text}".`);
}

function writeResult({ shell, writeOut }: Session, result: ImportResult): void {
  const names = (Object.keys(labels) as (keyof Counts)[]).filter((name) => name === "written" || result[name] > 0);
  const labelOf = (name: keyof Counts): string => (name === "written" && result.dryRun ? "to write" : labels[name]);
  if (writeOut === "json" || writeOut === "table") {
    const rows = names.map((name) => [labelOf(name), String(result[name])]);
    return writeRows(shell.stdout, writeOut, { columns: ["RESULT", "KEYS"], rows }, result);
  }
  const counts = names.map((name) => `${result[name]} ${labelOf(name)}`).join(", ");
  shell.stdout.write(`${result.dryRun ? "dry run" : "import complete"}: ${counts}\n`);
}

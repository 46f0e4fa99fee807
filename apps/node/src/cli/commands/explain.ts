import type { Inspectable, Inspected, Member, StoredRegister } from "@quorate/client";
import type { Command } from "commander";
import type { CopyStatus, MemberResponse } from "../../diagnostics/explanation.ts";
import { type Survey, surveyCluster } from "../../diagnostics/survey.ts";
import { encodeValueForJson } from "../../base/json-value.ts";
import { type Rows, escapeControls, writeJson, writeRows } from "../output.ts";
import type { Shell } from "../shell.ts";
import { READ, runWithClient, type Session, defineCommand } from "../command.ts";
import { restrictToPermittedUrls } from "../permitted-urls.ts";
import { type MemberStatus, buildMemberRows } from "./member-list.ts";
import { pluralize } from "../../base/text.ts";

interface ExplainOptions {
  readonly showValues?: true;
}

/** The maximum number of characters of a value in a table. */
const valueCharsMax = 40;

/**
 * `quorate explain KEY` or `MACHINE ID`: prints each member's Paxos state for a register, and predicts the next
 * operation.
 */
export function explainCommand(shell: Shell): Command {
  const command = defineCommand(
    "explain",
    "show each member's promised and accepted ballots for a key, which members lag, and what the next read or write will do",
    [
      "explain greeting",
      "explain icbm launch-1             # a state machine instance",
      "explain greeting --show-values -w json",
    ],
  );
  return command
    .argument("<key>", "the key, or a state machine name if an ID follows")
    .argument("[id]", "the instance ID")
    .option("--show-values", "also show the value that each member stores")
    .action(async (name: string, id: string | undefined, { showValues }: ExplainOptions) => {
      const what = id === undefined ? { key: name } : { machine: name, id };
      const subject = id === undefined ? `key ${JSON.stringify(name)}` : `machine "${name}", id ${JSON.stringify(id)}`;
      await runWithClient(command, shell, READ, subject, (session) =>
        printExplanation(session, what, subject, showValues === true),
      );
    });
}

async function printExplanation(
  { client, discovery, endpoints, shell, timeoutMs, writeOut }: Session,
  what: Inspectable,
  subject: string,
  withValue: boolean,
): Promise<void> {
  const survey = await surveyCluster(
    endpoints,
    restrictToPermittedUrls(endpoints, discovery, (endpoint) =>
      client.inspect(endpoint, what, { withValue, timeoutMs }),
    ),
  );
  // Imported lazily, because no other command needs the Paxos code.
  const { explainRegister, formatRegisterName } = await import("../../diagnostics/explanation.ts");
  const { answers, newest } = survey;
  const { epoch, joint, members, joining } = newest;
  const responses = buildMemberRows(members, joining, joint).map(({ status, ...member }): MemberObservation => {
    const answer = answers.find(({ answer: { storeId } }) => storeId === member.storeId)?.answer;
    const error = answer === undefined ? describeMissingResponse(member, survey) : undefined;
    return { member, status, answer, error };
  });
  const explained = explainRegister(newest, responses);
  const observations = responses.map((response, index) => ({
    ...response,
    standing: explained.standings[index] ?? "silent",
  }));
  if (writeOut === "json") {
    const shown = observations.map(observationToJson);
    const { chosen = null, next } = explained;
    return writeJson(shell.stdout, { ...what, epoch, joint, members: shown, chosen, next });
  }
  const count = pluralize(observations.length, "member");
  shell.stdout.write(
    `${escapeControls(subject)}: ${count}, epoch ${epoch}${joint ? ", membership change in progress" : ""}\n`,
  );
  const ballot = createBallotFormatter(answers);
  writeRows(shell.stdout, writeOut, buildMemberTable(observations, ballot, withValue));
  const { chosen, newest: register, next } = explained;
  const lines = [
    ...responses.flatMap(({ member, error }) =>
      error === undefined ? [] : `${member.name} did not respond: ${error}`,
    ),
    ...(chosen === undefined
      ? []
      : [`accepted by a quorum: ${ballot(chosen.ballot)}, by ${chosen.members.join(", ")}`]),
    ...describeRegisterMetadata(register, formatRegisterName),
    `next: ${next}`,
  ];
  shell.stdout.write(lines.map((line) => `${escapeControls(line)}\n`).join(""));
}

interface MemberObservation extends MemberResponse {
  readonly status: MemberStatus;
}

type ClassifiedObservation = MemberObservation & { readonly standing: CopyStatus };

function describeMissingResponse({ name, storeId, peerUrl }: Member, { answers, silent }: Survey<Inspected>): string {
  const other = answers.find(({ endpoint }) => endpoint === peerUrl)?.answer;
  if (other !== undefined)
    return `expected store ${storeId} of ${name} at ${peerUrl}, found store ${other.storeId} of ${other.member}`;
  const error = silent.find(({ endpoint }) => endpoint === peerUrl)?.error;
  return error === undefined ? `${peerUrl} was not contacted` : `${error.message} [${error.reason}]`;
}

function observationToJson({ member, status, answer, error, standing }: ClassifiedObservation): object {
  const { register } = answer ?? {};
  const { value, ...stored } = register ?? { value: undefined };
  const shown = value === undefined ? {} : encodeValueForJson(value);
  const details =
    answer === undefined ? { error } : { register: register === undefined ? null : { ...stored, ...shown } };
  return { ...member, status, standing, ...details };
}

/** Formats ballots with the proposer's node name in place of its opaque process ID. */
function createBallotFormatter(answers: Survey<Inspected>["answers"]): (ballot?: string) => string {
  const names = new Map(answers.map(({ answer: { process, member } }) => [process, member]));
  return (ballot = "") => {
    const [epoch, counter, process = ""] = ballot.split(".");
    return ballot === "" ? "-" : `${epoch}.${counter} ${names.get(process) ?? process.slice(0, 8)}`;
  };
}

function buildMemberTable(
  observations: readonly ClassifiedObservation[],
  ballot: (ballot?: string) => string,
  withValue: boolean,
): Rows {
  const rows = observations.map(({ member: { name }, answer, standing }) => {
    const { kind = "nothing", promised, accepted, version, value } = answer?.register ?? {};
    const cells =
      answer === undefined ? ["?", "?", "?", "?"] : [ballot(promised), ballot(accepted), kind, `${version ?? "-"}`];
    return [name, ...cells, standing, ...(withValue ? [value === undefined ? "-" : formatValueCell(value)] : [])];
  });
  const columns = ["MEMBER", "PROMISED", "ACCEPTED", "HOLDS", "VERSION", "STATE", ...(withValue ? ["VALUE"] : [])];
  return { columns, rows };
}

function formatValueCell(value: Uint8Array): string {
  const shown = encodeValueForJson(value);
  const text = "value" in shown ? JSON.stringify(shown.value) : `base64 ${shown.valueBase64}`;
  return text.length <= valueCharsMax
    ? text
    : `${text.slice(0, valueCharsMax).toWellFormed()}… (${value.length} bytes)`;
}

/** Describes a register's metadata: lease, transaction state, alarms and garbage collection. */
function describeRegisterMetadata(
  register: StoredRegister | undefined,
  nameOf: (register: string) => string,
): readonly string[] {
  if (register === undefined) return [];
  const { lease, hold, note, alarms, pending, collection } = register;
  return [
    ...(lease === undefined ? [] : [describeLease(lease)]),
    ...(hold === undefined
      ? []
      : [`locked by transaction ${hold.transaction}, whose outcome is recorded in ${nameOf(hold.home)}`]),
    ...(note === undefined
      ? []
      : [
          `transaction ${note.transaction} has committed, and may not have updated ${note.registers.map(nameOf).join(", ")} yet`,
        ]),
    ...alarms.map(({ name, at, transition }) => `alarm ${name}: ${transition} at ${at.toISOString()}`),
    ...(pending === undefined
      ? []
      : [`undelivered messages: ${pending.messages}, pending effects: ${pending.effects}`]),
    ...(pending?.stateless === true ? ["deleted; the register remains until its messages are delivered"] : []),
    ...(collection === undefined
      ? []
      : [`deleted; the tombstone is garbage-collected once every member has responded (state: ${collection})`]),
  ];
}

function describeLease(lease: string): string {
  return lease.startsWith("~") ? "the key has a TTL" : `the key is attached to lease ${lease}`;
}

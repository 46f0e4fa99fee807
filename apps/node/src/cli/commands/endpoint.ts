import type { MemberStanding, NodeStatus } from "@quorate/client";
import type { Command } from "commander";
import { formatDurationMs } from "@quorate/services/values";
import { ExitCode } from "../../base/exit-code.ts";
import { isQuorateError } from "../../diagnostics/client-errors.ts";
import { reportFailure } from "../failure.ts";
import { writeRows } from "../output.ts";
import type { Shell } from "../shell.ts";
import { READ, type Session, defineCommand, setReadAction } from "../command.ts";
import { pluralize } from "../../base/text.ts";

interface Health {
  readonly endpoint: string;
  readonly healthy: boolean;
  readonly tookMs: number;
  /** The reason why the endpoint is unhealthy. Empty if it is healthy. */
  readonly error: string;
}

const STATUS_COLUMNS = [
  "ENDPOINT",
  "NAME",
  "VERSION",
  "STAGE",
  "EPOCH",
  "JOINT",
  "MEMBERS",
  "REGISTERS",
  "DELETED",
  "BLOCKED BY",
  "PENDING",
  "INSECURE",
  "STORE ID",
  "BEHIND",
  "LEVEL",
] as const;

/** Only tables have these columns, because scripts parse the fields of the simple format. */
const ROLE_COLUMNS = ["ROLE", "ZONE", "FAILURES TOLERATED"] as const;

const NO_VOTER = "the node is not a voter and cannot reach one that has a quorum, or is shutting down [NO_QUORUM]";
/**
 * A degraded cluster is reported as unhealthy, so that a rolling restart does not proceed to the only active voter
 * (R31).
 */
const DEGRADED = "the node is serving, but a voter is suspended, so the data has only one current copy [DEGRADED]";

const DISK_FULL = "the node is serving, but a member's disk is full, so the cluster tolerates no failure [DEGRADED]";

/** `quorate endpoint health|status`: queries each endpoint individually. */
export function endpointCommand(shell: Shell): Command {
  const command = defineCommand("endpoint", "show the health or status of each endpoint", [
    "endpoint health",
    "--endpoints http://127.0.0.1:4271,http://127.0.0.1:4272 endpoint status",
  ]);
  return command.addCommand(healthCommand(shell)).addCommand(statusCommand(shell));
}

function healthCommand(shell: Shell): Command {
  const command = defineCommand(
    "health",
    "check that each endpoint can serve requests and has caught up; exits with code 5 otherwise",
    ["endpoint health", "endpoint health --endpoints http://127.0.0.1:4271,http://127.0.0.1:4272 -w json"],
  );
  return setReadAction(command, shell, async (session) => {
    const all = await Promise.all(session.endpoints.map((endpoint) => checkEndpointHealth(session, endpoint)));
    if (all.some(({ healthy }) => !healthy)) shell.exitCode = ExitCode.notHealthy;
    if (session.writeOut === undefined || session.writeOut === "simple") {
      return void shell.stdout.write(all.map(formatHealth).join(""));
    }
    const rows = all.map((one) => [one.endpoint, String(one.healthy), formatDurationMs(one.tookMs), one.error]);
    writeRows(shell.stdout, session.writeOut, { columns: ["ENDPOINT", "HEALTHY", "TOOK", "ERROR"], rows }, all);
  });
}

function statusCommand(shell: Shell): Command {
  const command = defineCommand("status", "show each endpoint's status, including the members that it sees lagging", [
    "endpoint status",
    "endpoint status --endpoints http://127.0.0.1:4271,http://127.0.0.1:4272 -w table",
  ]);
  return setReadAction(command, shell, async (session) => {
    const responses = await Promise.all(session.endpoints.map((endpoint) => fetchEndpointStatus(session, endpoint)));
    const found = responses.filter((response) => response !== undefined);
    const isTable = session.writeOut === undefined ? shell.stdout.isTTY === true : session.writeOut === "table";
    const rows = found.map(({ endpoint, status }) => [
      endpoint,
      status.member,
      status.version,
      status.stage,
      String(status.epoch),
      String(status.joint),
      String(status.members),
      String(status.registers),
      String(status.collection.waiting),
      status.collection.blockedBy.join(" ") || "-",
      String(status.pendingOperations),
      String(status.insecure),
      status.storeId,
      status.standings
        .filter(isBehind)
        .map(({ name, missing }) => `${name}:${missing}`)
        .join(" ") || "-",
      formatLevel(status),
      ...(isTable ? [status.role ?? "-", status.zone ?? "-", String(status.failuresTolerated ?? "-")] : []),
    ]);
    const documents = found.map(({ endpoint, status }) => ({ endpoint, ...status }));
    writeRows(shell.stdout, session.writeOut, { columns: [...STATUS_COLUMNS, ...ROLE_COLUMNS], rows }, documents);
  });
}

/**
 * Formats a node's format level. A store level above the cluster's means that `quorate upgrade` was interrupted and
 * must be run again.
 */
function formatLevel({ level, storeLevel }: NodeStatus): string {
  // The node has no cluster yet, or runs release 0.1.0.
  if (level === 0) return "-";
  return storeLevel > level ? `${level} (store ${storeLevel})` : String(level);
}

async function checkEndpointHealth({ client, shell }: Session, endpoint: string): Promise<Health> {
  const startedAt = shell.now();
  const buildHealthResult = (error: string): Health => ({
    endpoint,
    healthy: error === "",
    tookMs: Math.round(shell.now() - startedAt),
    error,
  });
  try {
    const isServing = (await client.health(endpoint)) === "serving";
    const { stage, members, storeId, standings, role, degraded, failuresTolerated } = await client.status(endpoint);
    if (!isServing)
      return buildHealthResult(role === undefined || role === "voter" ? describeNotServing(stage, members) : NO_VOTER);
    if (degraded === true) return buildHealthResult(DEGRADED);
    if (failuresTolerated === 0 && (await client.members()).diskFull !== undefined) return buildHealthResult(DISK_FULL);
    const own = standings.find((standing) => standing.storeId === storeId);
    return buildHealthResult(own !== undefined && isBehind(own) ? describeLag(own) : "");
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    return buildHealthResult(`${error.message} [${error.reason}]`);
  }
}

/** Explains why a responding node does not serve: it must be a member and reach a quorum. */
function describeNotServing(stage: string, members: number): string {
  switch (stage) {
    case "member":
      return `the node cannot reach a quorum of the ${members} members, or is shutting down [NO_QUORUM]`;
    case "retired":
      return "the node was removed from its cluster [NOT_A_MEMBER]";
    default:
      return `the node has not joined a cluster yet (stage: ${stage}) [NOT_READY]`;
  }
}

function isBehind({ state }: MemberStanding): boolean {
  return state === "catching up";
}

/** A lagging node serves clients normally, but the data that it lacks has one replica fewer (R29). */
function describeLag({ missing }: MemberStanding): string {
  const known = missing === 0 ? "" : `, ${pluralize(missing, "key")} remaining`;
  return `the node is serving, but is still catching up with the other members${known} [CATCHING_UP]`;
}

async function fetchEndpointStatus(session: Session, endpoint: string) {
  try {
    return { endpoint, status: await session.client.status(endpoint) };
  } catch (error) {
    const { shell, timeoutMs, writeOut } = session;
    const attempt = { ...READ, command: "endpoint status", subject: "", endpoints: [endpoint], timeoutMs };
    reportFailure(shell, writeOut, error, attempt);
    return undefined;
  }
}

function formatHealth({ endpoint, healthy, tookMs, error }: Health): string {
  const took = formatDurationMs(tookMs);
  return healthy ? `${endpoint} is healthy: took ${took}\n` : `${endpoint} is unhealthy: ${error} (after ${took})\n`;
}

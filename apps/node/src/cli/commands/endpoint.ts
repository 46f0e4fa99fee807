import type { MemberStanding, NodeStatus } from "@quorate/client";
import type { Command } from "commander";
import { reportFailure } from "../failure.ts";
import { writeRows } from "../output.ts";
import type { Shell } from "../shell.ts";
import { READ, type Session, defineCommand, setReadAction } from "../command.ts";
import { healthCommand } from "./endpoint-health.ts";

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

/** `quorate endpoint health|status`: queries each endpoint individually. */
export function endpointCommand(shell: Shell): Command {
  const command = defineCommand("endpoint", "show the health or status of each endpoint", [
    "endpoint health",
    "--endpoints http://127.0.0.1:4271,http://127.0.0.1:4272 endpoint status",
  ]);
  return command.addCommand(healthCommand(shell)).addCommand(statusCommand(shell));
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
  // The node has no cluster yet.
  if (level === 0) return "-";
  return storeLevel > level ? `${level} (store ${storeLevel})` : String(level);
}

function isBehind({ state }: MemberStanding): boolean {
  return state === "catching up";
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

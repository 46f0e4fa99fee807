import type { NodeStatus } from "@quorate/client";
import type { Command } from "commander";
import { reportFailure } from "../failure.ts";
import { writeRows } from "../output.ts";
import type { Shell } from "../shell.ts";
import { READ, type Session, defineCommand, setReadAction } from "../command.ts";
import { healthCommand } from "./endpoint-health.ts";

/** The heading and the cell of each column. */
type Columns = Readonly<Record<string, (status: NodeStatus & { endpoint: string }) => string | number | boolean>>;

const STATUS_COLUMNS: Columns = {
  ENDPOINT: ({ endpoint }) => endpoint,
  NAME: ({ member }) => member,
  VERSION: ({ version }) => version,
  STAGE: ({ stage }) => stage,
  EPOCH: ({ epoch }) => epoch,
  JOINT: ({ joint }) => joint,
  MEMBERS: ({ members }) => members,
  REGISTERS: ({ registers }) => registers,
  DELETED: ({ collection }) => collection.waiting,
  "BLOCKED BY": ({ collection }) => collection.blockedBy.join(" ") || "-",
  PENDING: ({ pendingOperations }) => pendingOperations,
  INSECURE: ({ insecure }) => insecure,
  "STORE ID": ({ storeId }) => storeId,
  BEHIND: formatMembersBehind,
  LEVEL: formatLevel,
};

/** Only tables have these columns, because scripts parse the fields of the simple format. */
const ROLE_COLUMNS: Columns = {
  ROLE: ({ role = "-" }) => role,
  ZONE: ({ zone = "-" }) => zone,
  "FAILURES TOLERATED": ({ failuresTolerated }) => failuresTolerated ?? "-",
};

/** The columns of a table without --verbose. */
const BRIEF_COLUMNS = ["ENDPOINT", "NAME", "VERSION", "STAGE", "BEHIND", "LEVEL", "ROLE", "FAILURES TOLERATED"];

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
  ]).option("--verbose", "show every column in a table");
  return setReadAction(command, shell, async (session) => {
    const responses = await Promise.all(session.endpoints.map((endpoint) => fetchEndpointStatus(session, endpoint)));
    const found = responses.filter((response) => response !== undefined);
    const isTable = session.writeOut === undefined ? shell.stdout.isTTY === true : session.writeOut === "table";
    const isBrief = isTable && command.opts()["verbose"] !== true;
    const all = Object.entries({ ...STATUS_COLUMNS, ...(isTable && ROLE_COLUMNS) });
    const shown = isBrief ? all.filter(([heading]) => BRIEF_COLUMNS.includes(heading)) : all;
    const rows = found.map((status) => shown.map(([, cellOf]) => String(cellOf(status))));
    writeRows(shell.stdout, session.writeOut, { columns: shown.map(([heading]) => heading), rows }, found);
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

function formatMembersBehind({ standings }: NodeStatus): string {
  const behind = standings.filter(({ state }) => state === "catching up");
  return behind.map(({ name, missing }) => `${name}:${missing}`).join(" ") || "-";
}

async function fetchEndpointStatus(session: Session, endpoint: string) {
  try {
    return { endpoint, ...(await session.client.status(endpoint)) };
  } catch (error) {
    const { shell, timeoutMs, writeOut } = session;
    const attempt = { ...READ, command: "endpoint status", subject: "", endpoints: [endpoint], timeoutMs };
    reportFailure(shell, writeOut, error, attempt);
    return undefined;
  }
}

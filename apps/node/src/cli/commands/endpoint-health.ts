import type { Client, HealthReport } from "@quorate/client";
import type { Command } from "commander";
import { formatDurationMs } from "@quorate/services/values";
import { ExitCode } from "../../base/exit-code.ts";
import { isQuorateError } from "../../diagnostics/client-errors.ts";
import { type Session, defineCommand, setReadAction } from "../command.ts";
import { escapeControls, writeRows } from "../output.ts";
import { restrictToPermittedUrls } from "../permitted-urls.ts";
import type { Shell } from "../shell.ts";

interface Health {
  readonly endpoint: string;
  readonly healthy: boolean;
  readonly tookMs: number;
  /** The reason why the endpoint is unhealthy. Empty if it is healthy. */
  readonly error: string;
  /** For an endpoint that is ready but unhealthy, the members whose problems make it so. */
  readonly causedBy?: readonly string[];
}

/** `quorate endpoint health`: runs the health check of each endpoint. */
export function healthCommand(shell: Shell): Command {
  const command = defineCommand(
    "health",
    "check that each endpoint can serve requests, can write to its disk and has caught up; exits with code 5 otherwise",
    [
      "endpoint health --cluster   # before you stop a node",
      "endpoint health --endpoints http://127.0.0.1:4271,http://127.0.0.1:4272 -w json",
    ],
  ).option("--cluster", "check every member, instead of the given endpoints");
  return setReadAction(command, shell, async (session) => {
    const endpoints = command.opts()["cluster"] === true ? await listMemberUrls(session.client) : session.endpoints;
    const warnings = new Set<string>();
    const all = await Promise.all(endpoints.map((endpoint) => checkEndpoint(session, endpoint, warnings)));
    if (all.some(({ healthy }) => !healthy)) shell.exitCode = ExitCode.notHealthy;
    if (session.writeOut !== "json")
      for (const each of warnings) shell.stderr.write(`warning: ${escapeControls(each)}\n`);
    if (session.writeOut === undefined || session.writeOut === "simple") {
      return void shell.stdout.write(all.map(formatHealth).join(""));
    }
    const rows = all.map((one) => [one.endpoint, String(one.healthy), formatDurationMs(one.tookMs), one.error]);
    writeRows(shell.stdout, session.writeOut, { columns: ["ENDPOINT", "HEALTHY", "TOOK", "ERROR"], rows }, all);
  });
}

async function listMemberUrls(client: Client): Promise<readonly string[]> {
  const { members, joining } = await client.members();
  return [...new Set([...members, ...joining].map(({ peerUrl }) => peerUrl))];
}

/** Checks one endpoint, and adds the problems that leave it healthy to `warnings`. */
async function checkEndpoint(session: Session, endpoint: string, warnings: Set<string>): Promise<Health> {
  const { client, shell, endpoints, discovery } = session;
  const startedAt = shell.now();
  let causedBy: readonly string[] = [];
  const check = restrictToPermittedUrls(endpoints, discovery, async () => {
    const { health = { problems: [] } } = await client
      .status(endpoint, { checkHealth: true })
      .catch((error: unknown) => {
        if (!isQuorateError(error) || error.reason !== "UNIMPLEMENTED") throw error;
        return checkReplica(client, endpoint);
      });
    for (const { unhealthy, message, advice } of health.problems) if (!unhealthy) warnings.add(`${message}; ${advice}`);
    if (!health.notReady) causedBy = health.problems.flatMap((each) => (each.unhealthy ? each.member : []));
    return describeFailure(health);
  });
  const error = await check(endpoint).catch((cause: unknown) => {
    if (!isQuorateError(cause)) throw cause;
    return `${cause.message} [${cause.reason}]`;
  });
  return {
    endpoint,
    healthy: error === "",
    tookMs: Math.round(shell.now() - startedAt),
    error,
    ...(causedBy.length > 0 && { causedBy }),
  };
}

/** A program on `serveReplica` has no status RPC. Its gRPC health check gives no cause. */
async function checkReplica(client: Client, endpoint: string): Promise<{ readonly health: HealthReport }> {
  const message = "the replica is not a member, has no quorum, is catching up or is stopping";
  const isServing = (await client.health(endpoint)) === "serving";
  return { health: { problems: [], ...(!isServing && { notReady: { reason: "NOT_READY", message } }) } };
}

function describeFailure({ notReady, problems }: HealthReport): string {
  if (notReady !== undefined) return `${notReady.message} [${notReady.reason}]`;
  const problem = problems.find(({ unhealthy }) => unhealthy);
  if (problem === undefined) return "";
  return `the node is serving, but ${problem.message} [${problem.kind === "catching-up" ? "CATCHING_UP" : "DEGRADED"}]`;
}

function formatHealth({ endpoint, healthy, tookMs, error }: Health): string {
  const took = formatDurationMs(tookMs);
  return healthy
    ? `${endpoint} is healthy: took ${took}\n`
    : `${endpoint} is unhealthy: ${escapeControls(error)} (after ${took})\n`;
}

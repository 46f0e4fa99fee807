import { type ResponseHeaderReceived, services } from "@quorate/protos/calls";
import { Cluster, type MemberRole } from "./cluster.ts";
import type { Method } from "./connection/method.ts";
import { QuorateError, createError, withMessage } from "./error.ts";
import { parseUint64 } from "./input/integer.ts";
import { parseEndpoint } from "./input/url.ts";
import { requireBooleans, requireOptions } from "./input/validate.ts";
import { callNode } from "./nodes.ts";
import { sleepWithBackoff } from "./operations/operation.ts";
import type { CallOptions, Runner } from "./operations/runner.ts";

/** Identifies the code of a state machine. */
export interface MachineVersion {
  readonly name: string;
  readonly version: number;
  /** A hash of the machine's file and the modules that it imports. */
  readonly fingerprint: string;
}

/** The state machine code of one node. */
export interface NodeMachines {
  /** The node's name. */
  readonly node: string;
  readonly role: MemberRole;
  /** Sorted by name. Empty if `error` is set. */
  readonly machines: readonly MachineVersion[];
  /** The hash of the deployed bundle that the node runs, if any. */
  readonly hash?: string;
  /** Why the node serves no state machines, if it has not loaded the deployed code. */
  readonly problem?: string;
  /** Why the node did not report its code. */
  readonly error?: QuorateError;
}

/** The options of a reload. `timeoutMs` limits the loading of the files; its default and maximum is 30 seconds. */
export interface ReloadOptions extends CallOptions {
  /** Loads and compares the code on every node, but does not activate it. */
  readonly dryRun?: boolean | undefined;
  /** Accepts code that removes a state machine or lowers its version. */
  readonly force?: boolean | undefined;
  /** Proceeds without the nodes that cannot be reached. They keep their code until they restart or reload. */
  readonly skipUnreachable?: boolean | undefined;
}

/** Inspects and replaces the state machine code of all members and standbys. It connects to each of them. */
export interface Deployment {
  /** Reports the code that each node runs. */
  status(options?: CallOptions): Promise<readonly NodeMachines[]>;
  /**
   * Makes every node load its `--machines` files again, and activates the code if all loaded the same. Requires an
   * administrator. After an error with the outcome `not-applied`, all nodes keep their code. After `OUTCOME_UNKNOWN`,
   * only some may have switched, so repeat the call. `signal` has no effect once the activation has begun.
   */
  reload(options?: ReloadOptions): Promise<readonly NodeMachines[]>;
}

const stageMsMax = 30_000;
/** The time limit for activating or discarding. It is independent of the caller's, which may have been used up. */
const finishMs = 10_000;

interface Report extends NodeMachines {
  readonly url: string;
  readonly clusterId: string;
  readonly isReloadable?: boolean;
}

interface Response {
  readonly header: ResponseHeaderReceived | null;
  readonly machines: readonly Record<keyof MachineVersion, string>[];
  readonly reloadable: boolean;
  readonly hash?: string;
  readonly problem?: string;
}

/** Creates the calls for files. An embedded node has no discovery, but connects to the advertised URLs anyway. */
export function createDeploymentApi(runner: Runner, isEmbedded: boolean): Deployment {
  return {
    async status(options = {}) {
      requireOptions(options);
      const { timeoutMs, signal } = options;
      return (await survey(runner, isEmbedded, { timeoutMs, signal })).map(toNodeMachines);
    },
    reload: async (options = {}) => (await reload(runner, isEmbedded, options)).map(toNodeMachines),
  };
}

async function reload(runner: Runner, isEmbedded: boolean, options: ReloadOptions): Promise<readonly Report[]> {
  requireOptions(options, { dryRun: true, force: true, skipUnreachable: true });
  const { dryRun = false, force = false, skipUnreachable = false, timeoutMs, signal } = options;
  requireBooleans({ dryRun, force, skipUnreachable });
  const nodes = await survey(runner, isEmbedded, { timeoutMs, signal });
  const targets = selectTargets(nodes, skipUnreachable);
  const reloadId = runner.platform.uuid();
  const callAll = <Request>(method: Method<Request, Response>, request: Request, limits: CallOptions) =>
    Promise.all(targets.map((node) => call(runner, node, method, request, limits)));
  const limits = { timeoutMs: Math.min(timeoutMs ?? stageMsMax, stageMsMax), signal };
  const staged = await callAll(services.Deployment.Stage, { reloadId, force }, limits);
  const error = combineErrors(staged) ?? findMismatch(staged);
  if (error !== undefined || dryRun) await callAll(services.Deployment.Discard, { reloadId }, { timeoutMs: finishMs });
  else await activate(runner, targets, reloadId);
  if (error !== undefined) throw notReloadedError(error);
  return nodes.map((node) => staged[targets.indexOf(node)] ?? node);
}

/** Returns the nodes to reload. A standby or witness runs no transitions, so it need not have files. */
function selectTargets(nodes: readonly Report[], skipUnreachable: boolean): readonly Report[] {
  const reached = nodes.filter(({ error }) => error?.reason !== "UNREACHABLE" && error?.reason !== "DEADLINE");
  const targets = reached.filter(({ role, isReloadable }) => isReloadable || role === "voter" || role === "suspended");
  const error = combineErrors(skipUnreachable && targets.length > 0 ? reached : nodes);
  if (error !== undefined) throw notReloadedError(error);
  const fixed = targets.filter(({ isReloadable }) => !isReloadable);
  if (fixed.length === 0) return targets;
  const message = `${namesOf(fixed)}: only a node that was started with --machines can reload its code`;
  throw notReloadedError(createError("INVALID_ARGUMENT", message));
}

async function activate(runner: Runner, targets: readonly Report[], reloadId: string): Promise<void> {
  const { platform } = runner;
  const deadline = platform.now() + finishMs;
  const activateNode = async (node: Report): Promise<Report> => {
    for (let round = 0; ; round++) {
      const report = await call(runner, node, services.Deployment.Activate, { reloadId }, { timeoutMs: finishMs / 4 });
      if (report.error?.retryable !== true || platform.now() >= deadline) return report;
      await sleepWithBackoff(platform, round, deadline, new AbortController().signal);
    }
  };
  const cause = combineErrors(await Promise.all(targets.map(activateNode)));
  if (cause === undefined) return;
  const message = `some nodes may still run the previous code, so repeat the reload: ${cause.message}`;
  throw createError("OUTCOME_UNKNOWN", message, { outcome: "unknown", cause });
}

/** Lists all nodes with their active code. */
async function survey(runner: Runner, isEmbedded: boolean, options: CallOptions): Promise<readonly Report[]> {
  const { clusterId, members, joining, standbys = [] } = await new Cluster(runner).members(options);
  const configured = await findConfiguredUrls(runner, options);
  const nodes = new Map([...standbys, ...joining, ...members].map((member) => [member.storeId, member]));
  const reports = await Promise.all(
    [...nodes.values()].map(async ({ name, peerUrl, role = "voter" }): Promise<Report> => {
      const url = configured.get(name) ?? parseEndpoint(peerUrl) ?? peerUrl;
      const node = { node: name, role, url, clusterId, machines: [] };
      if (isEmbedded || runner.pool.permits(url))
        return await call(runner, node, services.Deployment.Status, {}, options);
      const cause = runner.pool.discovery ? "it is a plaintext URL" : "discovery is disabled";
      const message = `${url} was not contacted, because ${cause}; add the node to the endpoints`;
      return { ...node, error: createError("UNREACHABLE", message, { retryable: false }) };
    }),
  );
  const interrupted = reports.find(({ error }) => error?.reason === "CANCELLED" || error?.reason === "CLIENT_CLOSED");
  if (interrupted?.error !== undefined) throw interrupted.error;
  return reports.toSorted((one, other) => (one.node < other.node ? -1 : 1));
}

/** Without discovery, the endpoints may differ from the advertised URLs, so each is asked for its node's name. */
async function findConfiguredUrls(runner: Runner, options: CallOptions): Promise<ReadonlyMap<string, string>> {
  const urls = new Map<string, string>();
  const identify = async (url: string): Promise<void> => {
    const { header } = await callNode(runner, "status", url, services.Maintenance.Status, {}, options);
    if (header !== null) urls.set(header.member, url);
  };
  if (!runner.pool.discovery) await Promise.allSettled(runner.pool.urls().map(identify));
  return urls;
}

/** Calls one node. A failure is returned in the report. */
async function call<Request>(
  runner: Runner,
  target: Report,
  method: Method<Request, Response>,
  request: Request,
  options: CallOptions,
): Promise<Report> {
  try {
    const response = await callNode(runner, "request", target.url, method, request, options);
    const { header, machines, reloadable, hash, problem } = response;
    if (header?.member !== target.node || ![target.clusterId, ""].includes(header.clusterId)) {
      throw createError(
        "UNREACHABLE",
        `${target.url} is served by node ${header?.member} of cluster ${header?.clusterId}`,
      );
    }
    return {
      ...target,
      machines: decodeVersions(machines),
      isReloadable: reloadable,
      ...(hash && { hash }),
      ...(problem && { problem }),
    };
  } catch (error) {
    if (!(error instanceof QuorateError)) throw error;
    return { ...target, machines: [], error };
  }
}

export function decodeVersions(machines: Response["machines"]): readonly MachineVersion[] {
  return machines.map(({ name, version, fingerprint }) => ({ name, version: parseUint64(version), fingerprint }));
}

/** Returns the first error, with a message that covers all failed nodes. */
function combineErrors(reports: readonly Report[]): QuorateError | undefined {
  const failed = reports.filter(({ error }) => error !== undefined);
  const first = failed[0]?.error;
  return first && withMessage(first, describeGroups(failed, ({ error }) => error?.message ?? "").join("; "));
}

function findMismatch(reports: readonly Report[]): QuorateError | undefined {
  const groups = describeGroups(reports, ({ machines }) =>
    machines.map(({ name, version, fingerprint }) => `${name} version ${version} (${fingerprint})`).join(", "),
  );
  if (groups.length <= 1) return undefined;
  return createError("INVALID_ARGUMENT", `the files or their imports differ between nodes: ${groups.join("; ")}`);
}

/** Returns each distinct description once, after the names of its nodes. */
function describeGroups(reports: readonly Report[], describe: (report: Report) => string): readonly string[] {
  return Array.from(Map.groupBy(reports, describe), ([text, group]) => `${namesOf(group)}: ${text}`);
}

function namesOf(reports: readonly Report[]): string {
  return reports.map(({ node }) => node).join(", ");
}

function notReloadedError(error: QuorateError): QuorateError {
  const message = `no node was reloaded: ${error.message}`;
  // A node reports a load that outlasts its deadline as unknown, but staged code has no effect.
  if (error.reason === "OUTCOME_UNKNOWN") return createError("DEADLINE", message, { cause: error });
  return withMessage(error, message, { outcome: "not-applied" });
}

function toNodeMachines({ node, role, machines, hash, problem, error }: Report): NodeMachines {
  return { node, role, machines, ...(hash && { hash }), ...(problem && { problem }), ...(error && { error }) };
}

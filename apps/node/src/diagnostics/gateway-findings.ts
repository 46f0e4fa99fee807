import type { CallOptions, Client } from "@quorate/client";
import { shellQuote } from "@quorate/primitives";
import { formatDurationMs } from "@quorate/services/values";
import { isQuorateError } from "./client-errors.ts";
import { type Finding, Findings } from "./finding.ts";
import { type GatewayReport, decodeGatewayReport } from "./gateway-report.ts";

type Reader = Pick<Client, "list" | "listKeys" | "members">;

/** A gateway reports every 5 s. The rest allows for differences between clocks. */
const staleMs = 60_000;
/** An application may have its own keys under the same prefix. */
const namespacesMax = 64;

/** Reports the problems of the etcd gateways whose namespaces the caller may read. */
export async function diagnoseGateways(client: Reader, options: CallOptions): Promise<readonly Finding[]> {
  const findings = new Findings("cluster");
  try {
    let clusterId: string | undefined;
    for await (const namespace of listNamespaces(client, options, findings)) {
      clusterId ??= (await client.members(options)).clusterId;
      const prefix = `etcd/${namespace}/members/${clusterId}/`;
      for await (const { key, value } of client.list({ ...options, prefix, snapshot: false })) {
        const report = decodeGatewayReport(value);
        if (report !== undefined) addFindings(findings, report, namespace, key.slice(prefix.length));
      }
    }
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    if (error.reason !== "PERMISSION_DENIED") findings.note("etcd", `cannot check for etcd gateways: ${error.message}`);
  }
  return findings.all;
}

/** Reads one key of each namespace. */
async function* listNamespaces(client: Reader, options: CallOptions, findings: Findings): AsyncGenerator<string> {
  for (let [count, after] = [0, "etcd/"]; count < namespacesMax; count++) {
    let next: string | undefined;
    for await (const key of client.listKeys({ ...options, prefix: "etcd/", after, limit: 1, snapshot: false }))
      next = key;
    if (next === undefined) return;
    const [, namespace] = /^etcd\/([\w.-]{1,64})\/[a-z]/.exec(next) ?? [];
    if (namespace !== undefined) yield namespace;
    after = namespace === undefined ? next : `etcd/${namespace}/~`;
  }
  findings.note("etcd", `checked only the first ${namespacesMax} names under etcd/ for gateways`);
}

function addFindings(
  findings: Findings,
  { name, wallMs, problems }: GatewayReport,
  namespace: string,
  id: string,
): void {
  const gateway = `gateway ${name} of namespace ${namespace}`;
  const ageMs = Date.now() - wallMs;
  if (ageMs > staleMs) {
    const todo = `check its process, log and clock; if it is retired, run \`etcdctl member remove ${shellQuote(id)}\``;
    return findings.fail("etcd", `${gateway} has not reported for ${formatDurationMs(ageMs)}`, todo);
  }
  if (problems.length === 0) findings.ok("etcd", `${gateway} reports no problem`);
  for (const { urgency, found, todo } of problems)
    findings[urgency === "must" ? "fail" : "note"]("etcd", `${gateway}: ${found}`, todo);
}

import { join } from "node:path";
import { type ManagedProcess, type MemberPlan, planMember, resolveGatewayScript } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect } from "vitest";
import { startProcess, temporaryDirectory } from "../support/server-process.ts";

export interface ObservedMember extends MemberPlan {
  /** A second client URL, at which a certificate identifies the user. */
  readonly tlsUrl: string;
}

/** The fields of JSON responses and errors that the tests read. */
interface Reply {
  readonly header?: { readonly member_id: string; readonly revision: string };
  readonly code?: number;
  readonly message?: string;
  readonly leader?: string;
  readonly isLearner?: boolean;
  readonly errors?: readonly string[];
  readonly members?: readonly {
    readonly name?: string;
    readonly clientURLs?: string[];
    readonly isLearner?: boolean;
  }[];
  readonly token?: string;
  readonly hash?: number;
}

/** Calls the JSON API. Resolves with the error, or with the first response. */
export async function post({ url }: MemberPlan, route: string, request: object = {}, token?: string): Promise<Reply> {
  const [headers, signal] = [token ? { authorization: token } : {}, AbortSignal.timeout(hangMs)];
  const response = await fetch(`${url}/v3/${route}`, {
    method: "POST",
    body: JSON.stringify(request),
    headers,
    signal,
  });
  const reply = JSON.parse((await response.text()).split("\n").at(0)!);
  return typeof reply.error === "object" ? reply.error : reply;
}

export async function idOf(member: MemberPlan): Promise<string> {
  return (await post(member, "maintenance/status")).header!.member_id;
}

/** Describes what the status and the metrics of each member say, without IDs. */
async function describeStatus(members: readonly MemberPlan[], token?: string): Promise<string[]> {
  const replies = await Promise.all(members.map((member) => post(member, "maintenance/status", {}, token)));
  const claims = replies.filter(({ header, leader }) => leader === header?.member_id).map(({ leader }) => leader);
  return await Promise.all(
    replies.map(async ({ header, leader, isLearner = false, errors = [] }, index) => {
      const metrics = await (await fetch(`${members.at(index)!.url}/metrics`)).text();
      const gauges = metrics.match(/(?<=^etcd_server_)(has_leader|is_leader|is_learner) \d/gm)!.toSorted();
      const other = claims.includes(leader) ? "other" : "gone";
      const named = leader === undefined ? "none" : leader === header?.member_id ? "self" : other;
      return [`leader ${named}`, `learner ${isLearner}`, ...gauges, ...errors].join(", ");
    }),
  );
}

/** Members of etcd or of quorate-etcd, which get the same flags. */
export class ObservedCluster {
  readonly directory: string = temporaryDirectory();
  /** The members that have been started and not killed. */
  readonly running: ObservedMember[] = [];
  /** etcd 3.5.30 requires a user for the status. */
  token: string | undefined;
  readonly #planned: ObservedMember[] = [];
  readonly #processes = new Map<ObservedMember, ManagedProcess>();
  readonly #etcd: string | undefined;
  readonly #certificates: string;

  /** Runs quorate-etcd, unless `etcd` is the path of that program. */
  constructor(etcd: string | undefined, certificates: string) {
    this.#etcd = etcd;
    this.#certificates = certificates;
  }

  async plan(): Promise<ObservedMember> {
    const plan = await planMember(this.directory, `m${this.#planned.length + 1}`);
    this.#planned.push({ ...plan, tlsUrl: `https://127.0.0.1:${await freePort()}` });
    return this.#planned.at(-1)!;
  }

  /** The flags that `snapshot restore` takes too. */
  identityFlags({ name, dataDir, peerUrl }: MemberPlan): string[] {
    const initial = this.#planned.map((each) => `${each.name}=${each.peerUrl}`).join();
    return [
      `--name=${name}`,
      `--data-dir=${dataDir}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
      `--initial-cluster=${initial}`,
    ];
  }

  /** Resolves when the member serves. */
  async start(member: ObservedMember, state: "new" | "existing" = "new"): Promise<void> {
    const started = startProcess(this.#etcd ?? process.execPath, [
      ...(this.#etcd === undefined ? [resolveGatewayScript()] : ["--bcrypt-cost=4"]),
      ...this.identityFlags(member),
      `--initial-cluster-state=${state}`,
      `--listen-peer-urls=${member.peerUrl}`,
      `--listen-client-urls=${member.url},${member.tlsUrl}`,
      `--advertise-client-urls=${member.url}`,
      `--cert-file=${join(this.#certificates, "node.pem")}`,
      `--key-file=${join(this.#certificates, "node.key")}`,
      `--trusted-ca-file=${join(this.#certificates, "ca.pem")}`,
      "--client-cert-auth",
    ]);
    this.#processes.set(member, started);
    this.running.push(member);
    await started.waitFor(/serving client traffic|^quorate-etcd is ready/m);
  }

  async kill(member: ObservedMember): Promise<void> {
    this.running.splice(this.running.indexOf(member), 1);
    await this.#processes.get(member)!.kill();
  }

  logOf(member: ObservedMember): string {
    return this.#processes.get(member)!.stderr();
  }

  /** Waits until the running members report these states, in any order. Resolves with the leader, if any. */
  expectStatus(...expected: readonly string[]): Promise<ObservedMember | undefined> {
    return eventually(async () => {
      const states = await describeStatus(this.running, this.token);
      expect(states.toSorted()).toEqual(expected.toSorted());
      return this.running[states.findIndex((state) => state.startsWith("leader self"))];
    });
  }
}

import { join } from "node:path";
import { resolveGatewayScript } from "./etcd.ts";
import { freePort } from "./ports.ts";
import { type ManagedProcess, type ProcessOptions, spawnProcess } from "./process.ts";

/** The identity of a `quorate-etcd --data-dir` process. */
export interface MemberPlan {
  readonly name: string;
  readonly dataDir: string;
  /** The client URL. A witness does not listen on it. */
  readonly url: string;
  readonly peerUrl: string;
}

export interface MemberProcess extends ManagedProcess, MemberPlan {
  /** Resolves with this member when it serves. */
  ready(): Promise<MemberProcess>;
  /** Kills the member if it is running, and spawns it with the same flags. */
  respawn(): Promise<MemberProcess>;
}

interface MembersOptions extends ProcessOptions {
  /** The parent of the data directories. */
  readonly directory: string;
  /** Default: 3. */
  readonly members?: number;
  /** The name of the member that is the witness. */
  readonly witness?: string;
  readonly scheme?: "http" | "https";
  readonly flags?: readonly string[] | ((plan: MemberPlan) => readonly string[]);
}

/** Chooses free ports, and a data directory in `directory`. */
export async function planMember(directory: string, name: string, scheme = "http"): Promise<MemberPlan> {
  const freeUrl = async (): Promise<string> => `${scheme}://127.0.0.1:${await freePort()}`;
  return { name, dataDir: join(directory, name), url: await freeUrl(), peerUrl: await freeUrl() };
}

/** Starts a member, and does not wait for it. */
export function spawnMember(
  plan: MemberPlan,
  flags: readonly string[] = [],
  options: ProcessOptions = {},
): MemberProcess {
  const { name, dataDir, url, peerUrl } = plan;
  const own = [
    `--name=${name}`,
    `--data-dir=${dataDir}`,
    `--listen-client-urls=${url}`,
    `--listen-peer-urls=${peerUrl}`,
  ];
  const member: MemberProcess = {
    ...spawnProcess(process.execPath, [resolveGatewayScript(), ...own, ...flags], { ...options, name }),
    dataDir,
    url,
    peerUrl,
    ready: () => member.waitFor(/^quorate-etcd is ready/m).then(() => member),
    respawn: () => member.kill().then(() => spawnMember(plan, flags, options)),
  };
  return member;
}

/** Forms a cluster of the members m1, m2, …, and resolves when all are ready. The caller stops them. */
export async function startMembers(options: MembersOptions): Promise<MemberProcess[]> {
  const { directory, members: length = 3, witness, scheme, flags = [] } = options;
  const plans = await Promise.all(Array.from({ length }, (_, index) => planMember(directory, `m${index + 1}`, scheme)));
  const cluster = `--initial-cluster=${plans.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join()}`;
  const members = plans.map((plan) => {
    const role = plan.name === witness ? ["--witness"] : [];
    return spawnMember(plan, [cluster, ...role, ...(typeof flags === "function" ? flags(plan) : flags)], options);
  });
  try {
    return await Promise.all(members.map((member) => member.ready()));
  } catch (error) {
    await Promise.all(members.map((member) => member.kill()));
    throw error;
  }
}

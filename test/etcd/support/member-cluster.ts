import { type MemberPlan, type MemberProcess, spawnMember, startMembers } from "@quorate/harness";
import type { Etcdctl } from "./etcd.ts";
import { endWithTest, temporaryDirectory } from "./server-process.ts";

export type ThreeMembers = [MemberProcess, MemberProcess, MemberProcess];

/** Runs three `quorate-etcd --data-dir` processes until the test ends. */
export async function startThreeMembers(
  options: Partial<Parameters<typeof startMembers>[0]> = {},
): Promise<ThreeMembers> {
  return (await startMembers({ directory: temporaryDirectory(), ...options })).map(endWithTest) as ThreeMembers;
}

/** The columns of `etcdctl member list`, by peer URL. */
export async function listMembers(client: Etcdctl): Promise<Map<string | undefined, string[]>> {
  const rows = (await client.run("member", "list")).split("\n").map((line) => line.split(", "));
  return new Map(rows.map((row) => [row[3], row]));
}

export async function memberId(client: Etcdctl, { peerUrl }: MemberPlan): Promise<string> {
  return (await listMembers(client)).get(peerUrl)?.[0] ?? "missing";
}

/** Runs `etcdctl member add`, and returns a function that starts the member with the printed variables. */
export async function addMember(
  client: Etcdctl,
  plan: MemberPlan,
  ...addFlags: string[]
): Promise<(...flags: string[]) => MemberProcess> {
  const output = await client.run("member", "add", plan.name, `--peer-urls=${plan.peerUrl}`, ...addFlags);
  const env = Object.fromEntries([...output.matchAll(/^(ETCD_\w+)="(.*)"$/gm)].map(([, name, value]) => [name, value]));
  return (...flags) => endWithTest(spawnMember(plan, flags, { env }));
}

export async function removeMember(client: Etcdctl, plan: MemberPlan): Promise<void> {
  await client.run("member", "remove", await memberId(client, plan));
}

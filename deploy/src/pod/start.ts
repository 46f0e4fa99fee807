import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { type Stage, chooseBootstrapAction, statefulSetName } from "./bootstrap.ts";
import { type Cli, isAccessDenied, listMembers, removeMember } from "./command.ts";
import { type Context, retry } from "./context.ts";

/** Waits until the node can start, and returns its bootstrap flags. A member needs none. */
export async function prepareStart(context: Context): Promise<readonly string[]> {
  const { pod, directory, quorate, log } = context;
  if (existsSync(join(directory, "quorate-removed.json"))) {
    log("this node was removed from its cluster; rejoining as a new member");
    rmSync(directory, { recursive: true });
  }
  if (existsSync(join(directory, "quorate-member.json"))) return [];
  return await retry(context, "not started yet", async () => {
    const set = await context.readStatefulSet();
    if (set === undefined) throw new Error(`the StatefulSet ${statefulSetName(pod)} is deleted`);
    // During a scale-down to one pod, the surplus pods may hold the only copies of the data.
    const others = context.otherPodUrls({ ...set, replicas: Math.max(set.replicas, set.pods ?? 0) });
    const stages = await Promise.all(others.map(async (url) => [url, await fetchStage(quorate, url)] as const));
    const found = chooseBootstrapAction(pod, set, new Map(stages));
    if (found.kind === "wait") throw new Error(found.because);
    if (found.kind === "form") return ["--form"];
    if (found.kind === "ask") await removeLostStore(context, found.member);
    return ["--join", others.join(",")];
  });
}

async function fetchStage(quorate: Cli, url: string): Promise<Stage> {
  const ended = await quorate(["endpoint", "status"], [url]);
  // Only a node that belongs to a cluster has users.
  if (isAccessDenied(ended)) return "member";
  const [status] = JSON.parse(ended.stdout || "[]") as readonly { readonly stage: Stage }[];
  return status?.stage;
}

/** The name of a member whose volume was lost stays taken until its old store is removed. */
async function removeLostStore({ pod, directory, quorate, log }: Context, member: string): Promise<void> {
  const members = await listMembers(quorate, [member]);
  if (!members.some(({ name }) => name === pod.name)) return;
  log(`${pod.name} is a member, but its volume is empty: removing the lost store before joining again`);
  await removeMember(quorate, [member], pod.name);
  // An interrupted start may have left a partial store.
  rmSync(directory, { recursive: true, force: true });
}

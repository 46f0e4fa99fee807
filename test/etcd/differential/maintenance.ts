import type { Comparison } from "./comparison.ts";
import { base64 } from "./requests.ts";

const [activate, deactivate] = [1, 2];
const [none, nospace, corrupt] = [0, 1, 2];
const memberIds = ["0", "7", String(2n ** 64n - 1n)];

/** Compares the Maintenance service, and what an alarm blocks. */
export async function compareMaintenance(both: Comparison): Promise<void> {
  const { random, draw } = both;
  await both.call("Put", { key: base64("a") });
  for (const method of ["Status", "MemberList", "Defragment", "Hash", "Alarm"] as const)
    await both.call(method, {}, both.anyUser());
  const revision = random.chance(0.3) ? 0 : draw.nearRevision();
  if (both.compactions.includes(Number(revision))) both.except("hash of a compaction");
  else await both.call("HashKV", { revision }, both.anyUser());

  const alarm = random.pick([nospace, corrupt]);
  const change = (action: number, user?: string) =>
    both.call("Alarm", { action, alarm: random.chance(0.1) ? none : alarm, memberID: random.pick(memberIds) }, user);
  for (const action of [deactivate, activate]) await change(action, both.anyUser());
  await change(activate);
  // Only root sends the following requests, and they use one type of alarm.
  both.except("checks during an alarm");
  const txn = async (request: object): Promise<unknown> =>
    alarm === nospace && /request_txn.*request_put/.test(JSON.stringify(request))
      ? both.except("nested put without space")
      : await both.call("Txn", request);
  await both.run(20, [
    [3, () => change(random.pick([activate, deactivate]))],
    [3, () => both.call("Alarm", { alarm: random.below(3) })],
    [1, () => both.call("Status", {})],
    [2, () => both.call("Range", draw.range())],
    [2, () => both.call("Put", draw.put())],
    [1, () => both.call("DeleteRange", draw.deleteRange())],
    [4, () => txn(draw.txn())],
    [1, () => both.call("Compact", { revision: draw.revision + 1 })],
    [1, () => both.call("LeaseGrant", draw.grant())],
    [2, () => both.call(random.pick(["LeaseRevoke", "LeaseKeepAlive", "LeaseTimeToLive"]), { ID: draw.leaseId() })],
    [1, () => both.call(random.pick(["Lock", "Campaign"]), { name: base64("b"), lease: 99 })],
    [1, () => both.call(random.pick(["RoleAdd", "UserGet"]), { name: "r1" })],
  ]);
  for (const memberID of memberIds) await both.call("Alarm", { action: deactivate, alarm, memberID });
}

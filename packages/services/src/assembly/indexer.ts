import type { Current, IndexItem, Indexer } from "@quorate/replica";
import { alarmEntries } from "../actors/alarms/alarm-scheduler.ts";
import { effectEntries, effectQueues } from "../actors/effects/effect-entries.ts";
import { failurePrefix } from "../actors/failures/failure-id.ts";
import { failureEntries } from "../actors/failures/failure-index.ts";
import { messageEntries } from "../actors/messages/message-entries.ts";
import { conditionEntries } from "../actors/repair/condition-index.ts";
import { finalResultCountdown } from "../actors/transitions/final-result.ts";
import { withHistory } from "../actors/transitions/tag-text.ts";
import { parseTag } from "../actors/transitions/tag.ts";
import { accessRegister } from "../auth/content.ts";
import { machinePrefix } from "../base/instance-register.ts";
import { autopilotRegister } from "../cluster/autopilot/content.ts";
import { directoryRegister } from "../cluster/directory/content.ts";
import { deploymentsRegister } from "../deployment/store.ts";
import { isTrackedInMemory, timePrefix } from "../leases/content.ts";
import { countdownOf } from "../leases/countdown.ts";
import { ttlEntries } from "../leases/ttl-expiry.ts";

// The entries that each register has in the index of pending work (R46). Pure.

/** The entry of a register that a service tracks in memory, and must therefore be told of at startup. */
const startupEntry = { queue: "startup" };

/** Whether a register holds the users, the node directory, the state of autopilot or the deployments. */
export function isClusterRegister(key: string): boolean {
  return (
    key === accessRegister || key === directoryRegister || key === autopilotRegister || key === deploymentsRegister
  );
}

/** The indexer of the services, without the clock for its countdowns. */
export const indexer: Omit<Indexer, "countdowns"> = {
  // Raise it whenever the entries of an existing register change, so that every node rebuilds its index.
  version: "1",
  startupQueues: [startupEntry.queue, effectQueues.running],
  selects: (key, isTagged) =>
    isTagged || key.startsWith(timePrefix) || key.startsWith(failurePrefix) || isClusterRegister(key),
  itemsOf(key, current) {
    if (key.startsWith(machinePrefix)) return instanceEntries(key, current);
    if (key.startsWith(failurePrefix)) return failureEntries(key, current);
    return isTrackedInMemory(key) || isClusterRegister(key) ? [startupEntry] : ttlEntries(countdownOf(key, current));
  },
};

function instanceEntries(register: string, current: Current): readonly IndexItem[] {
  const tag = parseTag(withHistory(current.tag, undefined));
  return [
    ...alarmEntries(tag),
    ...conditionEntries(tag),
    ...ttlEntries(finalResultCountdown(current, tag)),
    ...messageEntries(tag),
    ...effectEntries(register, tag),
  ];
}

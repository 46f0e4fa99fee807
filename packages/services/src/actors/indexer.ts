import type { Current, IndexItem } from "@quorate/replica";
import { machinePrefix } from "../store/base/instance-register.ts";
import { type LayerIndexer, startupEntry } from "../store/base/layer.ts";
import { ttlEntries } from "../store/leases/ttl-expiry.ts";
import { alarmEntries } from "./alarms/alarm-scheduler.ts";
import { deploymentsRegister } from "./deployment/store.ts";
import { effectEntries, effectQueues } from "./effects/effect-entries.ts";
import { failurePrefix } from "./failures/content.ts";
import { failureEntries } from "./failures/failure-index.ts";
import { messageEntries } from "./messages/message-entries.ts";
import { conditionEntries } from "./repair/condition-index.ts";
import { finalResultCountdown } from "./transitions/final-result.ts";
import { parseTag, withHistory } from "./transitions/tag.ts";

/** Indexes the pending work of instances, the failures, and the list of deployments. Pure. */
export const actorIndexer: LayerIndexer = {
  selects: (key, isTagged) =>
    (isTagged && key.startsWith(machinePrefix)) || key.startsWith(failurePrefix) || key === deploymentsRegister,
  itemsOf(key, current) {
    if (key.startsWith(machinePrefix)) return instanceEntries(key, current);
    if (key.startsWith(failurePrefix)) return failureEntries(key, current);
    return key === deploymentsRegister ? [startupEntry] : undefined;
  },
  startupQueues: [effectQueues.running],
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

import { createLogRepair } from "@quorate/log/internal";
import type { KeyRepair } from "@quorate/services/internal";

/** The etcd gateway repairs its own ring when it starts. It knows its checkpoints, and can therefore keep more. */
const gatewayRing = /^etcd\/.+\/log\/ring\/$/s;

/** What every restore of rescued data repairs in the keys (R45). */
export const keyRepair: KeyRepair = createLogRepair((prefix) => gatewayRing.test(prefix));

import type { MachineHandlers } from "@quorate/protos/contract";
import { pendingAlarms } from "@quorate/services/machines/execute";
import { operation, unary } from "./adapter.ts";
import { header } from "./header.ts";
import type { RequestContext } from "@quorate/services/assembly/services";

/** The handlers of `quorate.v1.Machine`. */
export function machineHandlers(node: RequestContext): MachineHandlers {
  return {
    Execute: operation(node, ({ machine, id, transition, inputJson }) => {
      return { kind: "execute", machine, id, transition, inputJson };
    }),
    Get: operation(node, ({ machine, id }) => ({ kind: "readState", machine, id })),
    Delete: operation(node, ({ machine, id, ifRevision }) => ({ kind: "deleteState", machine, id, ifRevision })),
    List: operation(node, ({ machine, prefix, after, limit, reverse, snapshot, mark }) => {
      return { kind: "listStates", machine, prefix, after, limit, reverse, snapshot, mark };
    }),
    Alarms: unary(node, async ({ machine, id }, deadline) => {
      const alarms = await pendingAlarms(node, machine, id, deadline);
      const shown = alarms.map(({ name, at, transition, input = "" }) => ({
        name,
        atMs: at,
        transition,
        inputJson: input,
      }));
      return { header: header(node), alarms: shown };
    }),
  };
}

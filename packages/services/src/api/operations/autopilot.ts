import { administrator, anyUser } from "../../store/auth/context.ts";
import type { SettingsChange } from "../../cluster/autopilot/settings.ts";
import type { AutopilotStatus } from "../../cluster/autopilot/status.ts";
import type { Operation, Service } from "../operation.ts";
import { parseUint64 } from "./fields.ts";

export const autopilotStatus: Operation<unknown, AutopilotStatus> = {
  permission: () => anyUser,
  lane: "control",
  run: ({ autopilot }, _, { deadline }) => autopilot.status(deadline),
};

export const Autopilot: Service<"Autopilot"> = {
  Status: autopilotStatus,
  Set: {
    ...settingsOperation(({ voters, replaceAfterMs: text }) => {
      const replaceAfterMs = text === undefined ? undefined : parseUint64("replace_after_ms", text);
      return { kind: "set", voters, replaceAfterMs };
    }),
    auditSubject: ({ voters = "unchanged", replaceAfterMs = "unchanged" }) =>
      `voters ${voters}, replace_after_ms ${replaceAfterMs}`,
  },
  Pause: settingsOperation(() => ({ kind: "pause" })),
  Resume: settingsOperation(() => ({ kind: "resume" })),
  Disable: settingsOperation(() => ({ kind: "disable" })),
};

function settingsOperation<Request>(decode: (request: Request) => SettingsChange): Operation<Request, AutopilotStatus> {
  return {
    permission: () => administrator,
    lane: "control",
    run: async ({ autopilot }, request, { deadline }) => await autopilot.configure(decode(request), deadline),
  };
}

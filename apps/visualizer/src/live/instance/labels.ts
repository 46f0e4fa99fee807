/** The UI strings of the Instance page. */
export const text = {
  status: "Status",
  statuses: {
    live: "",
    retrying: "An effect has failed and will be retried.",
    paused: "Alarms, outgoing messages and waiting effects are held. Calls run until an alarm is due.",
    finished: "The instance was deleted. Its final result is still kept.",
    absent: "Nothing is stored under this ID. The machine's initial state is shown.",
  } as Readonly<Record<string, string>>,
  pause: "Pause",
  resume: "Resume",
  notAddressable:
    "A browser cannot request the history or the pending work of this ID. Use quorate state and quorate history.",
  more: (count: number): string => `${count} more not shown.`,
  repairs: {
    pause: {
      request: "pause the instance",
      done: "Paused the instance.",
      unchanged: "The instance was already paused.",
    },
    resume: {
      request: "resume the instance",
      done: "Resumed the instance.",
      unchanged: "The instance was not paused.",
    },
    "retry-effect": {
      request: "retry the effect",
      done: "Queued the effect for a retry.",
      unchanged: "Nothing changed: the effect was not waiting for a retry.",
    },
    "cancel-effect": {
      request: "cancel the effect",
      done: "Cancelled the effect.",
      unchanged: "Nothing changed: the effect already has a result.",
    },
    "replace-state": {
      request: "replace the state",
      done: "Replaced the state.",
      unchanged: "The instance already had this state.",
    },
  },

  state: {
    title: "State",
    output: "Output",
    revision: "Revision",
    edit: "Edit state",
    editor: "New state as JSON",
    notMigrated: (error: string): string =>
      `The state is shown as it is stored, because its migration failed: ${error}`,
    invalid: (error: string): string => `The state must be valid JSON: ${error}`,
    warning: "Replacing the state runs no transition and keeps the pending work.",
    stale: "The instance has changed since you started editing, so the replacement would be rejected.",
    rebase: "Compare with the current state",
    replace: "Replace state",
    confirm: "Confirm replace",
    back: "Keep editing",
    close: "Discard edits",
    changes: "State changes",
    unchanged: "The state is unchanged.",
  },

  work: {
    title: "Pending work",
    alarms: "Alarms",
    messages: "Messages",
    effects: "Effects",
    none: "None pending.",
    limit: (limit: string): string => `Limit: ${limit}`,
    noBackoff: "The effect is not waiting for a retry",
    buttons: {
      retry: "Retry now",
      remove: "Cancel effect",
      confirm: "Confirm cancel",
      keep: "Keep the effect",
      warning: "Cancelling runs the effect's onError transition. It does not undo what an attempt has done.",
    },
  },

  timeline: {
    title: "Timeline",
    export: "Export history",
    empty: "No transitions are recorded.",
    off: "History is not being recorded. It needs the machine's history option, and a cluster whose nodes all support it.",
    dropped: (count: number): string => `${count} earlier ${count === 1 ? "entry is" : "entries are"} no longer kept.`,
    causes: { user: "call", message: "message from", effect: "result of effect" } as Readonly<Record<string, string>>,
    user: (user: string): string => ` · user ${user}`,
    code: (version: number, fingerprint: string): string => `version ${version} (${fingerprint})`,
    omitted: (why: string): string =>
      why === "redacted" ? "The input is redacted." : "The input was too large to keep.",
    started: (kind: string): string =>
      kind === "message" ? "Sent a message to" : kind === "alarm" ? "Set alarm" : "Started effect",
    cancelled: (kind: string): string => `Cancelled ${kind}`,
    notApplied: "Not applied",
    threw: (message: string): string => `Threw an error: ${message}`,
    failureOf: (kind: string): string => (kind === "message" ? "of message to" : `of ${kind}`),
    repeated: (count: number, last: string): string => `Occurred ${count + 1} times, last on ${last}.`,
    created: "Created the instance.",
    deleted: "Deleted the instance.",
    unknownChange: "The state change is not kept.",
    details: "Input and state",
  },
} as const;

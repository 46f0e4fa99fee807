/** The UI strings of the shell: top bar, dialogs and keyboard help. */
export const labels = {
  name: "quorate",
  tagline: "step through Paxos",
  sections: "Sections",
  code: "Code",
  lessons: "Lessons",
  cluster: "Cluster",
  trace: "Trace",
  console: "Console",
  consoleTagline: "console",
  consolePages: { cluster: "Cluster", keys: "Keys", machines: "Machines", failures: "Failures" },
  tutorial: "Tutorial",
  share: "Share",
  help: "Help",
  close: "Close",
  theme: "Theme",
  themes: { system: "Auto", light: "Light", dark: "Dark" },
  loading: "Loading…",
  loadFailed: (message: string): string => `Failed to load this view: ${message}. Reload the page.`,
  shared: {
    run: "Link copied. It contains the whole run.",
    step: "Link copied. It opens this step.",
    page: "Link copied.",
  },
  link: {
    empty: "the link contains no run",
    tooLong: (count: number): string => `the link is too long: ${count} characters`,
    damaged: "the link is damaged: it was truncated or modified",
    tooLarge: "the run in the link exceeds the size limit",
  },
  sharedWithoutDraft: " Your latest edit has an error, so the link contains the last valid code.",
  sharedInBar: "Copy the link from the address bar.",
  sharedTooLong: (letters: number): string =>
    `Link copied. It has ${letters} characters, and some applications truncate links of that length.`,
  shareNothing: "There is nothing to share here.",
  helpTitle: "Keyboard shortcuts",
  helpNote: "Shortcuts are disabled while an editor has the focus. Press Esc to leave the editor.",
  helpHow:
    "The page executes the code that it shows. Start a general, step through its code, and deliver, drop or duplicate " +
    "each message. If you step back and take a different action, the run branches and the old branch is kept.",
  stepKeys: {
    step: "Go to the next step",
    back: "Go to the previous step",
    toStart: "Go to the first step",
    toEnd: "Go to the last step",
    help: "Show this help",
  },
} as const;

/** The phases of a membership change, in order, with their headings. */
export const changePhases: Readonly<Record<string, string>> = {
  PROBING: "Probing: checking that new members are reachable and eligible",
  JOINT: "Joint: writes need a majority of both sets",
  CATCH_UP: "Catch-up: copying all keys to the new set",
  COMMITTING: "Committing: switching to the new set",
  ADOPTING: "Adopting: notifying all members",
};

/** Formats a count with the singular or plural of its noun. */
export function pluralize(count: number, singular: string, plural: string = `${singular}s`): string {
  return `${count} ${count === 1 ? singular : plural}`;
}

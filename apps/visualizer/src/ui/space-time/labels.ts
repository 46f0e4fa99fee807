/** The UI strings of the space-time diagram. */
export const labels = {
  title: "Space-time diagram",
  /** The cursor position as announced by screen readers. */
  place: (row: number, rows: number, what: string): string =>
    `Row ${row} of ${rows - 1}${what === "" ? "" : `: ${what}`}`,
  keys: "Arrow keys move one step, Page Up and Page Down move one page, and Home and End go to the start and the end",
  empty: "No events yet.",
  states: { delivered: "delivered", lost: "dropped", waiting: "in flight", duplicate: "duplicate" },
} as const;

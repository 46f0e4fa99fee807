import type { Message } from "../world/index.ts";

/** The names of a request and its response, by the engine's handler. */
const messages: Readonly<Record<string, Readonly<Record<Message["kind"], string>>>> = {
  read: { request: "read", answer: "reply" },
  write: { request: "write", answer: "written" },
  promise: { request: "prepare", answer: "promise" },
  accept: { request: "accept", answer: "accepted" },
  adopt: { request: "members", answer: "ok" },
  install: { request: "copy", answer: "copied" },
};

/** The text of the first course, apart from its captions. */
export const labels = {
  chapters: "Chapters",
  chapterOf: (chapter: number, count: number): string => `Chapter ${chapter} of ${count}`,
  diagram: "Diagram",
  back: "Back",
  atStart: "This is the first step",
  replay: "Replay",
  noMessages: "This step sends no messages",
  next: "Next",
  nextChapter: "Next chapter",
  advanced: "Advanced lessons",
  openCode: "Open in Code view",

  client: "client",
  proposer: "proposer",
  server: "server",
  acceptor: "acceptor",
  ballot: (ballot: number): string => `ballot ${ballot}`,
  replyOf: (server: string): string => `${server} had`,
  acceptedAt: (ballot: number): string => `accepted ${ballot}`,
  idle: "idle",
  changingMembers: "replacing a member",
  changedMembers: "member replaced",
  highest: "highest",
  proposal: "New list",
  saved: "Saved",
  lost: (item: string): string => `${item} lost`,
  list: (items: readonly string[]): string => items.join(", ") || "empty list",
  promised: "promised",
  accepted: "accepted",
  chosen: "✓ chosen",
  diskFailed: "✕ disk failed",
  messages,
  refused: "refused",
  dropped: "✕ dropped",
  majorityOf: (client: string): string => `${client}'s majority`,
  members: "members",
  oldMembers: "old members",
  newMembers: "new members",
  rules: [
    ["Ask a majority.", "Any two majorities share an acceptor."],
    ["Collect promises first.", "Acceptors then refuse all lower ballots."],
    ["Take the value with the highest accepted ballot.", "Apply your change, and have a majority accept the result."],
  ],
} as const;

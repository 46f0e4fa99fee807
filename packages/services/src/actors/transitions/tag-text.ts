// The layout of an instance's metadata as JSON. The diagnostic fields `stacks` and `history` come last, in that order,
// and each starts a line. They can therefore be skipped or replaced without parsing.

const stacksStart = '\n"stacks":';
const historyStart = '\n"history":[';

/** The items of the array `history`. */
export function historyOf(tag: string | undefined): string | undefined {
  const at = tag?.indexOf(historyStart) ?? -1;
  return at < 0 ? undefined : tag?.slice(at + historyStart.length, -"]}".length);
}

/** Replaces or removes the history. */
export function withHistory(tag: string | undefined, history: string | undefined): string | undefined {
  const others = cutAt(tag, historyStart);
  return history === undefined ? others : appendField(others, `${historyStart}${history}]`);
}

/** Adds stacks to metadata that has no diagnostic field. */
export function withStacks(
  tag: string | undefined,
  stacks: Readonly<Record<string, string>> | undefined,
): string | undefined {
  return stacks === undefined ? tag : appendField(tag, stacksStart + JSON.stringify(stacks));
}

export function withoutDiagnostics(tag: string | undefined): string | undefined {
  return cutAt(cutAt(tag, historyStart), stacksStart);
}

function cutAt(tag: string | undefined, fieldStart: string): string | undefined {
  const at = tag?.indexOf(fieldStart) ?? -1;
  if (at < 0) return tag;
  return at === "{".length ? undefined : `${tag?.slice(0, at - ",".length)}}`;
}

function appendField(tag: string | undefined, field: string): string {
  return tag === undefined ? `{${field}}` : `${tag.slice(0, -1)},${field}}`;
}

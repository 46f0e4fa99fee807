import { decodeAction, encodeAction } from "./action-text.ts";
import { RunLinkError } from "./errors.ts";
import { momentsMax } from "./tree.ts";
import type { Moment } from "./types.ts";
import { labels } from "./labels.ts";

/**
 * Encodes a run tree as a sequence of actions. `@id` attaches the next action to that node instead of the previous one,
 * and `*count` repeats an action.
 */
export function encodeTree(moments: readonly Moment[]): string {
  const tokens: string[] = [];
  let last = "";
  let count = 0;
  const flush = (): void => {
    if (count > 0) tokens.push(count === 1 ? last : `${last}*${count}`);
    count = 0;
  };
  for (const { id, parent, action } of moments) {
    if (action === undefined) continue;
    const text = encodeAction(action);
    if (parent !== id - 1 || text !== last) flush();
    if (parent !== id - 1) tokens.push(`@${parent}`);
    last = text;
    count++;
  }
  flush();
  return tokens.join(" ");
}

/**
 * Decodes the nodes of a run tree, including the root. Throws a RunLinkError if the text is invalid or has too many.
 */
export function decodeTree(text: string): readonly Moment[] {
  const moments: Moment[] = [{ id: 0, parent: undefined, action: undefined }];
  let parent = 0;
  for (const token of text === "" ? [] : text.split(" ")) {
    if (/^@\d{1,9}$/.test(token)) {
      parent = Number(token.slice(1));
      if (parent >= moments.length) throw new RunLinkError(labels.link.wrong("a fork", token));
      continue;
    }
    const [, body = "", times = "1"] = /^([^*]+)(?:\*(\d{1,9}))?$/.exec(token) ?? [];
    const action = decodeAction(body);
    const count = Number(times);
    if (action === undefined || count === 0) throw new RunLinkError(labels.link.wrong("a step", token));
    if (moments.length + count > momentsMax) throw new RunLinkError(labels.link.tooManySteps);
    for (let left = count; left > 0; left--) {
      moments.push({ id: moments.length, parent, action });
      parent = moments.length - 1;
    }
  }
  return moments;
}

import type { Services } from "../assembly/services.ts";

const loggedMessages = new WeakMap<object, Set<string>>();

/**
 * Logs, once per node, that a harmless part of a request is ignored (R28). The message must not quote the request, so
 * that the set of distinct messages stays bounded.
 */
export function warnAboutIgnoredInput({ log }: Pick<Services, "log">, message: string): void {
  const messages = loggedMessages.getOrInsertComputed(log, () => new Set());
  if (messages.has(message)) return;
  messages.add(message);
  log.warn(message);
}

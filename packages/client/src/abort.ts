/**
 * The callbacks registered for each signal. Many operations can share a signal, and Node.js 20 warns of a leak above
 * ten listeners, so each signal gets a single listener.
 */
const waiting = new WeakMap<AbortSignal, Set<() => void>>();

/**
 * Invokes the callback once when the signal is aborted, unless {@link offAbort} is called first. Does nothing if the
 * signal is already aborted.
 */
export function onAbort(signal: AbortSignal, callback: () => void): void {
  if (signal.aborted) return;
  let callbacks = waiting.get(signal);
  if (callbacks === undefined) {
    callbacks = new Set();
    waiting.set(signal, callbacks);
    signal.addEventListener("abort", fired);
  }
  callbacks.add(callback);
}

/** Removes a callback, and removes the signal's listener along with its last callback. */
export function offAbort(signal: AbortSignal, callback: () => void): void {
  const callbacks = waiting.get(signal);
  if (callbacks?.delete(callback) === true && callbacks.size === 0) forget(signal);
}

function fired({ target }: Event): void {
  const signal = target as AbortSignal;
  // Iterate over the live set: a callback can remove a later one, which must then not run.
  for (const callback of waiting.get(signal) ?? []) callback();
  forget(signal);
}

function forget(signal: AbortSignal): void {
  waiting.delete(signal);
  signal.removeEventListener("abort", fired);
}

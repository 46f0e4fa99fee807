/**
 * The callbacks registered for each signal. Many operations can share a signal, and `addEventListener` takes time
 * in proportion to the number of listeners, so each signal gets a single listener.
 */
const callbacksBySignal = new WeakMap<AbortSignal, Set<() => void>>();

/**
 * Invokes the callback once when the signal is aborted, unless {@link offAbort} is called first. Does nothing if there
 * is no signal, or if it is already aborted.
 */
export function onAbort(signal: AbortSignal | undefined, callback: () => void): void {
  if (signal === undefined || signal.aborted) return;
  let callbacks = callbacksBySignal.get(signal);
  if (callbacks === undefined) {
    callbacks = new Set();
    callbacksBySignal.set(signal, callbacks);
    signal.addEventListener("abort", handleAbort);
  }
  callbacks.add(callback);
}

/** Removes a callback, and removes the signal's listener along with its last callback. */
export function offAbort(signal: AbortSignal | undefined, callback: () => void): void {
  if (signal === undefined) return;
  const callbacks = callbacksBySignal.get(signal);
  if (callbacks?.delete(callback) === true && callbacks.size === 0) unregisterSignal(signal);
}

function handleAbort({ target }: Event): void {
  const signal = target as AbortSignal;
  // Iterate over the live set: a callback can remove a later one, which must then not run.
  for (const callback of callbacksBySignal.get(signal) ?? []) callback();
  unregisterSignal(signal);
}

function unregisterSignal(signal: AbortSignal): void {
  callbacksBySignal.delete(signal);
  signal.removeEventListener("abort", handleAbort);
}

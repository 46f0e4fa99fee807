interface Sample {
  readonly cpuMs: number;
  readonly isWaiting: boolean;
}

/**
 * Returns a function that takes a sample of a starting process every `intervalMs`, and tells whether it hangs: after
 * `hungMs`, it is blocked or has computed for half of that time. A process that only waits for a busy CPU does not hang,
 * and replacing it would lose its progress.
 */
export function createHangDetector(hungMs: number, intervalMs: number): (sample: Sample | undefined) => boolean {
  // Counting samples excludes the time in which the node itself was paused.
  let elapsedMs = 0;
  let previous: Sample | undefined;
  return (sample) => {
    elapsedMs += intervalMs;
    const isBlocked = sample?.isWaiting === true && sample.cpuMs === previous?.cpuMs;
    previous = sample;
    return elapsedMs >= hungMs && (sample === undefined || isBlocked || sample.cpuMs >= hungMs / 2);
  };
}

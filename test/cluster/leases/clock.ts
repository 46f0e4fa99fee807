/** The environment of a node whose time of day is `ms` ahead. */
export function shiftClock(ms: number): Readonly<Record<string, string>> {
  const preload = `const { now } = Date; Date.now = () => now() + ${ms};`;
  return { NODE_OPTIONS: `--import data:text/javascript,${encodeURIComponent(preload)}` };
}

/** The first line and the path of each module in the server's bundle, in order. bundle.config.ts appends it. */
declare const bundledModules: readonly (readonly [line: number, path: string])[] | undefined;

/** Returns the path of the module that a stack frame in the server's bundle belongs to. Other frames are unchanged. */
export function resolveBundledFrame(frame: string): string {
  const [, line] = /[\\/]cli[\\/]server\.cjs:(\d+):\d+\)?$/.exec(frame) ?? [];
  if (line === undefined || typeof bundledModules === "undefined") return frame;
  return bundledModules.findLast(([first]) => first <= Number(line))?.[1] ?? frame;
}

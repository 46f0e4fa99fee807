import { type Run, readRun } from "@quorate/simulator/stage";
import { pack, unpack } from "../ui/packing.ts";

/** A run and the cursor position at which to open it. */
export interface SharedRun {
  readonly run: Run;
  readonly at: number;
}

/** Encodes a run as a URL-safe string. */
export function encodeLink(shared: SharedRun): Promise<string> {
  return pack(serializeLink(shared));
}

/** The text that {@link encodeLink} packs. */
export function serializeLink({ run, at }: SharedRun): string {
  return JSON.stringify({ ...run, at });
}

/** Decodes a run from a link. Rejects with a descriptive Error if the link is invalid. */
export async function decodeLink(text: string): Promise<SharedRun> {
  const { at, ...rest } = parseObject(await unpack(text));
  const run = readRun(rest);
  if (!Number.isSafeInteger(at) || (at as number) < 0)
    throw new TypeError(`"at" must be a step number, got ${String(at)}`);
  return { run, at: at as number };
}

function parseObject(json: string): Record<string, unknown> {
  try {
    return Object(JSON.parse(json)) as Record<string, unknown>;
  } catch (cause) {
    throw new TypeError("the link contains no run", { cause });
  }
}

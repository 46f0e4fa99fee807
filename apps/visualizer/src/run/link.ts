import { fnv1a } from "@quorate/primitives";
import { type Preset, presets as allPresets } from "../texts/presets.ts";
import { PackingError, pack, unpack } from "../ui/packing.ts";
import { type Action, type Scenario, bounds } from "../world/index.ts";
import { RunLinkError } from "./errors.ts";
import { releasedSums } from "./released-sums.ts";
import { decodeTree, encodeTree } from "./steps-text.ts";
import type { Moment, Run } from "./types.ts";
import { labels } from "./labels.ts";

/** A source text in a link: the name and checksum of its preset, or the full text. */
type LinkText = string | { readonly preset: string; readonly sum: number };

/**
 * The JSON payload of a link: version, scenario, steps, cursor, and the forks at which "forward" is not the newest
 * child.
 */
type Link = readonly [
  version: 1,
  engine: LinkText,
  machine: LinkText,
  generals: number,
  acceptors: number,
  steps: string,
  cursor: number,
  heads: readonly (readonly [parent: number, child: number])[],
];

type Texts = Pick<Preset, "id" | "engine" | "machine">;

/** Encodes a run and all its branches as a URL-safe string. */
export async function encodeRun(run: Run, presets: readonly Texts[] = allPresets): Promise<string> {
  return await pack(serializeRun(run, presets));
}

/** The text that {@link encodeRun} packs. */
export function serializeRun(run: Run, presets: readonly Texts[] = allPresets): string {
  const { texts, generals, acceptors } = run.scenario;
  const newest = newestChildrenOf(run.moments);
  const link: Link = [
    1,
    encodeSource(presets, "engine", texts.engine),
    encodeSource(presets, "machine", texts.machine),
    generals,
    acceptors,
    encodeTree(run.moments),
    run.cursor,
    run.heads.flatMap((child, parent) => (child === newest[parent] ? [] : [[parent, child] as const])),
  ];
  return JSON.stringify(link);
}

/**
 * Decodes a run from a link. Throws a descriptive RunLinkError if the link is invalid. Impossible actions are detected
 * only on replay: see `ReplayCache`.
 */
export async function decodeRun(text: string, presets: readonly Texts[] = allPresets): Promise<Run> {
  const fields = parsePayload(await unpackLink(text));
  if (fields[0] !== 1) throw new RunLinkError(labels.link.version(JSON.stringify(fields[0]) ?? "none"));
  if (fields.length !== 8) throw new RunLinkError(labels.link.wrong("the number of fields", fields.length));
  const [, engine, machine, generals, acceptors, steps, cursor, heads] = fields;
  const scenario: Scenario = {
    texts: { engine: decodeSource(presets, "engine", engine), machine: decodeSource(presets, "machine", machine) },
    generals: requireInRange("the number of generals", generals, bounds.generals),
    acceptors: requireInRange("the number of acceptors", acceptors, bounds.acceptors),
  };
  if (typeof steps !== "string") throw new RunLinkError(labels.link.wrong("the list of steps", steps));
  const moments = decodeTree(steps);
  for (const { action } of moments) if (action !== undefined) checkAction(action, scenario);
  return {
    scenario,
    moments,
    cursor: requireInRange("the current event", cursor, { least: 0, most: moments.length - 1 }),
    heads: decodeHeads(moments, heads),
  };
}

async function unpackLink(text: string): Promise<string> {
  try {
    return await unpack(text);
  } catch (cause) {
    throw cause instanceof PackingError ? new RunLinkError(cause.message, { cause }) : cause;
  }
}

function parsePayload(json: string): readonly unknown[] {
  let fields: unknown;
  try {
    fields = JSON.parse(json);
  } catch (cause) {
    throw new RunLinkError(labels.link.damaged, { cause });
  }
  if (!Array.isArray(fields)) throw new RunLinkError(labels.link.damaged);
  return fields;
}

function encodeSource(presets: readonly Texts[], part: "engine" | "machine", text: string): LinkText {
  const preset = presets.find((each) => each[part] === text);
  return preset === undefined ? text : { preset: preset.id, sum: fnv1a(text) };
}

function decodeSource(presets: readonly Texts[], part: "engine" | "machine", field: unknown): string {
  if (typeof field === "string") return field;
  const { preset: id, sum } = Object(field) as { readonly preset?: unknown; readonly sum?: unknown };
  if (typeof id !== "string") throw new RunLinkError(labels.link.wrong(`the ${part} code`, field));
  const preset = presets.find((each) => each.id === id);
  if (preset === undefined) throw new RunLinkError(labels.link.preset(id));
  if (fnv1a(preset[part]) !== (releasedSums.get(sum) ?? sum)) throw new RunLinkError(labels.link.otherPreset(id));
  return preset[part];
}

interface Range {
  readonly least: number;
  readonly most: number;
}

function requireInRange(what: string, found: unknown, { least, most }: Range): number {
  if (typeof found === "number" && Number.isInteger(found) && found >= least && found <= most) return found;
  throw new RunLinkError(`${labels.link.wrong(what, found)}; expected ${least} to ${most}`);
}

function checkAction(action: Action, { generals, acceptors }: Scenario): void {
  if ("general" in action) requireInRange("the general of a step", action.general, { least: 0, most: generals - 1 });
  if ("acceptor" in action)
    requireInRange("the acceptor of a step", action.acceptor, { least: 0, most: acceptors - 1 });
}

/** The newest child of each node of the run tree; -1 for a leaf. */
function newestChildrenOf(moments: readonly Moment[]): number[] {
  const heads = moments.map(() => -1);
  for (const { id, parent } of moments) if (parent !== undefined) heads[parent] = id;
  return heads;
}

function decodeHeads(moments: readonly Moment[], field: unknown): readonly number[] {
  const heads = newestChildrenOf(moments);
  if (!Array.isArray(field)) throw new RunLinkError(labels.link.wrong("the list of branches", field));
  for (const pair of field as readonly unknown[]) {
    const [parent, child] = Array.isArray(pair) ? (pair as readonly unknown[]) : [];
    const isChild = typeof child === "number" && moments[child] !== undefined && moments[child].parent === parent;
    if (!isChild || typeof parent !== "number") throw new RunLinkError(labels.link.wrong("a branch", pair));
    heads[parent] = child;
  }
  return heads;
}

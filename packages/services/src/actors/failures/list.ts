import { compareKeys, keyAfter, withPrefix } from "@quorate/replica/internal";
import { type Rights, normalizeSpans } from "../../store/auth/rights.ts";
import { keyBytesMax } from "../../store/base/context.ts";
import { ServiceError, invalidArgument } from "../../store/base/error.ts";
import { instancePrefix, machinePrefix } from "../../store/base/instance-register.ts";
import { workKinds } from "../transitions/work-counters.ts";
import { checkText, quoteForMessage } from "../../store/kv/kv.ts";
import { type Page, checkPageLimit, defaultEntries, maxKey } from "../../store/kv/list.ts";
import type { MachineContext } from "../transitions/context.ts";
import {
  type FailureLocation,
  type StoredFailure,
  decodeFailure,
  failureIdBytesMax,
  failureIdOf,
  failurePrefix,
  parseFailureRegister,
} from "./content.ts";
import { pageBytesMax } from "../../store/admission/cost.ts";
import { redactFailure } from "./redact.ts";

/** The minimum number of entries per read. A smaller read would cost the same, and a filter may skip most entries. */
const readEntriesMin = 100;

/** Selects a page of failures. An empty string, or a limit of 0, means that the field is not set. */
export interface FailureQuery {
  readonly machine: string;
  readonly id: string;
  readonly kind: string;
  readonly after: string;
  readonly limit: number;
}

/** A failure with its id and its instance. */
export interface ListedFailure extends StoredFailure, Pick<FailureLocation, "machine" | "id"> {
  readonly failureId: string;
}

/**
 * Lists the failures of the instances that the caller may read, grouped by instance and kind. This node need not run the
 * machine, so that the failures of a machine that was removed can still be discarded.
 */
export async function listFailures(
  node: MachineContext,
  query: FailureQuery,
  deadline: number,
): Promise<Page<ListedFailure>> {
  checkQuery(query);
  const { machine, after } = query;
  const { rights } = node.caller;
  if (rights === undefined) throw new ServiceError("UNAUTHENTICATED", "listing failures requires valid credentials");
  const page = await scanFailures(node, rights, query, deadline);
  // A misspelt name must not look like a machine without failures.
  if (page.entries.length === 0 && after === "" && machine !== "" && !node.code.reported.has(machine)) {
    await checkHasFailures(node, machine, deadline);
  }
  return page;
}

async function checkHasFailures(node: MachineContext, machine: string, deadline: number): Promise<void> {
  const query = { ...withPrefix(`${failurePrefix}${machine}/`), entriesMax: 1, bytesMax: pageBytesMax, keysOnly: true };
  const { entries, next } = await node.replica().list(query, deadline);
  if (entries.length > 0 || next !== undefined) return;
  const message = `state machine ${quoteForMessage(machine)} is not loaded on this node and has no failures`;
  throw new ServiceError("UNKNOWN_MACHINE", message, { known: [...node.machines.keys()].join(",") });
}

/**
 * Reads one page of failures. Only readable failures determine the content and the end of a page, so neither reveals
 * other instances.
 */
async function scanFailures(
  { clock, replica, machines }: MachineContext,
  rights: Rights,
  query: FailureQuery,
  deadline: number,
): Promise<Page<ListedFailure>> {
  const limit = query.limit || defaultEntries;
  const softDeadline = (clock.now() + deadline) / 2;
  const ranges = prefixesToScan(rights, query).map(withPrefix);
  const entries: ListedFailure[] = [];
  let position = query.after === "" ? failurePrefix : keyAfter(failurePrefix + query.after);
  let [bytes, next] = [0, undefined as string | undefined];
  for (;;) {
    const range = ranges.find(({ end }) => end === undefined || compareKeys(position, end) < 0);
    if (range === undefined) return { entries, next: undefined };
    const from = maxKey(position, range.from);
    const limits = { entriesMax: Math.max(readEntriesMin, limit + 1 - entries.length), bytesMax: pageBytesMax };
    const found = await replica().list({ from, end: ranges.at(-1)?.end, ...limits }, deadline);
    for (const { key, current } of found.entries) {
      const location = parseFailureRegister(key);
      if (location === undefined || !rights.allows("read", location.instance)) continue;
      if ((query.id === "" || location.id === query.id) && (query.kind === "" || location.kind === query.kind)) {
        bytes += 3 * key.length + current.payload.length;
        if (entries.length >= limit || (entries.length > 0 && bytes > pageBytesMax)) return { entries, next };
        const failure = redactFailure(machines, location.machine, decodeFailure(current.payload));
        const { machine, id } = location;
        entries.push({ ...failure, machine, id, failureId: failureIdOf(key, failure.nonce) });
      }
      next = key.slice(failurePrefix.length);
    }
    if (found.next === undefined) return { entries, next: undefined };
    if (next !== undefined && clock.now() > softDeadline) return { entries, next };
    position = keyAfter(found.next);
  }
}

/** Sorted, disjoint prefixes that cover the wanted failures. They may cover others too, because an id can contain "/". */
function prefixesToScan(rights: Rights, { machine, id, kind }: FailureQuery): readonly string[] {
  if (id !== "") return [`${failurePrefix}${machine}/${id}/${kind}`];
  const prefixes = rights
    .within("read", machine === "" ? machinePrefix : instancePrefix(machine))
    .map(({ on, isPrefix }) => `${failurePrefix}${on.slice(machinePrefix.length)}${isPrefix ? "" : "/"}`);
  return normalizeSpans(prefixes.map((on) => ({ on, isPrefix: true }))).map(({ on }) => on);
}

function checkQuery({ machine, id, kind, after, limit }: FailureQuery): void {
  if (id !== "" && machine === "") throw invalidArgument("id", "id requires machine");
  if (machine !== "") checkText("machine", machine, 512);
  if (machine.includes("/"))
    throw invalidArgument("machine", `machine must not contain "/", got ${quoteForMessage(machine)}`);
  if (id !== "") checkText("id", id, keyBytesMax);
  if (after !== "") checkText("after", after, failureIdBytesMax);
  if (kind !== "" && !workKinds.some((each) => each === kind)) {
    throw invalidArgument("kind", `kind must be alarm, message or effect, got ${quoteForMessage(kind)}`);
  }
  checkPageLimit(limit);
}

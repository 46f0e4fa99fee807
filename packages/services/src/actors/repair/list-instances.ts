import { mapConcurrently } from "@quorate/primitives";
import { invalidArgument } from "../../store/base/error.ts";
import { type InstanceName, instanceOf, instancePrefix, machinePrefix } from "../../store/base/instance-register.ts";
import { awaitLocalRead, localIndex } from "../../store/base/context.ts";
import { checkText, quoteForMessage } from "../../store/kv/kv.ts";
import { rootCauseOf } from "../effects/stacks.ts";
import { type Page, checkPageLimit } from "../../store/kv/list.ts";
import { failureIdBytesMax, failurePrefix, parseFailureRegister } from "../failures/content.ts";
import { type FailureQuery, listFailures } from "../failures/list.ts";
import { requireMachine } from "../instances/execute.ts";
import { listEffects } from "../instances/pending-work.ts";
import type { MachineContext } from "../transitions/context.ts";
import { type Tag, heldSince, parseTag } from "../transitions/tag.ts";
import {
  type IndexedCondition,
  findByCondition,
  hasCondition,
  indexedConditions,
  retryingEffectOf,
} from "./condition-index.ts";

/** An empty string, or a limit of 0, means that the field is not set. */
export interface InstanceQuery extends Omit<FailureQuery, "id" | "kind"> {
  readonly condition: string;
}

export interface ListedInstance extends InstanceName {
  readonly effect?: string | undefined;
  readonly error?: string | undefined;
  readonly cause?: string | undefined;
  readonly atMs?: number | undefined;
}

/** Each entry takes a quorum read, and a page must finish within the request timeout on a slow link too. */
const pageEntriesMax = 128;

/** Lists the instances with a condition that the caller may read. The cost does not depend on the other instances. */
export async function listInstances(
  node: MachineContext,
  query: InstanceQuery,
  deadline: number,
): Promise<Page<ListedInstance>> {
  if (query.condition === "failed") return await listFailed(node, query, deadline);
  const { machine, after, limit } = query;
  const condition = indexedConditions.find((each) => each === query.condition);
  if (condition === undefined) {
    const message = `condition must be retrying, failed, paused or finished, got ${quoteForMessage(query.condition)}`;
    throw invalidArgument("condition", message);
  }
  checkPageLimit(limit);
  if (after !== "") checkText("after", after, failureIdBytesMax);
  const prefix = machine === "" ? machinePrefix : instancePrefix(requireMachine(node, machine).name);
  // A node without a quorum must not answer from its store that nothing is wrong.
  await node.replica().read(machinePrefix, deadline);
  const count = Math.min(limit || pageEntriesMax, pageEntriesMax);
  const spans = node.caller.rights?.within("read", prefix) ?? [];
  const finding = findByCondition(localIndex(node), {
    condition,
    spans,
    after: machinePrefix + after,
    count: count + 1,
  });
  const candidates = await awaitLocalRead(node, finding, deadline);
  const confirmed = await mapConcurrently(
    candidates.slice(0, count),
    node.gate.sizes.readsPerPage,
    async (register) => {
      const tag = parseTag((await node.replica().read(register, deadline))?.tag);
      return hasCondition(tag, condition)
        ? [{ ...instanceOf(register), ...detailsOf(node, register, tag, condition) }]
        : [];
    },
  );
  const next = candidates.length > count ? candidates[count - 1]?.slice(machinePrefix.length) : undefined;
  return { entries: confirmed.flat(), next };
}

function detailsOf(
  node: MachineContext,
  register: string,
  tag: Tag,
  condition: IndexedCondition,
): Partial<ListedInstance> {
  const retrying = condition === "retrying" ? retryingEffectOf(tag) : undefined;
  const effect = retrying && listEffects(node, instanceOf(register).machine, tag).find(({ id }) => id === retrying.id);
  if (effect === undefined) return { atMs: heldSince(tag) };
  const { name, error, claim, at } = effect;
  return { effect: name, error, cause: rootCauseOf(effect.stack), atMs: claim === undefined ? at : undefined };
}

async function listFailed(node: MachineContext, query: InstanceQuery, deadline: number): Promise<Page<ListedInstance>> {
  const { entries, next } = await listFailures(node, { ...query, id: "", kind: "" }, deadline);
  const first = entries.filter(({ machine, id }, index) => {
    const previous = entries[index - 1] ?? parseFailureRegister(failurePrefix + query.after);
    return previous?.machine !== machine || previous.id !== id;
  });
  return {
    entries: first.map(({ machine, id, cause, at }) => ({
      machine,
      id,
      error: cause.message,
      cause: rootCauseOf(cause.stack),
      atMs: at,
    })),
    next,
  };
}

import { type Configuration, isAbort, supports } from "@quorate/membership";
import { firstProblem } from "../collections.ts";
import type { Invariant } from "./invariant.ts";

/**
 * R57: a joint configuration adds a record with an unused id, its successor marks it if it aborts, and no configuration
 * alters another record.
 */
export function changesAreRecorded(): Invariant {
  return {
    name: "each membership change is recorded once, with its outcome",
    rule: "R57",
    onDurable: ({ links }, observer) =>
      firstProblem(links, ({ configuration }) => {
        const parent = observer.links.get(configuration.epoch - 1)?.configuration;
        if (parent === undefined || !supports(configuration, "changeRecords")) return undefined;
        const problem = findRecordProblem(parent, configuration);
        return problem && `the configuration of epoch ${configuration.epoch} ${problem}`;
      }),
  };
}

function findRecordProblem(parent: Configuration, child: Configuration): string | undefined {
  const [before, after] = [parent.changes ?? [], child.changes ?? []];
  const last = after.at(-1);
  const areSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);
  if (child.kind === "joint") {
    if (last?.epoch !== child.epoch || last.abort !== undefined) return "does not record its change as running";
    if (before.some(({ id }) => id === last.id)) return `begins the change ${last.id} again`;
    return areSame(after.slice(0, -1), before.slice(-7)) ? undefined : "alters the earlier records";
  }
  if (!isAbort(parent, child)) return areSame(after, before) ? undefined : "alters the records";
  const unmarked = [...after.slice(0, -1), { ...last, abort: undefined }];
  return last?.abort !== undefined && areSame(unmarked, before) ? undefined : "does not record the abort";
}

/** R59: a change that keeps every store in its role reads and copies no keys. */
export function movesCopyNothing(): Invariant {
  const storesAndRoles = (members: readonly { store: string; role?: string }[]): string =>
    members
      .map(({ store, role }) => `${store} ${role}`)
      .toSorted()
      .join();
  return {
    name: "a change of addresses copies nothing",
    rule: "R59",
    onSent: ({ epoch, from, messages }, observer) => {
      const configuration = observer.links.get(epoch)?.configuration;
      if (configuration?.kind !== "joint") return undefined;
      const catchesUp = messages.some(
        ({ body }) => body.kind === "fill" || (body.kind === "scan" && body.isPassing === true),
      );
      if (!catchesUp || storesAndRoles(configuration.old) !== storesAndRoles(configuration.new)) return undefined;
      return `${from.node} runs a catch-up in epoch ${epoch}, which changes no store`;
    },
  };
}

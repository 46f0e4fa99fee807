import type { Configuration } from "@quorate/membership";
import type { Message } from "@quorate/replica";
import { isZeroBallot } from "@quorate/synod";
import type { Invariant } from "./invariant.ts";

/** The format level of transaction records and the ceiling. It is repeated here so that a wrong level is detected. */
const recordsLevel = 5;

const recordKinds: ReadonlySet<Message["body"]["kind"]> = new Set<Message["body"]["kind"]>([
  "prepareAll",
  "acceptAll",
  "acceptIf",
  "commit",
  "forget",
  "records",
  "promisedAll",
  "committed",
  "recordPage",
]);

/** Whether a configuration, or a store, has a format level that earlier releases refuse to run. */
export function hasRecordsLevel(leveled: Pick<Configuration, "level"> | undefined): boolean {
  return (leveled?.level ?? 1) >= recordsLevel;
}

/**
 * M13, M14, R26: transaction records, their messages and the ceiling are used only from their format level, and never
 * with a node of an earlier release, which would ignore them.
 */
export function recordsNeedTheirFormatLevel(): Invariant {
  return {
    name: "transaction records and the ceiling are used only from their format level",
    rule: "M13, M14, R26",
    onSent: ({ from, to, epoch, messages }, { links, stores, earlierNodes }) => {
      for (const { body } of messages) {
        if (!recordKinds.has(body.kind)) continue;
        if (!hasRecordsLevel(links.get(epoch)?.configuration))
          return `${from.node} sent ${body.kind} at epoch ${epoch}, below format level ${recordsLevel}`;
        const receiver = to === "" ? undefined : stores.get(to)?.node;
        if (receiver !== undefined && earlierNodes.has(receiver))
          return `${from.node} sent ${body.kind} to ${receiver}, which runs an earlier release`;
      }
      return undefined;
    },
    onDurable: ({ store: { node, configuration, records, ceiling } }) => {
      if (hasRecordsLevel(configuration) || (records.size === 0 && isZeroBallot(ceiling))) return undefined;
      return `${node} stores a ${records.size > 0 ? "transaction record" : "ceiling"} below format level ${recordsLevel}`;
    },
  };
}

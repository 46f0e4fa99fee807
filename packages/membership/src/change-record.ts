import type { AbortReason, ChangeRecord, Configuration, Joint, Member, NodeId } from "./configuration-types.ts";
import { featureLevels, supports } from "./level.ts";

// Each configuration carries the last membership changes. They are chosen with it, so they need no protocol of their
// own, and reach a member that skips epochs or joins later (R57).

/** The number of changes that a configuration records. */
const recordedChangesMax = 8;

/** Fewer changes are recorded if they exceed this length as JSON, because one message carries many configurations. */
const recordsLengthMax = 16 * 1024;
const detailLengthMax = 512;

const abortCauses: readonly unknown[] = ["REQUESTED", "UNREACHABLE", "COPY_FAILED", "UNSAFE"];

/** The reason for an abort that an operator requested. */
export const onRequest: AbortReason = { cause: "REQUESTED", detail: "on request" };

/** The identity of a change. */
export type ChangeIdentity = Pick<ChangeRecord, "id" | "digest">;

type Records = Pick<Configuration, "changes">;

/** Returns the record of the change with this id, if it is one of the last. */
export function findChange({ changes }: Records, id: string): ChangeRecord | undefined {
  return changes?.find((change) => change.id === id);
}

/** Returns the record of the change that a joint configuration belongs to. Undefined below format level 8. */
export function changeOf({ changes, epoch }: Joint): ChangeRecord | undefined {
  return changes?.find((change) => change.epoch === epoch);
}

/** Returns the records of a new joint configuration: those of its parent, and one for the change that it begins. */
export function recordStart(parent: Configuration, joint: Joint, { id, digest }: ChangeIdentity): Records {
  if (!supports(joint, "changeRecords")) return {};
  const before = ({ store }: Member): Member | undefined => joint.old.find((member) => member.store === store);
  const record: ChangeRecord = {
    id,
    epoch: joint.epoch,
    ...(digest !== undefined && { digest }),
    members: nodeNamesOf(joint.new),
    added: nodeNamesOf(
      joint.new.filter((member) => before(member) === undefined || before(member)?.role === "suspended"),
    ),
    removed: nodeNamesOf(joint.old.filter(({ store }) => !joint.new.some((member) => member.store === store))),
    moved: nodeNamesOf(joint.new.filter((member) => (before(member) ?? member).address !== member.address)),
  };
  const changes = [...(parent.changes ?? []), record].slice(-recordedChangesMax);
  while (changes.length > 1 && JSON.stringify(changes).length > recordsLengthMax) changes.shift();
  return { changes };
}

/** Returns the records of the configuration that aborts `joint`. */
export function recordAbort({ changes, epoch }: Configuration, { cause, detail }: AbortReason): Records {
  if (changes === undefined) return {};
  const abort = { cause, detail: detail.slice(0, detailLengthMax).toWellFormed() };
  return { changes: changes.map((change) => (change.epoch === epoch ? { ...change, abort } : change)) };
}

/** Validates the records of a configuration. Returns an error message, or undefined if they are valid. */
export function validateChanges(configuration: Configuration): string | undefined {
  const { changes, epoch: last } = configuration;
  if (changes === undefined) return undefined;
  if (!supports(configuration, "changeRecords"))
    return `the field changes requires format level ${featureLevels.changeRecords}`;
  const isValid = ({ id, epoch, abort }: ChangeRecord): boolean =>
    typeof id === "string" &&
    Number.isSafeInteger(epoch) &&
    epoch <= last &&
    (abort === undefined || abortCauses.includes(abort.cause));
  return changes.length > 0 && changes.every(isValid)
    ? undefined
    : `changes must be absent, or hold records with an id, an epoch of at most ${last} and a known cause`;
}

/** Returns the names of the members, in the same order. */
export function nodeNamesOf(members: readonly Member[]): readonly NodeId[] {
  return members.map(({ node }) => node);
}

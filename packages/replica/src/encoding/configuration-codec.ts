import {
  type ChangeRecord,
  type Configuration,
  type ConfigurationEntry,
  type Member,
  assertValidConfiguration,
} from "@quorate/membership";
import { type Lineage, levelFields } from "@quorate/membership/internal";
import { type Ballot, type StoreId, assert, isBallot } from "@quorate/synod";
import { decodeText, encodeText } from "./text.ts";

/**
 * Validates a configuration and encodes it as JSON. Equal configurations have equal bytes, which lets an acceptor
 * recognize a duplicate accept.
 */
export function encodeConfiguration(configuration: Configuration): Uint8Array {
  return encodeText(JSON.stringify(canonicalConfiguration(configuration)));
}

/** Decodes the output of {@link encodeConfiguration}. Throws if the configuration is invalid. */
export function decodeConfiguration(bytes: Uint8Array): Configuration {
  return canonicalConfiguration(JSON.parse(decodeText(bytes)));
}

export function encodeHistoryEntry({ configuration, ballot }: ConfigurationEntry): Uint8Array {
  return encodeText(JSON.stringify({ configuration: canonicalConfiguration(configuration), ballot }));
}

export function decodeHistoryEntry(bytes: Uint8Array): ConfigurationEntry {
  const { configuration, ballot } = JSON.parse(decodeText(bytes)) as Record<string, unknown>;
  assert(isBallot(ballot as Ballot), "a stored configuration must have a valid ballot");
  return { configuration: canonicalConfiguration(configuration), ballot: ballot as Ballot };
}

/** Returns a validated copy with its properties in canonical order. */
function canonicalConfiguration(value: unknown): Configuration {
  const fields = value as Record<string, unknown>;
  const { kind, epoch, id, parent, level, since, joined, trustedSince, changes } = fields;
  const common = {
    epoch,
    id,
    parent,
    ...levelFields(level as number | undefined),
    ...parseLineage(since, joined),
    ...(trustedSince === undefined ? {} : { trustedSince }),
    ...(changes === undefined ? {} : { changes: parseChanges(changes) }),
  } as Pick<Configuration, "epoch" | "id" | "parent" | "level" | "changes" | keyof Lineage>;
  assert(kind === "stable" || kind === "joint", `configuration kind must be stable or joint, got ${String(kind)}`);
  return assertValidConfiguration(
    kind === "stable"
      ? { ...common, kind, members: parseMembers(fields["members"]), ...parseSnapshotStores(fields["cut"]) }
      : { ...common, kind, old: parseMembers(fields["old"]), new: parseMembers(fields["new"]) },
  );
}

/** Copies the `since` and `joined` fields of a configuration. They are validated later, with its other fields. */
function parseLineage(since: unknown, joined: unknown): Lineage {
  if (since === undefined && joined === undefined) return {};
  assert(Array.isArray(joined), "joined must be a list of epochs");
  return { since: since as number, joined: [...(joined as number[])] };
}

function parseChanges(value: unknown): readonly ChangeRecord[] {
  assert(Array.isArray(value), "changes must be a list");
  return value.map(({ id, epoch, digest, members, added, removed, moved, abort }: ChangeRecord) => {
    const names = { members, added, removed, moved };
    assert(Object.values(names).every(Array.isArray), "a change must list its members");
    const end = abort && { abort: { cause: abort.cause, detail: abort.detail } };
    return { id, epoch, ...(digest !== undefined && { digest }), ...names, ...end };
  });
}

function parseSnapshotStores(value: unknown): { readonly cut?: readonly StoreId[] } {
  if (value === undefined) return {};
  assert(Array.isArray(value) && value.every((store) => typeof store === "string"), "cut must be a list of store ids");
  return { cut: [...value] as StoreId[] };
}

function parseMembers(value: unknown): readonly Member[] {
  assert(Array.isArray(value), "a configuration's members must be a list");
  return value.map(({ node, store, address, role }: Record<string, unknown>) => {
    for (const part of [node, store, address])
      assert(typeof part === "string", "a member's node, store and address must be strings");
    if (role === undefined) return { node, store, address } as Member;
    assert(role === "witness" || role === "suspended", "a member's role must be witness, suspended or absent");
    return { node, store, address, role } as Member;
  });
}

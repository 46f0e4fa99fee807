import { type MembershipChange, type ReceivedOptions, type RequestedMember, invalidArgument } from "./requests.ts";

/** A member in a request. It may repeat a zone from the member list. */
type ReceivedMember = RequestedMember & { readonly zone: string };

/** The requests of the RPCs that change the members. */
interface Requests {
  readonly MemberAdd: RequestedMember;
  readonly MemberRemove: { readonly name: string };
  readonly MemberReplace: { readonly oldName: string; readonly newName: string; readonly peerUrl: string };
  readonly MemberChange: {
    readonly add?: ReceivedMember | null;
    readonly replace?: { readonly oldName: string; readonly member: ReceivedMember | null } | null;
    readonly set?: { readonly members: readonly ReceivedMember[] } | null;
  };
  readonly Reconfigure: { readonly members: readonly ReceivedMember[]; readonly keepStores: boolean };
  readonly Upgrade: object;
}

/** An RPC that changes the members. */
export interface ChangeRpc<Request> {
  /** Must not throw: it also names the subject of a call that is not authorized. */
  readonly decode: (request: Request & { readonly options: ReceivedOptions | null }) => MembershipChange;
  /** Rejects what only this RPC cannot express. `hasZone` tells whether a node has declared that zone itself. */
  readonly validate?: (request: Request, hasZone: (name: string, zone: string) => boolean) => void;
}

/** The RPCs of `quorate.v1.Cluster` that change the members. */
export const changeRpcs: { readonly [Name in keyof Requests]: ChangeRpc<Requests[Name]> } = {
  MemberAdd: { decode: ({ name, peerUrl }) => ({ kind: "add", name, peerUrl }) },
  MemberRemove: { decode: ({ name }) => ({ kind: "remove", name }) },
  MemberReplace: { decode: ({ oldName, newName, peerUrl }) => ({ kind: "replace", oldName, newName, peerUrl }) },
  MemberChange: {
    decode({ add, replace, set }) {
      if (add) return { kind: "add", name: add.name, peerUrl: add.peerUrl, role: add.role };
      if (set) return { kind: "set", members: set.members };
      if (!replace) return { kind: "missing" };
      const { name = "", peerUrl = "", role } = replace.member ?? {};
      return { kind: "replace", oldName: replace.oldName, newName: name, peerUrl, role };
    },
    validate: ({ add, replace, set }, hasZone) => rejectNewZones(set?.members ?? [add ?? replace?.member], hasZone),
  },
  Reconfigure: {
    decode: ({ members, keepStores }) => ({ kind: "set", members, keepStores }),
    validate({ members }, hasZone) {
      rejectWitness(members);
      rejectNewZones(members, hasZone);
    },
  },
  Upgrade: { decode: () => ({ kind: "upgrade" }) },
};

/** Rejects the witness role in Reconfigure. Only MemberChange assigns roles. */
function rejectWitness(members: readonly ReceivedMember[]): void {
  const witness = members.find(({ role }) => role === "witness");
  if (witness === undefined) return;
  throw invalidArgument(
    "role",
    `Reconfigure does not accept the role "witness", got it for ${witness.name}; use MemberChange, or omit the role of an existing witness`,
  );
}

/** A request may repeat the zones that MemberList reported, but cannot set one. */
function rejectNewZones(
  members: readonly (ReceivedMember | null | undefined)[],
  hasZone: (name: string, zone: string) => boolean,
): void {
  for (const { name, zone } of members.flatMap((member) => member ?? [])) {
    if (zone === "" || hasZone(name, zone)) continue;
    throw invalidArgument(
      "zone",
      `a request cannot set the zone of ${name}, got ${JSON.stringify(zone)}; start the node with --zone`,
    );
  }
}

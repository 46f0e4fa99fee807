import type { ChangeOptions, Client } from "@quorate/client";
import type { Slot } from "../fleet/slot.ts";
import type { Random } from "../random.ts";

/** One membership change. The joining nodes must be ready before `request` is called. */
export interface ChangePlan {
  readonly kind: string;
  readonly newcomers: readonly Slot[];
  /** Members whose store is wiped first. */
  readonly wiped: readonly Slot[];
  readonly request: (client: Client, options: ChangeOptions) => Promise<unknown>;
}

/** The nodes that a change can use. */
export interface Candidates {
  readonly members: readonly Slot[];
  /** Undefined while the cluster has three voters. */
  readonly witness: Slot | undefined;
  /** A node that is not a member. */
  readonly fresh: Slot;
}

/** Picks a random change that keeps three members: two voters and a witness, or briefly three voters. */
export function randomWitnessPlan({ members, witness, fresh }: Candidates, random: Random): ChangePlan {
  const planReplacement = (kind: string, old: Slot, role?: "voter" | "witness"): ChangePlan => ({
    kind,
    newcomers: [fresh],
    wiped: [],
    request: (client, options) => client.replaceMember(old.name, fresh.name, fresh.url, { ...options, role }),
  });
  const member = random.pick(members);
  if (witness === undefined) return planReplacement("convert to a witness", member, "witness");
  const choice = random.nextFloat();
  if (choice < 0.2) return planReplacement("convert to three voters", witness, "voter");
  const role = member === witness ? "the witness" : "a voter";
  if (choice < 0.7) return planReplacement(`replace ${role}`, member);
  const request: ChangePlan["request"] = (client, options) =>
    client.replaceMember(member.name, member.name, member.url, options);
  return { kind: `replace ${role} after wipe`, newcomers: [], wiped: [member], request };
}

import type { StoreId } from "@quorate/synod";
import { type ConfigurationId, type Member, type NodeId, initialConfiguration } from "../configuration.ts";
import type { Role } from "../roles.ts";
import type { AutopilotView, Candidate } from "./types.ts";

export const replaceAfterMs = 60_000;

/** A node of a test cluster. Its store id and address equal its name. */
export interface TestNode {
  readonly name: string;
  readonly zone?: string | undefined;
  readonly role?: Exclude<Role, "voter">;
  /** How long the node has been unreachable from every live member. */
  readonly unreachableMs?: number | undefined;
  /** If set, the node is unreachable only from these members. */
  readonly unreachableFrom?: readonly string[] | undefined;
}

/** Parses `n1@a` as the node n1 in zone a. */
export function parseNode(text: string | TestNode): TestNode {
  if (typeof text !== "string") return text;
  const [name = "", zone] = text.split("@");
  return { name, zone };
}

function identityOf({ name }: TestNode): Member {
  return { node: name as NodeId, store: name as StoreId, address: name };
}

export function toCandidate(node: TestNode): Candidate {
  return { ...identityOf(node), zone: node.zone, machines: [] };
}

/**
 * Builds autopilot's view of a cluster whose members have not changed for a long time, with a target of three voters.
 */
export function createAutopilotView(
  memberList: readonly (string | TestNode)[],
  standbyList: readonly (string | TestNode)[],
  {
    settings,
    ...changes
  }: Partial<Omit<AutopilotView, "settings">> & { settings?: Partial<AutopilotView["settings"]> } = {},
): AutopilotView {
  const [members, standbys] = [memberList.map(parseNode), standbyList.map(parseNode)];
  const first = initialConfiguration(identityOf({ name: "first" }), "c" as ConfigurationId);
  const observers = members.filter(
    ({ unreachableMs, unreachableFrom }) => unreachableMs === undefined || unreachableFrom !== undefined,
  );
  const observations = observers.map(({ name: observer }) => {
    const contacts = [...members, ...standbys].map(({ name, unreachableMs, unreachableFrom }) => {
      const isReachable = unreachableMs === undefined || unreachableFrom?.includes(observer) === false;
      return [name as StoreId, { isReachable, forMs: isReachable ? replaceAfterMs : unreachableMs }] as const;
    });
    return { observer: observer as StoreId, process: observer, atMs: 0, contacts: new Map(contacts) };
  });
  return {
    settings: { voters: 3, replaceAfterMs, isPaused: false, mayShrink: false, ...settings },
    configuration: {
      ...first,
      members: members.map((each) => ({ ...identityOf(each), ...(each.role && { role: each.role }) })),
    },
    zones: new Map(members.flatMap(({ name, zone }) => (zone === undefined ? [] : [[name as NodeId, zone]]))),
    candidates: standbys.map(toCandidate),
    machines: [],
    leaving: [],
    observations,
    attempts: [],
    settledMs: replaceAfterMs,
    ...changes,
  };
}

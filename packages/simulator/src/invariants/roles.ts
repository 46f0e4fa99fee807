import type { Configuration, Member } from "@quorate/membership";
import type { RequestBody } from "@quorate/replica";
import type { StoreId } from "@quorate/synod";
import type { Invariant } from "./invariant.ts";
import { memberListsOf, survivorOf, voterStores } from "./layout.ts";
import { isRegisterResponse } from "./register-response.ts";
import { configurationKey } from "./cluster-observer.ts";
import { firstProblem } from "../collections.ts";

/** The requests without a key that carry user data or ask for it. */
const bulkKinds: ReadonlySet<RequestBody["kind"]> = new Set<RequestBody["kind"]>([
  "list",
  "scan",
  "fill",
  "compare",
  "fetch",
  "follow",
  "relay",
  "prepareAll",
  "acceptAll",
  "acceptIf",
  "commit",
  "forget",
]);

/**
 * W1, R21, R22, R29: a witness or suspended voter is never sent a request about user data, and never responds to one. A
 * read that began before a suspension may still be sent to the suspended voter, which rejects it.
 */
export function onlyVotersHandleData(): Invariant {
  return {
    name: "only voters handle user data",
    rule: "W1, R21, R22, R29",
    onSent: ({ from, to, epoch, messages }, observer) => {
      const configuration = observer.links.get(epoch)?.configuration;
      if (configuration === undefined) return undefined;
      const [sender, receiver] = [findNonVoter(configuration, from.store), findNonVoter(configuration, to)];
      if (sender === undefined && receiver === undefined) return undefined;
      for (const message of messages) {
        if (message.kind === "question" && receiver !== undefined && isMisdirected(message.body, receiver)) {
          return `${from.node} sent ${message.body.kind} to ${receiver.node}, which is ${receiver.role} at epoch ${epoch}`;
        }
        if (sender === undefined || !isRegisterResponse(message)) continue;
        const request = observer.questionOf(message.process, message.attempt);
        if (request !== undefined && isAboutData(request)) {
          return `${from.node} answered ${request.kind} although it is ${sender.role} at epoch ${epoch}`;
        }
      }
      return undefined;
    },
  };
}

/** W1: a witness's disk holds no register other than the configuration. */
export function witnessStoresNoData(): Invariant {
  return {
    name: "a witness stores no user data",
    rule: "W1",
    onDurable: ({ store: { id, node, image, configuration } }) => {
      if (configuration === undefined || findNonVoter(configuration, id)?.role !== "witness") return undefined;
      const key = [...image.registers.keys()].find((each) => each !== configurationKey);
      return key === undefined ? undefined : `the witness ${node} stores ${key}`;
    },
  };
}

/**
 * W3, R12: without a joint configuration, the only change of roles is a failover from exactly two voters. A membership
 * change restores or removes a suspended voter, and no store changes between witness and voter.
 */
export function rolesChangeLegally(): Invariant {
  return {
    name: "roles change only by a failover or a return",
    rule: "W3, R12",
    onDurable: ({ links }, observer) =>
      firstProblem(links, ({ configuration }) => {
        const parent = observer.links.get(configuration.epoch - 1)?.configuration;
        const problem = parent && findIllegalRoleChange(parent, configuration);
        return problem && `epoch ${configuration.epoch} ${problem}`;
      }),
  };
}

/** W8: a failover is first proposed by the voter that remains active after it. */
export function survivorProposesFailover(): Invariant {
  return {
    name: "a voter proposes only itself as the survivor",
    rule: "W8",
    onDurable: ({ links }, observer) => {
      for (const { configuration } of links) {
        const parent = observer.links.get(configuration.epoch - 1)?.configuration;
        const survivor = survivorOf(configuration);
        if (survivor === undefined || parent?.kind !== "stable" || survivorOf(parent) !== undefined) continue;
        const by = observer.proposals.get(configuration.id)?.by;
        if (by === undefined || by === survivor) continue;
        const [proposer, kept] = [observer.stores.get(by)?.node, observer.stores.get(survivor)?.node];
        return `${proposer} proposed the failover of epoch ${configuration.epoch}, which keeps ${kept}`;
      }
      return undefined;
    },
  };
}

function findIllegalRoleChange(parent: Configuration, child: Configuration): string | undefined {
  if (child.kind === "joint") {
    for (const { node, store, role } of child.new) {
      if (role === "suspended") return `neither restores nor removes the suspended voter ${node}`;
      const before = child.old.find((member) => member.store === store);
      if (before !== undefined && (before.role === "witness") !== (role === "witness")) {
        return `changes ${node} between witness and voter without a new store`;
      }
    }
  }
  const members = child.kind === "stable" ? child.members : child.old;
  if (memberListsOf(parent).some((before) => formatRoles(before) === formatRoles(members))) return undefined;
  const survivor = survivorOf(child);
  if (parent.kind === "stable" && survivor !== undefined) {
    const voters = voterStores(parent.members);
    const suspend = (member: Member): Member =>
      member.role === undefined && member.store !== survivor ? { ...member, role: "suspended" } : member;
    const isFailover = voters.length === 2 && formatRoles(parent.members.map(suspend)) === formatRoles(members);
    if (isFailover) return undefined;
  }
  return `has the members ${formatRoles(members)}, after ${memberListsOf(parent).map(formatRoles).join(" / ")}`;
}

function formatRoles(members: readonly Member[]): string {
  return members
    .map(({ node, store, role = "voter" }) => `${node} (${role}, ${store})`)
    .toSorted()
    .join(", ");
}

/** Returns the member with this store if it is a voter in none of the configuration's lists. */
function findNonVoter(configuration: Configuration, store: StoreId | ""): Member | undefined {
  const isStore = (member: Member): boolean => member.store === store;
  const member =
    configuration.kind === "stable"
      ? configuration.members.find(isStore)
      : (configuration.new.find(isStore) ?? configuration.old.find(isStore));
  return member?.role === undefined ? undefined : member;
}

function isMisdirected(body: RequestBody, { role }: Member): boolean {
  const isRead = body.kind === "read" || (body.kind === "forward" && body.operations.every(({ command }) => !command));
  return isAboutData(body) && !(isRead && role === "suspended");
}

function isAboutData(body: RequestBody): boolean {
  // Autopilot sends its status queries, whose payload starts with this byte, to all members.
  if (body.kind === "relay" && body.request[0] === 0x80) return false;
  return "key" in body ? body.key !== configurationKey : bulkKinds.has(body.kind);
}

import type { Command, NodeView, StageView } from "@quorate/simulator/stage";
import { stageLimits } from "@quorate/simulator/internal";

/** An available command, or the reason why it is unavailable. */
export type ProposedCommand =
  { readonly kind: "command"; readonly command: Command } | { readonly kind: "refused"; readonly why: string };

/** The members of the latest chosen configuration; of the new set while it is joint. */
export function membersOf({ chain }: StageView): readonly string[] {
  return chain.at(-1)?.members ?? [];
}

/**
 * The node that receives membership changes: the preferred one if it is able to, otherwise the first running member.
 */
export function selectCoordinator(view: StageView, preferred: string | undefined): string | undefined {
  const eligible = view.nodes.filter(({ stage, isPaused }) => stage === "member" && !isPaused).map(({ name }) => name);
  return eligible.find((name) => name === preferred) ?? eligible[0];
}

/**
 * The node that receives client requests: the preferred one unless it is down, otherwise the first running node, if
 * any.
 */
export function selectRequestNode({ nodes }: StageView, preferred: string): string {
  const up = nodes.filter(({ stage }) => stage !== "down").map(({ name }) => name);
  return up.includes(preferred) ? preferred : (up[0] ?? preferred);
}

/** The command that adds a member: a running non-member if there is one, otherwise a new node. */
export function proposeAdd(view: StageView, coordinator: string | undefined): ProposedCommand {
  const free = selectNewMember(view);
  if (free === undefined) return unavailableCommand(`The simulation supports at most ${stageLimits.nodes} nodes.`);
  return proposeChange(view, coordinator, [...membersOf(view), free]);
}

/** The command that removes a member. */
export function proposeRemove(view: StageView, coordinator: string | undefined, name: string): ProposedCommand {
  const members = membersOf(view);
  if (!members.includes(name)) return unavailableCommand(`${name} is not a member.`);
  const others = members.filter((member) => member !== name);
  if (others.length === 0) return unavailableCommand(`${name} is the last member.`);
  return proposeChange(view, coordinator, others);
}

/** The command that replaces a member with another node or, if the member lost its disk, with its new store. */
export function proposeReplace(view: StageView, coordinator: string | undefined, name: string): ProposedCommand {
  const members = membersOf(view);
  if (!members.includes(name)) return unavailableCommand(`${name} is not a member.`);
  const node = view.nodes.find((each) => each.name === name);
  if (node?.isStranger === true && node.stage === "blank") return proposeChange(view, coordinator, members, [name]);
  const other = selectNewMember(view);
  if (other === undefined) return unavailableCommand(`The simulation supports at most ${stageLimits.nodes} nodes.`);
  return proposeChange(view, coordinator, members.with(members.indexOf(name), other));
}

/** The command that aborts the change in progress. */
export function proposeAbort(view: StageView, coordinator: string | undefined): ProposedCommand {
  if (coordinator === undefined) return unavailableCommand("No member is up.");
  if (!isChanging(view)) return unavailableCommand("No membership change is in progress.");
  return { kind: "command", command: { kind: "abort", node: coordinator } };
}

/** Whether the view shows any sign of a membership change in progress. */
export function isChanging({ chain, progress, changes }: StageView): boolean {
  return chain.at(-1)?.kind === "joint" || progress !== undefined || changes.some(({ state }) => state === "waiting");
}

function proposeChange(
  view: StageView,
  coordinator: string | undefined,
  target: readonly string[],
  replace: readonly string[] = [],
): ProposedCommand {
  if (coordinator === undefined) return unavailableCommand("No member is up.");
  if (isChanging(view)) return unavailableCommand("A membership change is already in progress.");
  if (target.length > stageLimits.members)
    return unavailableCommand(`The simulation supports at most ${stageLimits.members} members.`);
  return { kind: "command", command: { kind: "change", node: coordinator, target, replace } };
}

function unavailableCommand(why: string): ProposedCommand {
  return { kind: "refused", why };
}

function canJoin({ stage, isPaused }: NodeView): boolean {
  return (stage === "blank" || stage === "retired") && !isPaused;
}

/** A running non-member if there is one, otherwise the name of a new node; undefined at the node limit. */
function selectNewMember(view: StageView): string | undefined {
  const { nodes } = view;
  const free = nodes.find((node) => canJoin(node) && !membersOf(view).includes(node.name));
  return free?.name ?? (nodes.length < stageLimits.nodes ? `n${nodes.length + 1}` : undefined);
}

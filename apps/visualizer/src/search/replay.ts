import { valueKey } from "../language/index.ts";
import type { Action, WorldEvent, Message, CompiledScenario, World } from "../world/index.ts";
import { apply, initialWorld } from "../world/index.ts";
import type { Choice } from "./system/choice.ts";
import { statementsMax } from "./system/generals.ts";
import { checkLinearizability } from "./verdict.ts";
import { labels } from "./labels.ts";

/** Expands choices into the individual actions that a user would take. Throws an Error if one is not possible. */
export function expandChoices(compiled: CompiledScenario, choices: readonly Choice[]): readonly Action[] {
  const actions = tryExpandChoices(compiled, choices);
  if (actions === undefined) throw new Error(labels.search.notReplayed);
  return actions;
}

/** Removes the choices that the final violation does not depend on. Keeps all if there is no violation. */
export function shrinkChoices(compiled: CompiledScenario, choices: readonly Choice[]): readonly Choice[] {
  let kept = choices;
  for (let isShorter = true; isShorter;) {
    isShorter = false;
    for (let index = kept.length - 1; index >= 0; index--) {
      const shorter = kept.toSpliced(index, 1);
      const actions = tryExpandChoices(compiled, shorter);
      if (actions === undefined || findViolationAfter(compiled, actions) === undefined) continue;
      kept = shorter;
      isShorter = true;
    }
  }
  return kept;
}

/**
 * Removes the steps that the final violation does not depend on, and describes the violation. Throws an Error if there
 * is none, which means that the search and the world disagree.
 */
export function shrinkSteps(
  compiled: CompiledScenario,
  actions: readonly Action[],
): { readonly kept: readonly Action[]; readonly verdict: string } {
  let verdict = findViolationAfter(compiled, actions);
  if (verdict === undefined) throw new Error(labels.search.notReplayed);
  let kept = actions;
  for (let index = actions.length - 1; index >= 0; index--) {
    if (actions[index]?.kind !== "step") continue;
    const shorter = kept.toSpliced(index, 1);
    const found = findViolationAfter(compiled, shorter);
    if (found === undefined) continue;
    [kept, verdict] = [shorter, found];
  }
  return { kept, verdict };
}

function tryExpandChoices(compiled: CompiledScenario, choices: readonly Choice[]): readonly Action[] | undefined {
  const script = new Script(compiled);
  return choices.every((choice) => script.applyChoice(choice)) ? script.actions : undefined;
}

/** Describes the violation after these actions; undefined if there is none or an action is not possible. */
function findViolationAfter(compiled: CompiledScenario, actions: readonly Action[]): string | undefined {
  let world = initialWorld(compiled);
  for (const action of actions) {
    const applied = apply(compiled, world, action);
    if (applied.kind === "impossible") return undefined;
    world = applied.world;
  }
  const verdict = checkLinearizability(compiled, world);
  return verdict.kind === "violation" ? verdict.words : undefined;
}

class Script {
  readonly actions: Action[] = [];
  readonly #compiled: CompiledScenario;
  #world: World;

  constructor(compiled: CompiledScenario) {
    this.#compiled = compiled;
    this.#world = initialWorld(compiled);
  }

  /** Applies a choice. Returns false if it is not possible in the current state. */
  applyChoice(choice: Choice): boolean {
    switch (choice.kind) {
      case "start":
      case "give-up":
        if (this.#apply({ kind: choice.kind, general: choice.general }) === undefined) return false;
        return this.#runUntilBlocked(choice.general, choice.kind === "start");
      case "call":
        return this.#runUntilBlocked(choice.general, true);
      case "restart": {
        const { general } = choice;
        const isDown = this.#apply({ kind: "crash-general", general }) !== undefined;
        return isDown && this.#apply({ kind: "restart-general", general }) !== undefined;
      }
      case "wipe": {
        const { acceptor } = choice;
        const isDown = this.#apply({ kind: "crash-acceptor", acceptor }) !== undefined;
        return isDown && this.#apply({ kind: "restart-acceptor", acceptor, disk: "wiped" }) !== undefined;
      }
      case "deliver":
        return this.#deliver(choice);
    }
  }

  #deliver(choice: Choice & { readonly kind: "deliver" }): boolean {
    const message = this.#findRequest(choice)?.id;
    if (message === undefined) return false;
    if (choice.isCopied) this.#apply({ kind: "duplicate", message });
    const response = this.#apply({ kind: "deliver", message })?.find(({ kind }) => kind === "sent");
    if (!choice.isAnswered || response?.kind !== "sent") return true;
    this.#apply({ kind: "deliver", message: response.message.id });
    return this.#runUntilBlocked(choice.general, false);
  }

  #findRequest({
    acceptor,
    message: { handler, body },
    general,
  }: Choice & { readonly kind: "deliver" }): Message | undefined {
    const { generals, network, acceptors } = this.#world;
    const wanted = valueKey(body);
    return network.find((message) => {
      const isSame =
        message.kind === "request" && message.to === acceptors[acceptor]?.name && message.handler === handler;
      if (!isSame || valueKey(message.body) !== wanted) return false;
      const sender = generals.findIndex(({ name }) => name === message.from);
      const isCounted = generals[sender]?.pendingRequest?.attempt === message.attempt;
      return (isCounted ? sender : -1) === general;
    });
  }

  /** Steps a client until it waits, ends or is about to call an operation. `mayCall` allows one call first. */
  #runUntilBlocked(index: number, mayCall: boolean): true {
    let isCallLeft = mayCall;
    for (let count = 0; this.#world.generals[index]?.phase === "ready" && count < statementsMax; count++) {
      const applied = apply(this.#compiled, this.#world, { kind: "step", general: index });
      if (applied.kind === "impossible") break;
      if (applied.events.some(({ kind }) => kind === "called")) {
        if (!isCallLeft) break;
        isCallLeft = false;
      }
      this.#world = applied.world;
      this.actions.push({ kind: "step", general: index });
    }
    return true;
  }

  #apply(action: Action): readonly WorldEvent[] | undefined {
    const applied = apply(this.#compiled, this.#world, action);
    if (applied.kind === "impossible") return undefined;
    this.#world = applied.world;
    this.actions.push(action);
    return applied.events;
  }
}

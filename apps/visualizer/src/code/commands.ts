import type { Instruction } from "../lessons/index.ts";
import { type Action, messageTitle } from "../world/index.ts";
import { actionsForStepOver, actionsUntilOperationReturns, actionsUntilNextMessage } from "./next-actions.ts";
import type { Player } from "./player.ts";
import type { Session } from "./session.ts";
import { labels } from "./labels.ts";

/** Translates button and key commands into actions of a run. */
export class Commands {
  readonly #session: Session;
  readonly #player: Player;
  /** Reports each command as a lesson instruction. */
  readonly #onPress: (pressed: Instruction) => void;

  constructor(session: Session, player: Player, onPress: (pressed: Instruction) => void) {
    this.#session = session;
    this.#player = player;
    this.#onPress = onPress;
  }

  start(general: number): void {
    this.#recordGeneralPress(general, labels.start);
    this.#perform({ kind: "start", general });
  }

  step(general: number): void {
    this.#recordGeneralPress(general, labels.step);
    this.#perform({ kind: "step", general });
  }

  stepOver(general: number): void {
    this.#recordGeneralPress(general, labels.stepOver);
    this.#performSteps(general, actionsForStepOver);
  }

  toNextMessage(general: number): void {
    this.#recordGeneralPress(general, labels.toNextMessage);
    this.#performSteps(general, actionsUntilNextMessage);
  }

  /**
   * Runs the next operation of a general (a client with its own proposer) to completion, including all of its messages.
   */
  finishCall(general: number): void {
    this.#recordGeneralPress(general, labels.finishCall);
    this.#player.stop();
    const { compiled, world } = this.#session;
    this.#session.performAll(actionsUntilOperationReturns(compiled.peek(), world.peek(), general));
  }

  /** Starts or stops running one client process (general) while the others are paused. */
  run(general: number): void {
    this.#recordGeneralPress(general, labels.run);
    this.#player.toggle({ kind: "general", general });
  }

  giveUp(general: number): void {
    this.#recordGeneralPress(general, labels.giveUp);
    this.#perform({ kind: "give-up", general });
  }

  crash(general: number): void {
    this.#recordGeneralPress(general, labels.crash);
    this.#perform({ kind: "crash-general", general });
  }

  restart(general: number): void {
    this.#recordGeneralPress(general, labels.restart);
    this.#perform({ kind: "restart-general", general });
  }

  crashAcceptor(acceptor: number): void {
    this.#recordAcceptorButton(acceptor, labels.crash);
    this.#perform({ kind: "crash-acceptor", acceptor });
  }

  restartAcceptor(acceptor: number, disk: "kept" | "wiped"): void {
    this.#recordAcceptorButton(acceptor, disk === "kept" ? labels.restartKept : labels.restartWiped);
    this.#perform({ kind: "restart-acceptor", acceptor, disk });
  }

  /** Delivers, drops or duplicates a message. The selection keeps its list position. */
  applyToMessage(kind: "deliver" | "lose" | "duplicate", message: number): void {
    const { world, messageId } = this.#session;
    const position = world.peek().network.findIndex(({ id }) => id === message);
    const chosen = world.peek().network[position];
    if (chosen !== undefined) this.#onPress({ kind: "message", title: messageTitle(chosen), press: labels[kind] });
    this.#perform({ kind, message });
    const { network } = world.peek();
    if (kind !== "duplicate") messageId.value = (network[position] ?? network.at(-1))?.id;
  }

  /** Delivers or drops every message that is currently in flight, in list order. */
  applyToAllMessages(kind: "deliver" | "lose"): void {
    const { network } = this.#session.world.peek();
    this.#player.stop();
    this.#session.performAll(network.map(({ id }): Action => ({ kind, message: id })));
  }

  /** Moves a message to a zero-based list position. */
  moveMessageTo(message: number, position: number): void {
    const { network } = this.#session.world.peek();
    const from = network.findIndex(({ id }) => id === message);
    if (from < 0 || from === position || position < 0 || position >= network.length) return;
    const rest = network.filter(({ id }) => id !== message);
    this.#session.messageId.value = message;
    this.#perform({ kind: "move", message, before: rest[position]?.id });
  }

  /** Moves a message by `offset` positions in the list. */
  moveMessageBy(message: number, offset: number): void {
    const { network } = this.#session.world.peek();
    this.moveMessageTo(message, network.findIndex(({ id }) => id === message) + offset);
  }

  /** Moves the selection by `offset` positions in the list. */
  selectMessage(offset: number): void {
    const { world, message, messageId } = this.#session;
    const { network } = world.peek();
    const position = network.findIndex(({ id }) => id === message.peek()?.id);
    messageId.value = network[Math.min(network.length - 1, Math.max(0, position + offset))]?.id;
  }

  /** Moves the cursor by `offset` steps along the current branch of the run. */
  moveCursor(offset: number): void {
    this.#player.stop();
    this.#session.moveCursor(offset);
  }

  jumpToStep(id: number): void {
    this.#player.stop();
    this.#session.jumpToStep(id);
  }

  /** Moves the cursor to the given index of the current branch. */
  jumpToBranchIndex(index: number): void {
    this.jumpToStep(this.#session.branch.peek()[index] ?? 0);
  }

  #recordGeneralPress(index: number, press: string): void {
    const general = this.#session.world.peek().generals[index]?.name ?? "";
    this.#onPress({ kind: "general", general, press });
  }

  #recordAcceptorButton(index: number, press: string): void {
    const acceptor = this.#session.world.peek().acceptors[index]?.name ?? "";
    this.#onPress({ kind: "acceptor", acceptor, press });
  }

  /** Performs the planned steps. If there are none, it attempts one, so that the session reports why it cannot. */
  #performSteps(general: number, plan: typeof actionsForStepOver): void {
    this.#player.stop();
    const actions = plan(this.#session.compiled.peek(), this.#session.world.peek(), general);
    this.#session.performAll(actions.length === 0 ? [{ kind: "step", general }] : actions);
  }

  #perform(action: Action): void {
    this.#player.stop();
    this.#session.perform(action);
  }
}

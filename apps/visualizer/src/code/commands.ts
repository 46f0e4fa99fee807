import type { Instruction } from "../lessons/index.ts";
import { type Action, titleOf } from "../world/index.ts";
import { stepOver, toAnswer, toNextMessage } from "./drive.ts";
import type { Player } from "./player.ts";
import type { Session } from "./session.ts";
import { words } from "./words.ts";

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
    this.#pressed(general, words.start);
    this.#do({ kind: "start", general });
  }

  step(general: number): void {
    this.#pressed(general, words.step);
    this.#do({ kind: "step", general });
  }

  stepOver(general: number): void {
    this.#pressed(general, words.stepOver);
    this.#player.stop();
    const { stage, world } = this.#session;
    const actions = stepOver(stage.peek(), world.peek(), general);
    if (actions.length === 0) this.#session.act({ kind: "step", general });
    else this.#session.actAll(actions);
  }

  toNextMessage(general: number): void {
    this.#pressed(general, words.toNextMessage);
    this.#player.stop();
    const { stage, world } = this.#session;
    const actions = toNextMessage(stage.peek(), world.peek(), general);
    if (actions.length === 0) this.#session.act({ kind: "step", general });
    else this.#session.actAll(actions);
  }

  /**
   * Runs the next operation of a general (a client with its own proposer) to completion, including all of its messages.
   */
  finishCall(general: number): void {
    this.#pressed(general, words.finishCall);
    this.#player.stop();
    const { stage, world } = this.#session;
    this.#session.actAll(toAnswer(stage.peek(), world.peek(), general));
  }

  /** Starts or stops running one general while the others are paused. */
  run(general: number): void {
    this.#pressed(general, words.run);
    this.#player.toggle({ kind: "general", general });
  }

  giveUp(general: number): void {
    this.#pressed(general, words.giveUp);
    this.#do({ kind: "give-up", general });
  }

  crash(general: number): void {
    this.#pressed(general, words.crash);
    this.#do({ kind: "crash-general", general });
  }

  restart(general: number): void {
    this.#pressed(general, words.restart);
    this.#do({ kind: "restart-general", general });
  }

  crashAcceptor(acceptor: number): void {
    this.#pressedAcceptor(acceptor, words.crash);
    this.#do({ kind: "crash-acceptor", acceptor });
  }

  restartAcceptor(acceptor: number, disk: "kept" | "wiped"): void {
    this.#pressedAcceptor(acceptor, disk === "kept" ? words.restartKept : words.restartWiped);
    this.#do({ kind: "restart-acceptor", acceptor, disk });
  }

  /** Delivers, drops or duplicates a message. The selection keeps its list position. */
  message(kind: "deliver" | "lose" | "duplicate", message: number): void {
    const { world, messageId } = this.#session;
    const place = world.peek().network.findIndex(({ id }) => id === message);
    const chosen = world.peek().network[place];
    if (chosen !== undefined) this.#onPress({ kind: "message", title: titleOf(chosen), press: words[kind] });
    this.#do({ kind, message });
    const { network } = world.peek();
    if (kind !== "duplicate") messageId.value = (network[place] ?? network.at(-1))?.id;
  }

  /** Delivers or drops every message that is currently in flight, in list order. */
  all(kind: "deliver" | "lose"): void {
    const { network } = this.#session.world.peek();
    this.#player.stop();
    this.#session.actAll(network.map(({ id }): Action => ({ kind, message: id })));
  }

  /** Moves a message to a zero-based list position. */
  moveTo(message: number, place: number): void {
    const { network } = this.#session.world.peek();
    const from = network.findIndex(({ id }) => id === message);
    if (from < 0 || from === place || place < 0 || place >= network.length) return;
    const rest = network.filter(({ id }) => id !== message);
    this.#session.messageId.value = message;
    this.#do({ kind: "move", message, before: rest[place]?.id });
  }

  /** Moves a message by `offset` positions in the list. */
  moveBy(message: number, by: number): void {
    const { network } = this.#session.world.peek();
    this.moveTo(message, network.findIndex(({ id }) => id === message) + by);
  }

  /** Moves the selection by `offset` positions in the list. */
  selectMessage(by: number): void {
    const { world, message, messageId } = this.#session;
    const { network } = world.peek();
    const place = network.findIndex(({ id }) => id === message.peek()?.id);
    messageId.value = network[Math.min(network.length - 1, Math.max(0, place + by))]?.id;
  }

  /** Moves the cursor by `offset` steps along the current branch of the run. */
  go(by: number): void {
    this.#player.stop();
    this.#session.move(by);
  }

  jump(id: number): void {
    this.#player.stop();
    this.#session.jump(id);
  }

  /** Moves the cursor to the given index of the current branch. */
  showMoment(place: number): void {
    this.jump(this.#session.branch.peek()[place] ?? 0);
  }

  #pressed(index: number, press: string): void {
    const general = this.#session.world.peek().generals[index]?.name ?? "";
    this.#onPress({ kind: "general", general, press });
  }

  #pressedAcceptor(index: number, press: string): void {
    const acceptor = this.#session.world.peek().acceptors[index]?.name ?? "";
    this.#onPress({ kind: "acceptor", acceptor, press });
  }

  #do(action: Action): void {
    this.#player.stop();
    this.#session.act(action);
  }
}

import type { StoreId } from "@quorate/synod";
import type { Acceptor } from "./acceptor.ts";

/** A network that delivers each message at once, or loses it. */
export class Network {
  readonly #acceptors = new Map<StoreId, Acceptor>();
  readonly #everConnected = new Map<StoreId, Acceptor>();
  readonly #isLost: () => boolean;

  /** `isLost` decides the fate of each request and of each reply. */
  constructor(isLost: () => boolean) {
    this.#isLost = isLost;
  }

  /** A new store must not take the id of an earlier one, whose votes it does not have (R12). */
  connect(acceptor: Acceptor): void {
    const { store } = acceptor.member;
    if ((this.#everConnected.get(store) ?? acceptor) !== acceptor)
      throw new Error(`a new store needs an unused id, got "${store}"`);
    this.#everConnected.set(store, acceptor);
    this.#acceptors.set(store, acceptor);
  }

  /** Makes an acceptor unreachable, as if its host had failed. */
  disconnect(store: StoreId): void {
    this.#acceptors.delete(store);
  }

  /** Runs `handle` at another acceptor. If it returns undefined, the sender cannot tell whether the request was handled. */
  request<Reply>(from: StoreId, to: StoreId, handle: (acceptor: Acceptor) => Reply): Reply | undefined {
    const acceptor = this.#acceptors.get(to);
    if (acceptor === undefined) return undefined;
    if (from === to) return handle(acceptor);
    if (this.#isLost()) return undefined;
    const reply = handle(acceptor);
    return this.#isLost() ? undefined : reply;
  }
}

import type { StoreId } from "@quorate/synod";
import type { Acceptor } from "./acceptor.ts";

/** A network that delivers each message at once, or loses it. */
export class Network {
  readonly #acceptors = new Map<StoreId, Acceptor>();
  readonly #isLost: () => boolean;

  /** `isLost` decides the fate of each request and of each reply. */
  constructor(isLost: () => boolean) {
    this.#isLost = isLost;
  }

  connect(acceptor: Acceptor): void {
    this.#acceptors.set(acceptor.member.store, acceptor);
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

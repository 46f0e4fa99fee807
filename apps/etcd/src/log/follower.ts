import { withTimeout } from "@quorate/primitives";
import type { Peer, PeerResponse } from "./format.ts";
import type { AnyState } from "./local-state.ts";
import type { Forwarding, PeerClient } from "./peer-client.ts";
import type { Reader } from "./reader.ts";
import type { Storage } from "./storage.ts";
import { timers } from "./timing.ts";
import { largeBytesOf } from "./transfers.ts";

/** An entry that the writer can return at this rate within one read of the registers is not worth that read. */
const returnedBytesPerMs = 2_048;
/** A read of omitted entries may have to wait until they have reached the node. A second copy would only delay that. */
const readTimeoutMs = 2_000;

interface FollowerParts {
  readonly state: AnyState;
  readonly storage: Storage;
  readonly reader: Reader;
  readonly peers: PeerClient;
  readonly hasVoter: (() => boolean) | undefined;
}

/**
 * Applies the entries in the writer's responses. A voter has already received each entry, so its gateway asks the
 * writer to omit large ones, and reads them from the registers. That read sends only ballots between the nodes.
 */
export class Follower {
  readonly #parts: FollowerParts;
  /** From a failed read until the next one succeeds, the writer returns all entries. */
  #canRead = true;
  #isChecking = false;

  constructor(parts: FollowerParts) {
    this.#parts = parts;
  }

  /** Resolves with undefined if the request fails. */
  async forward(writer: Peer, batch: Omit<Forwarding, "after" | "entryBytesMax">): Promise<PeerResponse | undefined> {
    const request = { ...batch, after: this.#parts.state.position, entryBytesMax: this.#entryBytesMax };
    const response = await this.#parts.peers.forward(writer, request);
    if (response !== undefined) await this.#apply(writer, request.after, response.entries);
    return response;
  }

  /** Resolves with undefined if the request fails. */
  async poll(writer: Peer, waits: boolean): Promise<PeerResponse | undefined> {
    const [after, entryBytesMax] = [this.#parts.state.position, this.#entryBytesMax];
    const response = await this.#parts.peers.poll(writer, { after, waits, entryBytesMax });
    if (response !== undefined) await this.#apply(writer, after, response.entries);
    return response;
  }

  get #entryBytesMax(): number {
    const { storage, hasVoter } = this.#parts;
    if (hasVoter?.() !== true || !this.#canRead) return 0;
    return Math.max(largeBytesOf(storage.sizes), returnedBytesPerMs * storage.distance.ms);
  }

  async #apply(writer: Peer, after: number, entries: readonly Uint8Array[]): Promise<void> {
    const { state } = this.#parts;
    if (!this.#canRead) this.#checkNode();
    const lastOmitted = after + 1 + entries.findLastIndex(({ length }) => length === 0);
    for (const [index, entry] of entries.entries()) {
      const position = after + 1 + index;
      if (entry.length > 0) state.apply(position, entry);
      else if (state.position < position && !(await this.#read(lastOmitted))) {
        // The node may be cut off or lagging, while the writer is within reach.
        this.#canRead = false;
        return void (await this.poll(writer, false));
      }
    }
  }

  #checkNode(): void {
    if (this.#isChecking) return;
    this.#isChecking = true;
    void this.#parts.storage
      .readTurn()
      .then(
        () => (this.#canRead = true),
        () => undefined,
      )
      .finally(() => (this.#isChecking = false));
  }

  /** Resolves with whether the state has reached the position in time. Other reads report the failures. */
  async #read(position: number): Promise<boolean> {
    const { state, reader } = this.#parts;
    await withTimeout(timers, readTimeoutMs, reader.readThrough(position)).catch(() => undefined);
    return state.position >= position;
  }
}

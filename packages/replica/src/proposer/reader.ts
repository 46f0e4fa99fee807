import { type ReadVerdict, type StoreId, isQuorum } from "@quorate/synod";
import type { AcceptorHost } from "../acceptor/acceptor-host.ts";
import type { Current } from "../api/change.ts";
import { type Delays, tellOperation } from "../api/delays.ts";
import { type Content, currentOf, decodeContent } from "../content/envelope.ts";
import { OperationError } from "../api/error.ts";
import type { ConfigurationInForce } from "../membership/configuration-in-force.ts";
import type { Clock, Observer } from "../api/ports.ts";
import type { Proposer } from "./proposer.ts";
import type { InTime } from "../rounds/phase.ts";
import type { ReadOptions, Rounds } from "../rounds/rounds.ts";
import { copyFor } from "../content/slab.ts";
import type { Hold } from "../content/marks.ts";
import { HeldBy } from "../operations/operation.ts";

export interface ReaderOptions {
  readonly host: Pick<AcceptorHost, "heldOf">;
  readonly inForce: Pick<ConfigurationInForce, "dataElectorate">;
  readonly rounds: Pick<Rounds, "read">;
  readonly proposer: Pick<Proposer, "read">;
  readonly clock: Clock;
  readonly observe: Observer;
  /** The maximum number of pending reads. Further reads are rejected with OVERLOADED. */
  readonly pendingMax: number;
  /** Whether any member is low on disk space. */
  readonly isRoomShort: () => boolean;
  /** Resolves when the transaction that has locked a key has finished or been aborted (R23). */
  readonly released: (key: string, hold: Hold, deadline: number) => Promise<void>;
}

/** How many times a timed-out quorum read is repeated before falling back to an identity round. */
const askingsMax = 8;

/** Serves linearizable reads, in one round trip if a quorum agrees and with an identity round otherwise (R8). */
export class Reader {
  readonly #options: ReaderOptions;
  #pending = 0;

  constructor(options: ReaderOptions) {
    this.#options = options;
  }

  /** The number of reads in progress. */
  get pending(): number {
    return this.#pending;
  }

  /**
   * See `Replica.read`. Pass `delays` only for a client's read, not for one that is part of another operation.
   * `readBehindLock` may supply the content of a locked key, so that the read need not wait for the lock.
   */
  async read(
    key: string,
    deadline: number,
    delays?: Delays,
    behind?: (hold: Hold) => Promise<{ readonly current: Current | undefined } | undefined>,
  ): Promise<Current | undefined> {
    const { pendingMax, clock } = this.#options;
    if (this.#pending >= pendingMax) {
      const detail = `too many pending reads (${this.#pending}, limit ${pendingMax}); try again`;
      throw new OperationError("OVERLOADED", "not-applied", detail);
    }
    const startedAt = clock.now();
    this.#pending++;
    try {
      for (;;) {
        const found = await this.#read(key, deadline, startedAt);
        if (!(found instanceof HeldBy)) return found;
        const known = behind && (await behind(found.hold));
        if (known !== undefined) return copied(known.current);
        await this.#options.released(key, found.hold, deadline);
      }
    } finally {
      this.#pending--;
      if (delays !== undefined) tellOperation({ clock, delays }, "read", key, startedAt);
    }
  }

  async #read(key: string, deadline: number, startedAt: number): Promise<Current | HeldBy | undefined> {
    const { proposer, clock, observe } = this.#options;
    const verdict = await (this.#options.isRoomShort() ? this.#askAll(key, deadline) : this.#ask(key, deadline));
    if (verdict.kind === "value" || verdict.kind === "absent") {
      const current = verdict.kind === "value" ? shown(decoded(verdict.value)) : undefined;
      // The read is repeated after the transaction ends, and is counted only then.
      if (current instanceof HeldBy) return current;
      const durationMs = clock.now() - startedAt;
      observe({ kind: "operation", operation: "read", outcome: "applied", rounds: 1, durationMs });
      return current;
    }
    // The stores differ, or the value is from an older epoch, so only a round can determine what is chosen (R8).
    const { output } = await proposer.read(key, deadline);
    return output instanceof HeldBy ? output : copied(output);
  }

  #ask(key: string, deadline: number, heard?: ReadOptions["heard"]): Promise<InTime<ReadVerdict>> {
    const { host, rounds, inForce } = this.#options;
    const held = host.heldOf(key);
    const asked = heard === undefined ? { deadline, held } : { deadline, held, isThorough: true, heard };
    return rounds.read(inForce.dataElectorate(), key, asked);
  }

  /**
   * The quorum read used while disk space is low. An identity round would rewrite the value on every store and use up
   * the space reserved for deletes. So this waits for all members and retries on timeouts, and falls back only if the
   * members really disagree.
   */
  async #askAll(key: string, deadline: number): Promise<InTime<ReadVerdict>> {
    const { inForce, clock } = this.#options;
    for (let left = askingsMax; ; left--) {
      const answered: StoreId[] = [];
      const heard = (store: StoreId, counts: boolean) => void (counts && answered.push(store));
      const verdict = await this.#ask(key, deadline, heard);
      const isUnheard = verdict.kind === "late" && !isQuorum(inForce.dataElectorate().quorum, answered);
      if (!isUnheard || left === 0 || clock.now() >= deadline) return verdict;
    }
  }
}

function shown(content: Content): Current | HeldBy | undefined {
  const hold = content.marks?.hold;
  return hold === undefined ? copied(currentOf(content)) : new HeldBy(hold);
}

/** Copies the payload, because the acceptor or the proposer may still use the original bytes. */
function copied(current: Current | undefined): Current | undefined {
  // Copy each property, because a spread would lose the getters of a register's content.
  return (
    current && {
      payload: copyFor(current.payload),
      version: current.version,
      revision: current.revision,
      tag: current.tag,
    }
  );
}

/** Decodes a register's content. Throws INTERNAL if the bytes are invalid. */
export function decoded(value: Uint8Array): Content {
  try {
    return decodeContent(value);
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    throw new OperationError("INTERNAL", "not-applied", `cannot process the stored value of this key: ${why}`);
  }
}

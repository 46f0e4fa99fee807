import { mapConcurrently } from "@quorate/primitives";
import { type Ballot, type Register, type StoreId, compareBallots, isQuorum, zeroBallot } from "@quorate/synod";
import { unsizedReadsMax } from "../api/unsized-reads.ts";
import type { ScannedKey } from "../list/pass.ts";
import { sendToMembers } from "../membership/requests.ts";
import { askForBallot, holdersOf } from "../ranges/fetch.ts";
import { Settler, type SettlerOptions } from "../ranges/settler.ts";
import type { CommitDetector, CommitDetectorOptions } from "./commit-detector.ts";
import { type Chosen, isLocked } from "./view.ts";

export interface MissedKeysOptions
  extends Pick<CommitDetectorOptions, "isUnseen" | "position" | "learn" | "ignoreOperationError">,
    SettlerOptions {
  readonly commitDetector: Pick<CommitDetector, "isReported" | "read" | "readFromQuorum" | "waitUntilLearned">;
}

/** The scan that has found the keys. */
export interface Scan {
  /** The stores whose pages it merged. */
  readonly stores: readonly StoreId[];
  /** Returns the stores that are known to respond. */
  readonly responsive: () => readonly StoreId[];
  readonly isStopped: () => boolean;
}

const readMs = 5_000;
const concurrentMax = 64;

/** Reads the scanned keys that a store has missed. */
export class MissedKeys {
  readonly #options: MissedKeysOptions;
  readonly #settler: Settler;

  constructor(options: MissedKeysOptions) {
    this.#options = options;
    this.#settler = new Settler(options, "background");
  }

  /** Resolves when each key has been learned, or handed to the commit detector. */
  async read(keys: readonly ScannedKey[], scan: Scan): Promise<void> {
    const { commitDetector, isUnseen, limits, ignoreOperationError } = this.#options;
    await mapConcurrently(keys, unsizedReadsMax(limits, concurrentMax), async (scanned) => {
      const { key, ballot } = scanned;
      const isUnlearned = (): boolean => !scan.isStopped() && isUnseen(key, ballot);
      // Another job or a write may have brought the value meanwhile.
      const isNeeded = (): boolean => isUnlearned() && !commitDetector.isReported(key);
      const mayLeave = !isNeeded() || (await this.#readKey(scanned, scan, isNeeded).catch(ignoreOperationError));
      if (!isUnlearned()) return;
      // After a copy or a round, the local store has the value, so this read only confirms it.
      commitDetector.read(key, ballot);
      if (mayLeave !== true) await commitDetector.waitUntilLearned((each) => each === key);
    });
  }

  /** Resolves with false if the value could not be read, so that the commit detector may have to fetch it. */
  async #readKey(
    { key, ballot, holders = [], localBytes }: ScannedKey,
    scan: Scan,
    isNeeded: () => boolean,
  ): Promise<boolean> {
    const { self, host, currentConfiguration, clock, roundMs, position, learn } = this.#options;
    const candidates = scan.responsive().filter((store) => holders.includes(store) || !scan.stores.includes(store));
    const sources = holders.includes(self) ? [self] : holders.filter((store) => candidates.includes(store));
    const missing = { key, ballot, isAbsent: localBytes === undefined, valueBytes: localBytes };
    const { quorum } = currentConfiguration.dataQuorumContext();
    // A copy that completes no quorum would be followed by a round, outside the windows.
    const isWorthCopying = !holders.includes(self) && isQuorum(quorum, [self, ...candidates]);
    if (isWorthCopying && (await this.#settler.copy(missing, sources, isNeeded))) {
      // Copies bypass the cache, and a read of a value that is not cached has every store send its own.
      await host.loadRegister(key);
      return true;
    }
    const [source] = sources;
    // If no quorum can report the same ballot, a read would fail, so a round moves the value instead.
    if (source === undefined || !isQuorum(quorum, candidates)) {
      await this.#settler.rewrite(key, localBytes, async () => {
        if (!isNeeded()) return undefined;
        const { context, members } = currentConfiguration.dataQuorumContext();
        const scanned = members.filter(({ store }) => scan.stores.includes(store));
        const held = await askForBallot(this.#options, context, scanned, missing, {
          waitMs: roundMs,
          extend: () => undefined,
        });
        return isNeeded()
          ? { needsAllMembers: true, isAbsentSomewhere: holdersOf(held, zeroBallot).length > 0 }
          : undefined;
      });
      return true;
    }
    const end = await this.#settler.admit();
    try {
      if (!isNeeded()) return true;
      const [deadline, requestedAt] = [clock.now() + readMs, position()];
      const cached = await this.#fetch(key, source);
      const chosen = cached && (await this.#confirm(key, cached, scan, deadline));
      end(cached && key.length + (cached.value?.length ?? 0));
      if (!scan.isStopped() && isSettled(chosen, ballot)) learn(key, chosen, requestedAt);
      return chosen !== undefined;
    } finally {
      end();
    }
  }

  /** Reads a value from one store, so that the others need only confirm its ballot. */
  async #fetch(key: string, source: StoreId): Promise<Register | undefined> {
    const { currentConfiguration } = this.#options;
    const members = currentConfiguration.dataQuorumContext().members.filter(({ store }) => store === source);
    const response = await sendToMembers(this.#options, members, { kind: "read", key }, readMs, (body) => body);
    if (response?.kind !== "observed") return undefined;
    return { promised: response.accepted, accepted: response.accepted, value: response.value };
  }

  /** The slowest member may complete a quorum that agrees, but one that is down would cost a timeout per key. */
  #confirm(key: string, cached: Register, scan: Scan, deadline: number): Promise<Chosen | undefined> {
    const { commitDetector, currentConfiguration } = this.#options;
    const responsive = scan.responsive();
    const needsAllMembers = currentConfiguration
      .dataQuorumContext()
      .members.every(({ store }) => responsive.includes(store));
    return commitDetector.readFromQuorum(key, deadline, { cached, needsAllMembers });
  }
}

/** Whether a read has returned the scanned value or a later one, and no transaction may be about to replace it. */
function isSettled(chosen: Chosen | undefined, scanned: Ballot): chosen is Chosen {
  return chosen !== undefined && compareBallots(chosen.accepted, scanned) >= 0 && !isLocked(chosen.content);
}

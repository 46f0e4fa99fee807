import { type Ballot, type Register, type StoreId, compareBallots, isQuorum } from "@quorate/synod";
import type { ScannedKey } from "../list/pass.ts";
import { type Requester, sendToMembers } from "../membership/requests.ts";
import { Settler, type SettlerOptions } from "../ranges/settler.ts";
import type { CommitDetector, CommitDetectorOptions } from "./commit-detector.ts";
import { type Chosen, isLocked } from "./view.ts";

export interface MissedKeysOptions
  extends Pick<CommitDetectorOptions, "self" | "isUnseen" | "position" | "learn" | "ignoreOperationError">,
    Pick<Requester, "exchange" | "clock">,
    Pick<SettlerOptions, "windows" | "limits" | "peers" | "proposer"> {
  readonly currentConfiguration: CommitDetectorOptions["currentConfiguration"] & Requester["currentConfiguration"];
  readonly commitDetector: Pick<
    CommitDetector,
    "isReported" | "read" | "readFromQuorum" | "readInRound" | "waitUntilLearned"
  >;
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
    const { commitDetector, isUnseen } = this.#options;
    const reads: Promise<void>[] = [];
    for (const scanned of keys) {
      const { key, ballot } = scanned;
      const end = await this.#settler.admit();
      // A copy or a write may have brought the value meanwhile.
      const isNeeded = !scan.isStopped() && isUnseen(key, ballot);
      if (!isNeeded || commitDetector.isReported(key)) {
        if (isNeeded) commitDetector.read(key, ballot);
        end();
        continue;
      }
      reads.push(this.#readKey(scanned, scan).then(end).finally(end));
    }
    await Promise.all(reads);
  }

  /** Resolves with the size of the value, if it has arrived. */
  async #readKey({ key, ballot, holders = [] }: ScannedKey, scan: Scan): Promise<number | undefined> {
    const { self, commitDetector, currentConfiguration, clock, position, learn } = this.#options;
    const [deadline, requestedAt] = [clock.now() + readMs, position()];
    const candidates = scan.responsive().filter((store) => holders.includes(store) || !scan.stores.includes(store));
    const source = holders.includes(self) ? self : holders.find((store) => candidates.includes(store));
    // If no quorum can report the same ballot, a read would fail, so a round fetches the value instead.
    const mayAgree = source !== undefined && isQuorum(currentConfiguration.dataQuorumContext().quorum, candidates);
    const cached = mayAgree ? await this.#fetch(key, source) : undefined;
    const reading = mayAgree
      ? cached && this.#confirm(key, cached, scan, deadline)
      : commitDetector.readInRound(key, deadline);
    const chosen = await reading?.catch(this.#options.ignoreOperationError);
    const bytes = (cached ?? chosen) && key.length + ((cached?.value ?? chosen?.content?.payload)?.length ?? 0);
    if (scan.isStopped()) return bytes;
    if (mayAgree && isSettled(chosen, ballot) && learn(key, chosen, requestedAt)) return bytes;
    // After a round, the local store has the value, so this read only confirms it.
    commitDetector.read(key, ballot);
    if (chosen === undefined) await commitDetector.waitUntilLearned((each) => each === key);
    return bytes;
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

import type { Copies, Link as ConfigurationLink, Page, ProbeAnswer, Progress, ScanPage } from "@quorate/membership";
import type {
  Accepted,
  Ballot,
  Collected,
  Conflict,
  Kept,
  Observed,
  Promised,
  ProposerId,
  StoreId,
} from "@quorate/synod";
import type { Standing } from "./standing.ts";

/**
 * Everything one peer says to another in one tick (`docs/internals/architecture.md`). The header is named once:
 * `cluster`, `to`, `epoch` and `configuration` fence every message of the frame (R2, R12).
 */
export interface Frame {
  readonly cluster: string;
  readonly from: FrameSource;
  /** The store the frame is meant for; empty only for probes and reservations, whose sender does not know it yet. */
  readonly to: StoreId | "";
  /** The configuration the messages were sent, or answered, in. Epoch 0 and an empty id before the first. */
  readonly epoch: number;
  readonly configuration: string;
  /** The sender's highest durable batch (R19). */
  readonly durable: number;
  /** What the sender has seen of the store `to`; the process of a store that was opened behind it ends (R19). */
  readonly seen: readonly Sighting[];
  /** Set while the sender's disk is too full for new data; left out otherwise. */
  readonly isFull?: true;
  /** The sender's time of day, now and then (R24). */
  readonly wallMs?: number;
  /** With it, the time that a majority has passed, if the sender knows the clocks of all members. */
  readonly agreedMs?: number;
  readonly messages: readonly Message[];
  /**
   * The attempts of questions in this frame that this build cannot read, because they are of a later version of the
   * peer protocol: each is refused by itself. Set by the receiver, and only if there are any; never sent.
   */
  readonly unread?: readonly number[];
}

/**
 * The highest durable batch of its store that a process told of. The highest few sightings of a store are kept, each of
 * another process, so that none is forgotten however often the store is opened again (R19).
 */
export interface Sighting {
  readonly process: ProposerId;
  readonly durable: number;
}

export interface FrameSource {
  readonly node: string;
  readonly store: StoreId;
  /** The sender's process; answers name the asker's, so that none counts for a restarted one. */
  readonly process: ProposerId;
}

/** A question carries the attempt that its answer must name; attempts are never reused within a process. */
export interface Question {
  readonly kind: "question";
  readonly attempt: number;
  readonly body: QuestionBody;
}

export interface Reply {
  readonly kind: "answer";
  readonly attempt: number;
  /** The process that asked. */
  readonly process: ProposerId;
  readonly body: AnswerBody;
}

export type Message = Question | Reply;

/** Questions to the acceptor, all fenced by the frame's epoch (R2). */
export type FencedBody =
  | { readonly kind: "prepare"; readonly key: string; readonly ballot: Ballot }
  | {
      readonly kind: "accept";
      readonly key: string;
      readonly ballot: Ballot;
      readonly value: Uint8Array;
      readonly next: Ballot | undefined;
    }
  | { readonly kind: "read"; readonly key: string }
  /** A read by an asker that holds the value of this ballot, so that the value need not travel again. */
  | { readonly kind: "confirm"; readonly key: string; readonly ballot: Ballot }
  /** Step (b) of R14: every member accepted the tombstone at this ballot. */
  | { readonly kind: "collect"; readonly key: string; readonly ballot: Ballot }
  | { readonly kind: "list"; readonly after: string | undefined }
  /** What the store accepted after `after`, with the values or only a digest of it (R5, R6). */
  | {
      readonly kind: "scan";
      readonly after: string | undefined;
      readonly values: boolean;
      /**
       * The most registers to answer; a whole page unless given. Release 0.1.0 ignores it, and answers a whole page.
       */
      readonly entriesMax?: number;
      /** Nothing from this key on is needed. Release 0.1.0 shows it all the same. */
      readonly end?: string;
      /** What the asker's keys and ballots add up to, above `after` and below `end`. Release 0.1.0 looks at none. */
      readonly sum?: number;
      /** The asker copies the whole store and comes to no key again, so that nothing is remembered for it. */
      readonly isPassing?: boolean;
    }
  /** What other stores accepted, to be taken over (R7). */
  | { readonly kind: "fill"; readonly copies: Copies }
  /**
   * Whether the live registers above `after`, up to `end`, have the asker's digest; undefined stands for the first and
   * the last key. `standing` says how far the asker itself is behind (R29).
   */
  | {
      readonly kind: "compare";
      readonly after: string | undefined;
      readonly end: string | undefined;
      readonly digest: number;
      readonly standing: Standing;
    }
  /** What the store accepted of these keys, with the values (R29). */
  | { readonly kind: "fetch"; readonly keys: readonly string[] }
  /**
   * To tell what the store accepts in a range of keys from now on, until this is not asked any more (R22). It is asked again
   * about every second; the newest range counts, and `number` comes back with all that is told from then on.
   */
  | { readonly kind: "follow"; readonly from: string; readonly end: string | undefined; readonly number: number }
  | { readonly kind: "install"; readonly link: ConfigurationLink }
  | { readonly kind: "announce"; readonly progress: Progress }
  /** To note a level of formats durably, before any configuration has it (R26). */
  | { readonly kind: "note"; readonly level: number }
  /** Whether the store has adopted the configuration of the question, and what it keeps of its cut (R25). */
  | { readonly kind: "meet" };

/** Questions outside the fence: they carry or ask for identity, not for votes. */
export type ControlBody =
  | { readonly kind: "adopt"; readonly links: readonly ConfigurationLink[] }
  | { readonly kind: "probe" }
  | { readonly kind: "reserve"; readonly token: string; readonly list: readonly string[]; readonly former: StoreId }
  /** What the store held above `after` and below `end` when it adopted the cut of an epoch, whichever is in force now (R25). */
  | {
      readonly kind: "cut";
      readonly epoch: number;
      readonly after: string | undefined;
      readonly end: string | undefined;
      readonly entriesMax: number;
      /** What the asker's keys and ballots add up to there; the answer leaves them out if they are the same. */
      readonly sum: number | undefined;
    }
  /** Nobody needs any more what the store keeps for the cut of an epoch. */
  | { readonly kind: "release"; readonly epoch: number };

/**
 * Operations of one key, sent to the node that probably holds the promise of its next round, to be applied in order,
 * all in one round or none (Forwarding). Their origin is the process that sends the frame.
 */
export interface ForwardBody {
  readonly kind: "forward";
  readonly key: string;
  /** Below every round that may carry any of them (R17). */
  readonly birth: Ballot;
  /** In order. */
  readonly operations: readonly ForwardedOperation[];
}

export interface ForwardedOperation {
  /** The number that its origin gave it, above that of the change before; 0 for a read. */
  readonly number: number;
  /** The bytes from which the receiver's `commands` make the change; undefined for a read. */
  readonly command: Uint8Array | undefined;
}

/** What is told of forwarded operations. None of it proves that a late copy is not applied (R16). */
export type ForwardReply =
  /** An accept that carries them is about to be sent. The answers count if that ballot is chosen, in their order. */
  | { readonly kind: "attempted"; readonly ballot: Ballot; readonly answers: readonly ForwardedAnswer[] }
  /**
   * The register that a quorum accepted says that they were applied at this ballot. `alone`: nobody but their origin
   * changed the key in the last two rounds.
   */
  | { readonly kind: "chosen"; readonly ballot: Ballot; readonly alone: boolean }
  /** The receiver does not try these operations, or has stopped trying. */
  | { readonly kind: "declined" };

/** The answer to one forwarded operation, if the attempt that made it counts. */
export interface ForwardedAnswer {
  readonly output: ForwardedOutput;
  /** The register after the operation; undefined if it is absent then. */
  readonly revision: string | undefined;
  readonly version: number;
  /** Of a read what was written beside the payload. */
  readonly tag?: string | undefined;
}

export type ForwardedOutput =
  /** What the change answers, or for a read the payload; undefined where a read found none. */
  | { readonly kind: "output"; readonly output: Uint8Array | undefined }
  | { readonly kind: "too-large"; readonly bytes: number }
  | { readonly kind: "threw"; readonly error: string };

export type QuestionBody = FencedBody | ControlBody | ForwardBody;

export type AnswerBody =
  | Promised
  | Accepted
  | Conflict
  | Observed
  /** The ballot to confirm is the one that the store accepted last. */
  | { readonly kind: "confirmed" }
  | Collected
  | Kept
  | { readonly kind: "page"; readonly page: Page }
  | { readonly kind: "scanned"; readonly page: ScanPage }
  /** All was taken over but these keys, which a promise or a later value of the adopted epoch forbids (R7). */
  | { readonly kind: "filled"; readonly refused: readonly string[] }
  /** The compared range holds the same registers here. */
  | { readonly kind: "same"; readonly standing: Standing }
  /** The compared range differs: what was accepted here, up to the page's end, without the values. */
  | { readonly kind: "differs"; readonly page: ScanPage; readonly standing: Standing }
  /**
   * In the order of the keys asked for, until the answer is full. A key missing before the last one has no accepted
   * value.
   */
  | { readonly kind: "fetched"; readonly copies: Copies }
  | Told
  | { readonly kind: "installed" }
  | { readonly kind: "announced" }
  /** The level of formats that the store has noted now; it may be a higher one than was asked for. */
  | { readonly kind: "noted"; readonly level: number }
  /**
   * The store is in the epoch of the question. `mayBegin`: its node has heard that all are there which the cut names.
   * `isKept`: it has what it held when it adopted that cut.
   */
  | { readonly kind: "met"; readonly mayBegin: boolean; readonly isKept: boolean }
  | { readonly kind: "released" }
  /** The epoch the store has durably adopted now. */
  | { readonly kind: "adopted"; readonly epoch: number }
  | { readonly kind: "probed"; readonly answer: ProbeAnswer }
  | { readonly kind: "reserved" }
  | ForwardReply
  | Refusal;

/**
 * What a store accepted in the range that it was asked to tell of, in its durable batches above `after`, up to `upTo`: of each
 * key the last ballot (R22). Whoever misses a batch in the row of these answers has missed something.
 */
export interface Told {
  readonly kind: "told";
  /** Of the question that counts. */
  readonly number: number;
  readonly after: number;
  readonly upTo: number;
  readonly keys: readonly string[];
  readonly ballots: readonly Ballot[];
}

/** Nothing was stepped. Refusals are answers, not errors; they prove nothing about late copies (R16). */
export type Refusal =
  | { readonly kind: "refused"; readonly why: "stale"; readonly links: readonly ConfigurationLink[] }
  /** The store is at an older epoch and asks for the chain from it. */
  | { readonly kind: "refused"; readonly why: "behind"; readonly epoch: number }
  | {
      readonly kind: "refused";
      readonly why:
        | "wrong-cluster"
        | "wrong-store"
        | "wrong-epoch"
        | "not-voting"
        | "reserved"
        | "absurd-counter"
        | "unknown-message";
      readonly detail: string;
    };

/** What messages of one frame share. */
export type FrameHeader = Pick<Frame, "cluster" | "to" | "epoch" | "configuration">;

/** What is known of a kind of question beside its fields. */
export interface QuestionKind {
  /** The version of the peer protocol that brought it: 3 is that of release 0.1.0. */
  readonly since: number;
  /** Whether a store writes for it, so that it is refused on a full disk. */
  readonly isWritten: boolean;
}

/** Every kind of question. */
export const questionKinds: Readonly<Record<QuestionBody["kind"], QuestionKind>> = {
  prepare: { since: 3, isWritten: true },
  accept: { since: 3, isWritten: true },
  read: { since: 3, isWritten: false },
  confirm: { since: 3, isWritten: false },
  collect: { since: 3, isWritten: true },
  list: { since: 3, isWritten: false },
  scan: { since: 3, isWritten: false },
  fill: { since: 3, isWritten: true },
  compare: { since: 4, isWritten: false },
  fetch: { since: 4, isWritten: false },
  follow: { since: 4, isWritten: false },
  install: { since: 3, isWritten: true },
  announce: { since: 3, isWritten: false },
  note: { since: 4, isWritten: true },
  meet: { since: 4, isWritten: false },
  adopt: { since: 3, isWritten: true },
  probe: { since: 3, isWritten: false },
  reserve: { since: 3, isWritten: true },
  cut: { since: 4, isWritten: false },
  release: { since: 4, isWritten: false },
  forward: { since: 3, isWritten: true },
};

/** Every kind of answer, and the version of the peer protocol that brought it. */
export const answerKinds: Readonly<Record<AnswerBody["kind"], number>> = {
  promised: 3,
  accepted: 3,
  conflict: 3,
  observed: 3,
  confirmed: 3,
  collected: 3,
  kept: 3,
  page: 3,
  scanned: 3,
  filled: 3,
  same: 4,
  differs: 4,
  fetched: 4,
  told: 4,
  installed: 3,
  announced: 3,
  noted: 4,
  met: 4,
  released: 4,
  adopted: 3,
  probed: 3,
  reserved: 3,
  attempted: 3,
  chosen: 3,
  declined: 3,
  refused: 3,
};

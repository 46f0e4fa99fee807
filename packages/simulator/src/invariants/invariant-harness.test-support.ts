import {
  type Configuration,
  type ConfigurationId,
  type ConfigurationEntry,
  type Member,
  type NodeId,
  enterJoint,
  failOver,
  initialConfiguration,
  leaveJoint,
} from "@quorate/membership";
import type { ResponseBody, Frame, Message, RequestBody, Register } from "@quorate/replica";
import { type Envelope, encodeEnvelope, encodeRecord, recordName } from "@quorate/replica/internal";
import { type Ballot, type ProposerId, type StoreId, type TransactionRecord, zeroBallot } from "@quorate/synod";
import { Disk, type DurableBatch } from "../world/disk.ts";
import { bytesOf } from "../text.ts";
import { type DurableStep, ClusterObserver, configurationKey } from "./cluster-observer.ts";
import type { Invariant } from "./invariant.ts";

export function ballot(epoch: number, counter: number, proposer: string = "p"): Ballot {
  return { epoch, counter, proposer: proposer as ProposerId };
}

/** Returns a register with a string value, or with only a promise. */
export function register(promised: Ballot, accepted: Ballot = zeroBallot, value?: string): Register {
  return binaryRegister(promised, accepted, value === undefined ? undefined : bytesOf(value));
}

/** Returns a register with a binary value. */
export function binaryRegister(promised: Ballot, accepted: Ballot = zeroBallot, value?: Uint8Array): Register {
  return { promised, accepted, value };
}

/** The stored values of a deleted key and of a live key. */
export const tombstone: Uint8Array = encodeEnvelope(envelopeWith(undefined));
export const live: Uint8Array = encodeEnvelope(envelopeWith(Uint8Array.of(1)));

/** Returns a live value that includes the transactions that were first proposed at these ballots (M7). */
export function valueAfter(...transactions: readonly Ballot[]): Uint8Array {
  const entries = transactions.map((at) => ({ origin: `${at.proposer}+` as ProposerId, number: 1, ballot: at }));
  return encodeEnvelope({ ...envelopeWith(Uint8Array.of(1)), ballot: ballot(1, 1), entries });
}

function envelopeWith(payload: Uint8Array | undefined): Envelope {
  return { ballot: zeroBallot, index: 0, version: 0, payload, entries: [], forgotten: zeroBallot };
}

function member(node: string, store: string = `store-${node}`): Member {
  return { node: node as NodeId, store: store as StoreId, address: `sim://${node}` };
}

/**
 * Returns the configuration history that leads from `a` alone (epoch 1) through a joint configuration (epoch 2) to the
 * given members (epoch 3).
 */
export function buildHistory(
  ...nodes: readonly string[]
): readonly [ConfigurationEntry, ConfigurationEntry, ConfigurationEntry] {
  const first = initialConfiguration(member("a"), "c1" as ConfigurationId);
  const joint = enterJoint(
    first,
    nodes.map((node) => member(node)),
    "c2" as ConfigurationId,
  );
  const stable = leaveJoint(joint, "c3" as ConfigurationId);
  return [
    configurationEntry(first, ballot(0, 1)),
    configurationEntry(joint, ballot(1, 2)),
    configurationEntry(stable, ballot(2, 3)),
  ];
}

/**
 * Returns the configuration history that leads to two voters `a` and `b` and the witness `w` at epoch 3, and the
 * failover to `a` at epoch 4.
 */
export function historyWithWitness(): {
  readonly pair: readonly [ConfigurationEntry, ConfigurationEntry, ConfigurationEntry];
  readonly failover: ConfigurationEntry;
} {
  const first = initialConfiguration(member("a"), "c1" as ConfigurationId);
  const members = [member("a"), member("b"), { ...member("w"), role: "witness" } as const];
  const joint = enterJoint(first, members, "c2" as ConfigurationId);
  const stable = leaveJoint(joint, "c3" as ConfigurationId);
  return {
    pair: [
      configurationEntry(first, ballot(0, 1)),
      configurationEntry(joint, ballot(1, 2)),
      configurationEntry(stable, ballot(2, 3)),
    ],
    failover: configurationEntry(failOver(stable, member("a").store, "c4" as ConfigurationId), ballot(3, 4)),
  };
}

function configurationEntry(configuration: Configuration, at: Ballot): ConfigurationEntry {
  return { configuration, ballot: at };
}

function frameOf(from: Frame["from"], more: Partial<Frame>): Frame {
  return { cluster: "", from, to: "", epoch: 1, configuration: "c1", durable: 0, seen: [], messages: [], ...more };
}

/** Feeds scripted disk writes and messages to one invariant, and collects the violations that it reports. */
export class InvariantHarness {
  readonly observer: ClusterObserver = new ClusterObserver();
  readonly problems: string[] = [];
  readonly #invariant: Invariant;
  readonly #disks = new Map<string, Disk>();

  constructor(invariant: Invariant) {
    this.#invariant = invariant;
  }

  diskOf(node: string): Disk {
    const known = this.#disks.get(node);
    if (known !== undefined) return known;
    const disk = new Disk(node, (written, batch) => this.#onDurable(written, batch));
    this.#disks.set(node, disk);
    this.writeMetadata(node, "identity", { store: `store-${node}` });
    return disk;
  }

  writeMetadata(node: string, name: string, value: unknown): void {
    this.#write(node, [], [[name, bytesOf(JSON.stringify(value))]]);
  }

  /** Writes registers and adopts configuration entries on a node, in one batch. */
  write(
    node: string,
    registers: Readonly<Record<string, Register | undefined>>,
    links: readonly ConfigurationEntry[] = [],
    floor?: Ballot,
  ): void {
    const metas = links.map((link) => [`link/${link.configuration.epoch}`, bytesOf(JSON.stringify(link))] as const);
    const floors = floor === undefined ? [] : [["floor", bytesOf(JSON.stringify(floor))] as const];
    this.#write(node, Object.entries(registers), [...metas, ...floors]);
  }

  /** Writes registers and a transaction record on a node, in one batch. An id in place of the record deletes it. */
  writeRecord(
    node: string,
    record: TransactionRecord | string,
    registers: Readonly<Record<string, Register | undefined>> = {},
  ): void {
    const isDeleted = typeof record === "string";
    const meta = [recordName(isDeleted ? record : record.id), isDeleted ? undefined : encodeRecord(record)] as const;
    this.#write(node, Object.entries(registers), [meta]);
  }

  /** Makes a node adopt a configuration history, and stores the last configuration in its configuration register. */
  adopt(node: string, links: readonly ConfigurationEntry[]): void {
    const last = links.at(-1);
    if (last === undefined) return;
    const value = JSON.stringify(last.configuration);
    this.write(node, { [configurationKey]: register(last.ballot, last.ballot, value) }, links);
  }

  /** Sends a request from a node, or a response to the request that the node `asker` sent. */
  send(
    node: string,
    message: { readonly question: RequestBody } | { readonly answer: ResponseBody },
    more: Partial<Frame> = {},
    isOlder: boolean = false,
  ): void {
    const attempt = 1;
    const from = { node, store: `store-${node}` as StoreId, process: `process-${node}` as ProposerId };
    const sent: Message =
      "question" in message
        ? { kind: "question", attempt, body: message.question }
        : { kind: "answer", attempt, process: "process-asker" as ProposerId, body: message.answer };
    const frame = frameOf(from, { messages: [sent], ...more });
    this.observer.asked(frame);
    this.#recordProblem(this.#invariant.onSent?.(frame, this.observer, isOlder));
    this.observer.answered(frame);
  }

  /** Delivers a request, by default a read, from the node `asker` to a node. */
  deliverRequest(
    node: string,
    { epoch }: { readonly epoch: number },
    body: RequestBody = { kind: "read", key: "k" },
  ): void {
    const store = this.observer.storeOn(this.diskOf(node));
    const from = { node: "asker", store: "store-asker" as StoreId, process: "process-asker" as ProposerId };
    const frame = frameOf(from, { epoch, messages: [{ kind: "question", attempt: 1, body }] });
    if (store !== undefined) this.#invariant.onArrived?.(frame, store);
  }

  /** Reports that a membership change returned this configuration. */
  reportReconfigured(configuration: Configuration): void {
    this.#recordProblem(this.#invariant.onReconfigured?.(configuration, this.observer));
  }

  #write(
    node: string,
    registers: readonly (readonly [string, Register | undefined])[],
    meta: readonly (readonly [string, Uint8Array | undefined])[],
  ): void {
    this.diskOf(node).apply({ registers, meta, counter: 0, registersTotal: 0 });
  }

  #onDurable(disk: Disk, batch: DurableBatch): void {
    const step: DurableStep | undefined = this.observer.recordDurableBatch(disk, batch);
    if (step !== undefined) this.#recordProblem(this.#invariant.onDurable?.(step, this.observer));
  }

  #recordProblem(problem: string | undefined): void {
    if (problem !== undefined) this.problems.push(problem);
  }
}

// Generated from quorate/v1/peer.proto by tools/protos/peer-codec.ts. Do not edit.

import type { WireReader, WireWriter } from "@quorate/protos/contract";
import type { Ballot, Ballot as BallotReceived, RecordSummary, RecordSummary as RecordSummaryReceived } from "@quorate/replica";
import { readBallot, writeBallot } from "../codec/ballot-codec.ts";
import { type ProcessTable, type Processes, checkUint } from "../codec/body-codec.ts";
import { type Copies, type CopiesReceived, readCopies, writeCopies } from "../codec/copies-codec.ts";
import { readRecordSummary, writeRecordSummary } from "../codec/record-summary-codec.ts";

const noBytes = Buffer.alloc(0);

/** An unknown value is returned as its number. */
function enumName(values: Record<string, number>, value: number): string {
  return Object.keys(values).find((name) => values[name] === value) ?? String(value);
}

const Phase = {"PHASE_UNSPECIFIED":0,"PROBING":1,"JOINT":2,"CATCH_UP":3,"COMMITTING":4,"ADOPTING":5,"DONE":6,"ABORTED":7};

const Stage = {"STAGE_UNSPECIFIED":0,"BLANK":1,"MEMBER":2,"RETIRED":3};

const Why = {"WHY_UNSPECIFIED":0,"STALE":1,"BEHIND":2,"WRONG_CLUSTER":3,"WRONG_STORE":4,"NOT_VOTING":5,"RESERVED":6,"ABSURD_COUNTER":7,"WRONG_EPOCH":8,"UNKNOWN_MESSAGE":9};

export interface Prepare {
  readonly key?: string | undefined;
  readonly ballot?: Ballot | undefined;
}

let sizePrepare2 = 0;

export function writePrepare(writer: WireWriter, m: Prepare, processes: ProcessTable): void {
  if (m.key !== undefined) writer.text(1, m.key);
  if (m.ballot !== undefined) { writer.begin(2, sizePrepare2); writeBallot(writer, m.ballot, processes); sizePrepare2 = writer.end(); }
}

export interface Promised {
  readonly accepted?: Ballot | undefined;
  readonly value?: Uint8Array | undefined;
  readonly floor?: Ballot | undefined;
  readonly record?: RecordSummary | undefined;
}

let sizePromised1 = 0;

let sizePromised3 = 0;

let sizePromised4 = 0;

export function writePromised(writer: WireWriter, m: Promised, processes: ProcessTable): void {
  if (m.accepted !== undefined) { writer.begin(1, sizePromised1); writeBallot(writer, m.accepted, processes); sizePromised1 = writer.end(); }
  if (m.value !== undefined) writer.bytes(2, m.value);
  if (m.floor !== undefined) { writer.begin(3, sizePromised3); writeBallot(writer, m.floor, processes); sizePromised3 = writer.end(); }
  if (m.record !== undefined) { writer.begin(4, sizePromised4); writeRecordSummary(writer, m.record); sizePromised4 = writer.end(); }
}

export interface Collect {
  readonly key?: string | undefined;
  readonly ballot?: Ballot | undefined;
}

let sizeCollect2 = 0;

export function writeCollect(writer: WireWriter, m: Collect, processes: ProcessTable): void {
  if (m.key !== undefined) writer.text(1, m.key);
  if (m.ballot !== undefined) { writer.begin(2, sizeCollect2); writeBallot(writer, m.ballot, processes); sizeCollect2 = writer.end(); }
}

export interface PrepareAll {
  readonly keys?: readonly string[] | undefined;
  readonly ballot?: Ballot | undefined;
  readonly transaction?: string | undefined;
}

let sizePrepareAll2 = 0;

export function writePrepareAll(writer: WireWriter, m: PrepareAll, processes: ProcessTable): void {
  if (m.keys !== undefined) for (const item of m.keys) writer.text(1, item);
  if (m.ballot !== undefined) { writer.begin(2, sizePrepareAll2); writeBallot(writer, m.ballot, processes); sizePrepareAll2 = writer.end(); }
  if (m.transaction !== undefined) writer.text(3, m.transaction);
}

export interface Forget {
  readonly ids?: readonly string[] | undefined;
}

export function writeForget(writer: WireWriter, m: Forget): void {
  if (m.ids !== undefined) for (const item of m.ids) writer.text(1, item);
}

export interface Ticket {
  readonly epoch?: number | undefined;
  readonly counter?: number | undefined;
  readonly proposer?: number | undefined;
  readonly keyHashes?: Uint8Array | undefined;
  readonly ttlMs?: number | undefined;
}

export function writeTicket(writer: WireWriter, m: Ticket): void {
  if (m.epoch !== undefined) writer.varint(1, m.epoch);
  if (m.counter !== undefined) writer.varint(2, m.counter);
  if (m.proposer !== undefined) writer.varint(3, m.proposer);
  if (m.keyHashes !== undefined) writer.bytes(4, m.keyHashes);
  if (m.ttlMs !== undefined) writer.varint(5, m.ttlMs);
}

export interface Forward {
  readonly key?: string | undefined;
  readonly birth?: Ballot | undefined;
  readonly operations?: readonly ForwardedOperation[] | undefined;
}

let sizeForward2 = 0;

let sizeForward3 = 0;

export function writeForward(writer: WireWriter, m: Forward, processes: ProcessTable): void {
  if (m.key !== undefined) writer.text(1, m.key);
  if (m.birth !== undefined) { writer.begin(2, sizeForward2); writeBallot(writer, m.birth, processes); sizeForward2 = writer.end(); }
  if (m.operations !== undefined) for (const item of m.operations) { writer.begin(3, sizeForward3); writeForwardedOperation(writer, item); sizeForward3 = writer.end(); }
}

export interface Chosen {
  readonly ballot?: Ballot | undefined;
  readonly alone?: boolean | undefined;
}

let sizeChosen1 = 0;

export function writeChosen(writer: WireWriter, m: Chosen, processes: ProcessTable): void {
  if (m.ballot !== undefined) { writer.begin(1, sizeChosen1); writeBallot(writer, m.ballot, processes); sizeChosen1 = writer.end(); }
  if (m.alone !== undefined) writer.bool(2, m.alone);
}

export interface Relay {
  readonly process?: string | undefined;
  readonly sequence?: number | undefined;
  readonly timeoutMs?: number | undefined;
  readonly request?: Uint8Array | undefined;
}

export function writeRelay(writer: WireWriter, m: Relay): void {
  if (m.process !== undefined) writer.text(1, m.process);
  if (m.sequence !== undefined) writer.double(2, m.sequence);
  if (m.timeoutMs !== undefined) writer.double(3, m.timeoutMs);
  if (m.request !== undefined) writer.bytes(4, m.request);
}

export interface Relayed {
  readonly response?: Uint8Array | undefined;
}

export function writeRelayed(writer: WireWriter, m: Relayed): void {
  if (m.response !== undefined) writer.bytes(1, m.response);
}

export interface ScanPage {
  readonly copies?: Copies | undefined;
  readonly digest?: boolean | undefined;
  readonly end?: string | undefined;
  readonly total?: number | undefined;
  readonly sum?: number | undefined;
}

let sizeScanPage1 = 0;

export function writeScanPage(writer: WireWriter, m: ScanPage, processes: ProcessTable): void {
  if (m.copies !== undefined) { writer.begin(1, sizeScanPage1); writeCopies(writer, m.copies, processes); sizeScanPage1 = writer.end(); }
  if (m.digest !== undefined) writer.bool(2, m.digest);
  if (m.end !== undefined) writer.text(3, m.end);
  if (m.total !== undefined) writer.varint(4, m.total);
  if (m.sum !== undefined) writer.varint(5, m.sum);
}

export interface Filled {
  readonly refused?: readonly string[] | undefined;
}

export function writeFilled(writer: WireWriter, m: Filled): void {
  if (m.refused !== undefined) for (const item of m.refused) writer.text(1, item);
}

export interface Compare {
  readonly after?: string | undefined;
  readonly end?: string | undefined;
  readonly digest?: number | undefined;
  readonly standing?: Standing | undefined;
}

let sizeCompare4 = 0;

export function writeCompare(writer: WireWriter, m: Compare): void {
  if (m.after !== undefined) writer.text(1, m.after);
  if (m.end !== undefined) writer.text(2, m.end);
  if (m.digest !== undefined) writer.varint(3, m.digest);
  if (m.standing !== undefined) { writer.begin(4, sizeCompare4); writeStanding(writer, m.standing); sizeCompare4 = writer.end(); }
}

export interface Compared {
  readonly page?: ScanPage | undefined;
  readonly standing?: Standing | undefined;
}

let sizeCompared1 = 0;

let sizeCompared2 = 0;

export function writeCompared(writer: WireWriter, m: Compared, processes: ProcessTable): void {
  if (m.page !== undefined) { writer.begin(1, sizeCompared1); writeScanPage(writer, m.page, processes); sizeCompared1 = writer.end(); }
  if (m.standing !== undefined) { writer.begin(2, sizeCompared2); writeStanding(writer, m.standing); sizeCompared2 = writer.end(); }
}

export interface Fetch {
  readonly keys?: readonly string[] | undefined;
  readonly bytesMax?: number | undefined;
}

export function writeFetch(writer: WireWriter, m: Fetch): void {
  if (m.keys !== undefined) for (const item of m.keys) writer.text(1, item);
  if (m.bytesMax !== undefined) writer.varint(2, m.bytesMax);
}

export interface Told {
  readonly copies?: Copies | undefined;
  readonly number?: number | undefined;
  readonly after?: number | undefined;
  readonly upTo?: number | undefined;
}

let sizeTold1 = 0;

export function writeTold(writer: WireWriter, m: Told, processes: ProcessTable): void {
  if (m.copies !== undefined) { writer.begin(1, sizeTold1); writeCopies(writer, m.copies, processes); sizeTold1 = writer.end(); }
  if (m.number !== undefined) writer.varint(2, m.number);
  if (m.after !== undefined) writer.varint(3, m.after);
  if (m.upTo !== undefined) writer.varint(4, m.upTo);
}

export interface ListKeys {
  readonly after?: string | undefined;
}

export function writeListKeys(writer: WireWriter, m: ListKeys): void {
  if (m.after !== undefined) writer.text(1, m.after);
}

export interface KeyPage {
  readonly keys?: readonly string[] | undefined;
  readonly last?: boolean | undefined;
  readonly total?: number | undefined;
}

export function writeKeyPage(writer: WireWriter, m: KeyPage): void {
  if (m.keys !== undefined) for (const item of m.keys) writer.text(1, item);
  if (m.last !== undefined) writer.bool(2, m.last);
  if (m.total !== undefined) writer.double(3, checkUint(m.total, "total"));
}

export interface Scan {
  readonly after?: string | undefined;
  readonly values?: boolean | undefined;
  readonly entriesMax?: number | undefined;
  readonly end?: string | undefined;
  readonly sum?: number | undefined;
  readonly passing?: boolean | undefined;
  readonly bytesMax?: number | undefined;
}

export function writeScan(writer: WireWriter, m: Scan): void {
  if (m.after !== undefined) writer.text(1, m.after);
  if (m.values !== undefined) writer.bool(2, m.values);
  if (m.entriesMax !== undefined) writer.varint(3, m.entriesMax);
  if (m.end !== undefined) writer.text(4, m.end);
  if (m.sum !== undefined) writer.varint(5, m.sum);
  if (m.passing !== undefined) writer.bool(6, m.passing);
  if (m.bytesMax !== undefined) writer.varint(7, m.bytesMax);
}

export interface Follow {
  readonly from?: string | undefined;
  readonly end?: string | undefined;
  readonly number?: number | undefined;
}

export function writeFollow(writer: WireWriter, m: Follow): void {
  if (m.from !== undefined) writer.text(1, m.from);
  if (m.end !== undefined) writer.text(2, m.end);
  if (m.number !== undefined) writer.varint(3, m.number);
}

export interface Pause {
  readonly process?: number | undefined;
  readonly id?: number | undefined;
  readonly from?: string | undefined;
  readonly end?: string | undefined;
  readonly ttlMs?: number | undefined;
  readonly shouldPassOn?: boolean | undefined;
}

export function writePause(writer: WireWriter, m: Pause): void {
  if (m.process !== undefined) writer.varint(1, m.process);
  if (m.id !== undefined) writer.varint(2, m.id);
  if (m.from !== undefined) writer.text(3, m.from);
  if (m.end !== undefined) writer.text(4, m.end);
  if (m.ttlMs !== undefined) writer.varint(5, m.ttlMs);
  if (m.shouldPassOn !== undefined) writer.bool(6, m.shouldPassOn);
}

export interface ReadView {
  readonly list?: string | undefined;
  readonly from?: string | undefined;
  readonly end?: string | undefined;
  readonly entriesMax?: number | undefined;
}

export function writeReadView(writer: WireWriter, m: ReadView): void {
  if (m.list !== undefined) writer.text(1, m.list);
  if (m.from !== undefined) writer.text(2, m.from);
  if (m.end !== undefined) writer.text(3, m.end);
  if (m.entriesMax !== undefined) writer.varint(4, m.entriesMax);
}

export interface Cut {
  readonly epoch?: number | undefined;
  readonly after?: string | undefined;
  readonly end?: string | undefined;
  readonly entriesMax?: number | undefined;
  readonly sum?: number | undefined;
}

export function writeCut(writer: WireWriter, m: Cut): void {
  if (m.epoch !== undefined) writer.varint(1, m.epoch);
  if (m.after !== undefined) writer.text(2, m.after);
  if (m.end !== undefined) writer.text(3, m.end);
  if (m.entriesMax !== undefined) writer.varint(4, m.entriesMax);
  if (m.sum !== undefined) writer.varint(5, m.sum);
}

export interface CutEpoch {
  readonly epoch?: number | undefined;
}

export function writeCutEpoch(writer: WireWriter, m: CutEpoch): void {
  if (m.epoch !== undefined) writer.varint(1, m.epoch);
}

export interface ListRecords {
  readonly epoch?: number | undefined;
  readonly offset?: number | undefined;
}

export function writeListRecords(writer: WireWriter, m: ListRecords): void {
  if (m.epoch !== undefined) writer.varint(1, m.epoch);
  if (m.offset !== undefined) writer.varint(2, m.offset);
}

export interface ConfigurationLink {
  readonly configuration?: Configuration | undefined;
  readonly ballot?: Ballot | undefined;
}

let sizeConfigurationLink1 = 0;

let sizeConfigurationLink2 = 0;

export function writeConfigurationLink(writer: WireWriter, m: ConfigurationLink, processes: ProcessTable): void {
  if (m.configuration !== undefined) { writer.begin(1, sizeConfigurationLink1); writeConfiguration(writer, m.configuration); sizeConfigurationLink1 = writer.end(); }
  if (m.ballot !== undefined) { writer.begin(2, sizeConfigurationLink2); writeBallot(writer, m.ballot, processes); sizeConfigurationLink2 = writer.end(); }
}

export interface ConfigurationLinks {
  readonly links?: readonly ConfigurationLink[] | undefined;
}

let sizeConfigurationLinks1 = 0;

export function writeConfigurationLinks(writer: WireWriter, m: ConfigurationLinks, processes: ProcessTable): void {
  if (m.links !== undefined) for (const item of m.links) { writer.begin(1, sizeConfigurationLinks1); writeConfigurationLink(writer, item, processes); sizeConfigurationLinks1 = writer.end(); }
}

export interface Announcement {
  readonly phase?: keyof typeof Phase | undefined;
  readonly epoch?: number | undefined;
  readonly keysDone?: number | undefined;
  readonly keysTotal?: number | undefined;
  readonly target?: readonly string[] | undefined;
  readonly bytesDone?: number | undefined;
}

export function writeAnnouncement(writer: WireWriter, m: Announcement): void {
  if (m.phase !== undefined) writer.varint(1, Phase[m.phase]);
  if (m.epoch !== undefined) writer.double(2, checkUint(m.epoch, "epoch"));
  if (m.keysDone !== undefined) writer.double(3, checkUint(m.keysDone, "keysDone"));
  if (m.keysTotal !== undefined) writer.double(4, checkUint(m.keysTotal, "keysTotal"));
  if (m.target !== undefined) for (const item of m.target) writer.text(5, item);
  if (m.bytesDone !== undefined) writer.double(6, checkUint(m.bytesDone, "bytesDone"));
}

export interface Reserve {
  readonly token?: string | undefined;
  readonly list?: readonly string[] | undefined;
  readonly former?: string | undefined;
}

export function writeReserve(writer: WireWriter, m: Reserve): void {
  if (m.token !== undefined) writer.text(1, m.token);
  if (m.list !== undefined) for (const item of m.list) writer.text(2, item);
  if (m.former !== undefined) writer.text(3, m.former);
}

export interface Level {
  readonly level?: number | undefined;
}

export function writeLevel(writer: WireWriter, m: Level): void {
  if (m.level !== undefined) writer.varint(1, m.level);
}

export interface Met {
  readonly mayBegin?: boolean | undefined;
  readonly isKept?: boolean | undefined;
}

export function writeMet(writer: WireWriter, m: Met): void {
  if (m.mayBegin !== undefined) writer.bool(1, m.mayBegin);
  if (m.isKept !== undefined) writer.bool(2, m.isKept);
}

export interface Probed {
  readonly node?: string | undefined;
  readonly store?: string | undefined;
  readonly stage?: keyof typeof Stage | undefined;
  readonly cluster?: string | undefined;
  readonly version?: number | undefined;
  readonly level?: number | undefined;
  readonly witness?: boolean | undefined;
}

export function writeProbed(writer: WireWriter, m: Probed): void {
  if (m.node !== undefined) writer.text(1, m.node);
  if (m.store !== undefined) writer.text(2, m.store);
  if (m.stage !== undefined) writer.varint(3, Stage[m.stage]);
  if (m.cluster !== undefined) writer.text(4, m.cluster);
  if (m.version !== undefined) writer.double(5, checkUint(m.version, "version"));
  if (m.level !== undefined) writer.double(6, checkUint(m.level, "level"));
  if (m.witness !== undefined) writer.bool(7, m.witness);
}

export interface Refused {
  readonly why?: keyof typeof Why | undefined;
  readonly links?: readonly ConfigurationLink[] | undefined;
  readonly epoch?: number | undefined;
  readonly detail?: string | undefined;
}

let sizeRefused2 = 0;

export function writeRefused(writer: WireWriter, m: Refused, processes: ProcessTable): void {
  if (m.why !== undefined) writer.varint(1, Why[m.why]);
  if (m.links !== undefined) for (const item of m.links) { writer.begin(2, sizeRefused2); writeConfigurationLink(writer, item, processes); sizeRefused2 = writer.end(); }
  if (m.epoch !== undefined) writer.double(3, checkUint(m.epoch, "epoch"));
  if (m.detail !== undefined) writer.text(4, m.detail);
}

export interface ForwardedOperation {
  readonly command?: Uint8Array | undefined;
  readonly number?: number | undefined;
}

function writeForwardedOperation(writer: WireWriter, m: ForwardedOperation): void {
  if (m.command !== undefined) writer.bytes(1, m.command);
  if (m.number !== undefined) writer.double(2, checkUint(m.number, "number"));
}

export interface Standing {
  readonly behind?: boolean | undefined;
  readonly missing?: number | undefined;
  readonly compared?: number | undefined;
}

function writeStanding(writer: WireWriter, m: Standing): void {
  if (m.behind !== undefined) writer.bool(1, m.behind);
  if (m.missing !== undefined) writer.varint(2, m.missing);
  if (m.compared !== undefined) writer.varint(3, m.compared);
}

export interface Configuration {
  readonly epoch?: number | undefined;
  readonly id?: string | undefined;
  readonly parent?: string | undefined;
  readonly stable?: MemberSet | undefined;
  readonly joint?: JointSets | undefined;
  readonly level?: number | undefined;
  readonly since?: number | undefined;
  readonly joined?: readonly number[] | undefined;
  readonly witnesses?: readonly string[] | undefined;
  readonly suspended?: readonly string[] | undefined;
  readonly trustedSince?: number | undefined;
  readonly changes?: readonly ChangeRecord[] | undefined;
}

let sizeConfiguration4 = 0;

let sizeConfiguration5 = 0;

let sizeConfiguration12 = 0;

function writeConfiguration(writer: WireWriter, m: Configuration): void {
  if (m.epoch !== undefined) writer.double(1, checkUint(m.epoch, "epoch"));
  if (m.id !== undefined) writer.text(2, m.id);
  if (m.parent !== undefined) writer.text(3, m.parent);
  if (m.stable !== undefined) { writer.begin(4, sizeConfiguration4); writeMemberSet(writer, m.stable); sizeConfiguration4 = writer.end(); }
  if (m.joint !== undefined) { writer.begin(5, sizeConfiguration5); writeJointSets(writer, m.joint); sizeConfiguration5 = writer.end(); }
  if (m.level !== undefined) writer.double(6, checkUint(m.level, "level"));
  if (m.since !== undefined) writer.double(7, checkUint(m.since, "since"));
  if (m.joined !== undefined) for (const item of m.joined) writer.double(8, checkUint(item, "joined"));
  if (m.witnesses !== undefined) for (const item of m.witnesses) writer.text(9, item);
  if (m.suspended !== undefined) for (const item of m.suspended) writer.text(10, item);
  if (m.trustedSince !== undefined) writer.double(11, checkUint(m.trustedSince, "trustedSince"));
  if (m.changes !== undefined) for (const item of m.changes) { writer.begin(12, sizeConfiguration12); writeChangeRecord(writer, item); sizeConfiguration12 = writer.end(); }
}

export interface MemberSet {
  readonly members?: readonly Member[] | undefined;
  readonly cut?: readonly string[] | undefined;
}

let sizeMemberSet1 = 0;

function writeMemberSet(writer: WireWriter, m: MemberSet): void {
  if (m.members !== undefined) for (const item of m.members) { writer.begin(1, sizeMemberSet1); writeMember(writer, item); sizeMemberSet1 = writer.end(); }
  if (m.cut !== undefined) for (const item of m.cut) writer.text(2, item);
}

export interface JointSets {
  readonly old?: readonly Member[] | undefined;
  readonly new?: readonly Member[] | undefined;
}

let sizeJointSets1 = 0;

let sizeJointSets2 = 0;

function writeJointSets(writer: WireWriter, m: JointSets): void {
  if (m.old !== undefined) for (const item of m.old) { writer.begin(1, sizeJointSets1); writeMember(writer, item); sizeJointSets1 = writer.end(); }
  if (m.new !== undefined) for (const item of m.new) { writer.begin(2, sizeJointSets2); writeMember(writer, item); sizeJointSets2 = writer.end(); }
}

export interface ChangeRecord {
  readonly id?: string | undefined;
  readonly epoch?: number | undefined;
  readonly digest?: string | undefined;
  readonly members?: readonly string[] | undefined;
  readonly added?: readonly string[] | undefined;
  readonly removed?: readonly string[] | undefined;
  readonly moved?: readonly string[] | undefined;
  readonly abortCause?: string | undefined;
  readonly detail?: string | undefined;
}

function writeChangeRecord(writer: WireWriter, m: ChangeRecord): void {
  if (m.id !== undefined) writer.text(1, m.id);
  if (m.epoch !== undefined) writer.double(2, checkUint(m.epoch, "epoch"));
  if (m.digest !== undefined) writer.text(3, m.digest);
  if (m.members !== undefined) for (const item of m.members) writer.text(4, item);
  if (m.added !== undefined) for (const item of m.added) writer.text(5, item);
  if (m.removed !== undefined) for (const item of m.removed) writer.text(6, item);
  if (m.moved !== undefined) for (const item of m.moved) writer.text(7, item);
  if (m.abortCause !== undefined) writer.text(8, m.abortCause);
  if (m.detail !== undefined) writer.text(9, m.detail);
}

export interface Member {
  readonly name?: string | undefined;
  readonly storeId?: string | undefined;
  readonly peerUrl?: string | undefined;
  readonly role?: string | undefined;
  readonly zone?: string | undefined;
  readonly neverPromote?: boolean | undefined;
}

function writeMember(writer: WireWriter, m: Member): void {
  if (m.name !== undefined) writer.text(1, m.name);
  if (m.storeId !== undefined) writer.text(2, m.storeId);
  if (m.peerUrl !== undefined) writer.text(3, m.peerUrl);
  if (m.role !== undefined) writer.text(4, m.role);
  if (m.zone !== undefined) writer.text(5, m.zone);
  if (m.neverPromote !== undefined) writer.bool(6, m.neverPromote);
}

export interface PrepareReceived {
  readonly key: string;
  readonly ballot: BallotReceived | undefined;
}

export function readPrepare(reader: WireReader, processes: Processes): PrepareReceived {
  const m: any = { key: "", ballot: undefined };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.key = reader.text(); break;
      case 2: m.ballot = readBallot(reader, processes); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface PromisedReceived {
  readonly accepted: BallotReceived | undefined;
  readonly value: Uint8Array | undefined;
  readonly floor: BallotReceived | undefined;
  readonly record: RecordSummaryReceived | undefined;
}

export function readPromised(reader: WireReader, processes: Processes): PromisedReceived {
  const m: any = { accepted: undefined, value: undefined, floor: undefined, record: undefined };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.accepted = readBallot(reader, processes); break;
      case 2: m.value = reader.bytes(); break;
      case 3: m.floor = readBallot(reader, processes); break;
      case 4: m.record = readRecordSummary(reader); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface CollectReceived {
  readonly key: string;
  readonly ballot: BallotReceived | undefined;
}

export function readCollect(reader: WireReader, processes: Processes): CollectReceived {
  const m: any = { key: "", ballot: undefined };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.key = reader.text(); break;
      case 2: m.ballot = readBallot(reader, processes); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface PrepareAllReceived {
  readonly keys: readonly string[];
  readonly ballot: BallotReceived | undefined;
  readonly transaction: string | undefined;
}

export function readPrepareAll(reader: WireReader, processes: Processes): PrepareAllReceived {
  const m: any = { keys: [], ballot: undefined, transaction: undefined };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.keys.push(reader.text()); break;
      case 2: m.ballot = readBallot(reader, processes); break;
      case 3: m.transaction = reader.text(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface ForgetReceived {
  readonly ids: readonly string[];
}

export function readForget(reader: WireReader): ForgetReceived {
  const m: any = { ids: [] };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.ids.push(reader.text()); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface TicketReceived {
  readonly epoch: number;
  readonly counter: number;
  readonly proposer: number;
  readonly keyHashes: Uint8Array;
  readonly ttlMs: number;
}

export function readTicket(reader: WireReader): TicketReceived {
  const m: any = { epoch: 0, counter: 0, proposer: 0, keyHashes: noBytes, ttlMs: 0 };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.epoch = reader.varint(); break;
      case 2: m.counter = reader.varint(); break;
      case 3: m.proposer = reader.uint32(); break;
      case 4: m.keyHashes = reader.bytes(); break;
      case 5: m.ttlMs = reader.varint(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface ForwardReceived {
  readonly key: string;
  readonly birth: BallotReceived | undefined;
  readonly operations: readonly ForwardedOperationReceived[];
}

export function readForward(reader: WireReader, processes: Processes): ForwardReceived {
  const m: any = { key: "", birth: undefined, operations: [] };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.key = reader.text(); break;
      case 2: m.birth = readBallot(reader, processes); break;
      case 3: m.operations.push(readForwardedOperation(reader)); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface ChosenReceived {
  readonly ballot: BallotReceived | undefined;
  readonly alone: boolean;
}

export function readChosen(reader: WireReader, processes: Processes): ChosenReceived {
  const m: any = { ballot: undefined, alone: false };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.ballot = readBallot(reader, processes); break;
      case 2: m.alone = reader.bool(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface RelayReceived {
  readonly process: string;
  readonly sequence: number;
  readonly timeoutMs: number;
  readonly request: Uint8Array;
}

export function readRelay(reader: WireReader): RelayReceived {
  const m: any = { process: "", sequence: 0, timeoutMs: 0, request: noBytes };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.process = reader.text(); break;
      case 2: m.sequence = reader.double(); break;
      case 3: m.timeoutMs = reader.double(); break;
      case 4: m.request = reader.bytes(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface RelayedReceived {
  readonly response: Uint8Array | undefined;
}

export function readRelayed(reader: WireReader): RelayedReceived {
  const m: any = { response: undefined };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.response = reader.bytes(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface ScanPageReceived {
  readonly copies: CopiesReceived | undefined;
  readonly digest: boolean;
  readonly end: string | undefined;
  readonly total: number;
  readonly sum: number;
}

export function readScanPage(reader: WireReader, processes: Processes): ScanPageReceived {
  const m: any = { copies: undefined, digest: false, end: undefined, total: 0, sum: 0 };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.copies = readCopies(reader, processes); break;
      case 2: m.digest = reader.bool(); break;
      case 3: m.end = reader.text(); break;
      case 4: m.total = reader.varint(); break;
      case 5: m.sum = reader.varint(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface FilledReceived {
  readonly refused: readonly string[];
}

export function readFilled(reader: WireReader): FilledReceived {
  const m: any = { refused: [] };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.refused.push(reader.text()); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface CompareReceived {
  readonly after: string | undefined;
  readonly end: string | undefined;
  readonly digest: number;
  readonly standing: StandingReceived | undefined;
}

export function readCompare(reader: WireReader): CompareReceived {
  const m: any = { after: undefined, end: undefined, digest: 0, standing: undefined };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.after = reader.text(); break;
      case 2: m.end = reader.text(); break;
      case 3: m.digest = reader.varint(); break;
      case 4: m.standing = readStanding(reader); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface ComparedReceived {
  readonly page: ScanPageReceived | undefined;
  readonly standing: StandingReceived | undefined;
}

export function readCompared(reader: WireReader, processes: Processes): ComparedReceived {
  const m: any = { page: undefined, standing: undefined };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.page = readScanPage(reader, processes); break;
      case 2: m.standing = readStanding(reader); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface FetchReceived {
  readonly keys: readonly string[];
  readonly bytesMax: number;
}

export function readFetch(reader: WireReader): FetchReceived {
  const m: any = { keys: [], bytesMax: 0 };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.keys.push(reader.text()); break;
      case 2: m.bytesMax = reader.uint32(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface ToldReceived {
  readonly copies: CopiesReceived | undefined;
  readonly number: number;
  readonly after: number;
  readonly upTo: number;
}

export function readTold(reader: WireReader, processes: Processes): ToldReceived {
  const m: any = { copies: undefined, number: 0, after: 0, upTo: 0 };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.copies = readCopies(reader, processes); break;
      case 2: m.number = reader.varint(); break;
      case 3: m.after = reader.varint(); break;
      case 4: m.upTo = reader.varint(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface ListKeysReceived {
  readonly after: string | undefined;
}

export function readListKeys(reader: WireReader): ListKeysReceived {
  const m: any = { after: undefined };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.after = reader.text(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface KeyPageReceived {
  readonly keys: readonly string[];
  readonly last: boolean;
  readonly total: number;
}

export function readKeyPage(reader: WireReader): KeyPageReceived {
  const m: any = { keys: [], last: false, total: 0 };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.keys.push(reader.text()); break;
      case 2: m.last = reader.bool(); break;
      case 3: m.total = checkUint(reader.double(), "total"); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface ScanReceived {
  readonly after: string | undefined;
  readonly values: boolean;
  readonly entriesMax: number;
  readonly end: string | undefined;
  readonly sum: number;
  readonly passing: boolean;
  readonly bytesMax: number;
}

export function readScan(reader: WireReader): ScanReceived {
  const m: any = { after: undefined, values: false, entriesMax: 0, end: undefined, sum: 0, passing: false, bytesMax: 0 };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.after = reader.text(); break;
      case 2: m.values = reader.bool(); break;
      case 3: m.entriesMax = reader.uint32(); break;
      case 4: m.end = reader.text(); break;
      case 5: m.sum = reader.varint(); break;
      case 6: m.passing = reader.bool(); break;
      case 7: m.bytesMax = reader.uint32(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface FollowReceived {
  readonly from: string;
  readonly end: string | undefined;
  readonly number: number;
}

export function readFollow(reader: WireReader): FollowReceived {
  const m: any = { from: "", end: undefined, number: 0 };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.from = reader.text(); break;
      case 2: m.end = reader.text(); break;
      case 3: m.number = reader.varint(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface PauseReceived {
  readonly process: number;
  readonly id: number;
  readonly from: string;
  readonly end: string | undefined;
  readonly ttlMs: number;
  readonly shouldPassOn: boolean;
}

export function readPause(reader: WireReader): PauseReceived {
  const m: any = { process: 0, id: 0, from: "", end: undefined, ttlMs: 0, shouldPassOn: false };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.process = reader.uint32(); break;
      case 2: m.id = reader.varint(); break;
      case 3: m.from = reader.text(); break;
      case 4: m.end = reader.text(); break;
      case 5: m.ttlMs = reader.uint32(); break;
      case 6: m.shouldPassOn = reader.bool(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface ReadViewReceived {
  readonly list: string;
  readonly from: string;
  readonly end: string | undefined;
  readonly entriesMax: number;
}

export function readReadView(reader: WireReader): ReadViewReceived {
  const m: any = { list: "", from: "", end: undefined, entriesMax: 0 };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.list = reader.text(); break;
      case 2: m.from = reader.text(); break;
      case 3: m.end = reader.text(); break;
      case 4: m.entriesMax = reader.uint32(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface CutReceived {
  readonly epoch: number;
  readonly after: string | undefined;
  readonly end: string | undefined;
  readonly entriesMax: number;
  readonly sum: number;
}

export function readCut(reader: WireReader): CutReceived {
  const m: any = { epoch: 0, after: undefined, end: undefined, entriesMax: 0, sum: 0 };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.epoch = reader.varint(); break;
      case 2: m.after = reader.text(); break;
      case 3: m.end = reader.text(); break;
      case 4: m.entriesMax = reader.uint32(); break;
      case 5: m.sum = reader.varint(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface CutEpochReceived {
  readonly epoch: number;
}

export function readCutEpoch(reader: WireReader): CutEpochReceived {
  const m: any = { epoch: 0 };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.epoch = reader.varint(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface ListRecordsReceived {
  readonly epoch: number;
  readonly offset: number;
}

export function readListRecords(reader: WireReader): ListRecordsReceived {
  const m: any = { epoch: 0, offset: 0 };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.epoch = reader.varint(); break;
      case 2: m.offset = reader.varint(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface ConfigurationLinkReceived {
  readonly configuration: ConfigurationReceived | undefined;
  readonly ballot: BallotReceived | undefined;
}

export function readConfigurationLink(reader: WireReader, processes: Processes): ConfigurationLinkReceived {
  const m: any = { configuration: undefined, ballot: undefined };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.configuration = readConfiguration(reader); break;
      case 2: m.ballot = readBallot(reader, processes); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface ConfigurationLinksReceived {
  readonly links: readonly ConfigurationLinkReceived[];
}

export function readConfigurationLinks(reader: WireReader, processes: Processes): ConfigurationLinksReceived {
  const m: any = { links: [] };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.links.push(readConfigurationLink(reader, processes)); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface AnnouncementReceived {
  readonly phase: string;
  readonly epoch: number;
  readonly keysDone: number;
  readonly keysTotal: number;
  readonly target: readonly string[];
  readonly bytesDone: number;
}

export function readAnnouncement(reader: WireReader): AnnouncementReceived {
  const m: any = { phase: enumName(Phase, 0), epoch: 0, keysDone: 0, keysTotal: 0, target: [], bytesDone: 0 };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.phase = enumName(Phase, reader.varint()); break;
      case 2: m.epoch = checkUint(reader.double(), "epoch"); break;
      case 3: m.keysDone = checkUint(reader.double(), "keysDone"); break;
      case 4: m.keysTotal = checkUint(reader.double(), "keysTotal"); break;
      case 5: m.target.push(reader.text()); break;
      case 6: m.bytesDone = checkUint(reader.double(), "bytesDone"); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface ReserveReceived {
  readonly token: string;
  readonly list: readonly string[];
  readonly former: string;
}

export function readReserve(reader: WireReader): ReserveReceived {
  const m: any = { token: "", list: [], former: "" };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.token = reader.text(); break;
      case 2: m.list.push(reader.text()); break;
      case 3: m.former = reader.text(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface LevelReceived {
  readonly level: number;
}

export function readLevel(reader: WireReader): LevelReceived {
  const m: any = { level: 0 };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.level = reader.uint32(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface MetReceived {
  readonly mayBegin: boolean;
  readonly isKept: boolean;
}

export function readMet(reader: WireReader): MetReceived {
  const m: any = { mayBegin: false, isKept: false };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.mayBegin = reader.bool(); break;
      case 2: m.isKept = reader.bool(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface ProbedReceived {
  readonly node: string;
  readonly store: string;
  readonly stage: string;
  readonly cluster: string | undefined;
  readonly version: number;
  readonly level: number | undefined;
  readonly witness: boolean;
}

export function readProbed(reader: WireReader): ProbedReceived {
  const m: any = { node: "", store: "", stage: enumName(Stage, 0), cluster: undefined, version: 0, level: undefined, witness: false };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.node = reader.text(); break;
      case 2: m.store = reader.text(); break;
      case 3: m.stage = enumName(Stage, reader.varint()); break;
      case 4: m.cluster = reader.text(); break;
      case 5: m.version = checkUint(reader.double(), "version"); break;
      case 6: m.level = checkUint(reader.double(), "level"); break;
      case 7: m.witness = reader.bool(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface RefusedReceived {
  readonly why: string;
  readonly links: readonly ConfigurationLinkReceived[];
  readonly epoch: number;
  readonly detail: string;
}

export function readRefused(reader: WireReader, processes: Processes): RefusedReceived {
  const m: any = { why: enumName(Why, 0), links: [], epoch: 0, detail: "" };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.why = enumName(Why, reader.varint()); break;
      case 2: m.links.push(readConfigurationLink(reader, processes)); break;
      case 3: m.epoch = checkUint(reader.double(), "epoch"); break;
      case 4: m.detail = reader.text(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface PromisedAllReceived {
  readonly records: readonly RecordSummaryReceived[];
  readonly reports: readonly KeyReportReceived[];
  readonly floor: BallotReceived | undefined;
}

export function readPromisedAll(reader: WireReader, processes: Processes): PromisedAllReceived {
  const m: any = { records: [], reports: [], floor: undefined };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.records.push(readRecordSummary(reader)); break;
      case 2: m.reports.push(readKeyReport(reader)); break;
      case 3: m.floor = readBallot(reader, processes); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface ProposalReceived {
  readonly id: string;
  readonly epoch: number;
  readonly proposer: number;
  readonly next: number;
  readonly keys: readonly string[];
  readonly counters: readonly number[];
  readonly values: readonly Uint8Array[];
  readonly previous: readonly Uint8Array[];
  readonly committed: boolean;
}

export function readProposal(reader: WireReader): ProposalReceived {
  const m: any = { id: "", epoch: 0, proposer: 0, next: 0, keys: [], counters: [], values: [], previous: [], committed: false };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.id = reader.text(); break;
      case 2: m.epoch = reader.varint(); break;
      case 3: m.proposer = reader.uint32(); break;
      case 4: m.next = reader.varint(); break;
      case 5: m.keys.push(reader.text()); break;
      case 6: m.counters.push(reader.varint()); break;
      case 7: m.values.push(reader.bytes()); break;
      case 8: m.previous.push(reader.bytes()); break;
      case 9: m.committed = reader.bool(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface ConditionalAcceptReceived {
  readonly accept: KeyProposalReceived | undefined;
  readonly acceptAll: ProposalReceived | undefined;
  readonly conditions: readonly AcceptConditionReceived[];
}

export function readConditionalAccept(reader: WireReader, processes: Processes): ConditionalAcceptReceived {
  const m: any = { accept: undefined, acceptAll: undefined, conditions: [] };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.accept = readKeyProposal(reader, processes); break;
      case 2: m.acceptAll = readProposal(reader); break;
      case 3: m.conditions.push(readAcceptCondition(reader, processes)); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface RecordPageReceived {
  readonly records: readonly ProposalReceived[];
  readonly last: boolean;
}

export function readRecordPage(reader: WireReader): RecordPageReceived {
  const m: any = { records: [], last: false };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.records.push(readProposal(reader)); break;
      case 2: m.last = reader.bool(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface AttemptedReceived {
  readonly ballot: BallotReceived | undefined;
  readonly answers: readonly ForwardedAnswerReceived[];
}

export function readAttempted(reader: WireReader, processes: Processes): AttemptedReceived {
  const m: any = { ballot: undefined, answers: [] };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.ballot = readBallot(reader, processes); break;
      case 2: m.answers.push(readForwardedAnswer(reader)); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface ForwardedOperationReceived {
  readonly command: Uint8Array | undefined;
  readonly number: number;
}

function readForwardedOperation(reader: WireReader): ForwardedOperationReceived {
  const m: any = { command: undefined, number: 0 };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.command = reader.bytes(); break;
      case 2: m.number = checkUint(reader.double(), "number"); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface StandingReceived {
  readonly behind: boolean;
  readonly missing: number;
  readonly compared: number | undefined;
}

function readStanding(reader: WireReader): StandingReceived {
  const m: any = { behind: false, missing: 0, compared: undefined };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.behind = reader.bool(); break;
      case 2: m.missing = reader.varint(); break;
      case 3: m.compared = reader.varint(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface ConfigurationReceived {
  readonly epoch: number;
  readonly id: string;
  readonly parent: string | undefined;
  readonly stable: MemberSetReceived | undefined;
  readonly joint: JointSetsReceived | undefined;
  readonly level: number | undefined;
  readonly since: number | undefined;
  readonly joined: readonly number[];
  readonly witnesses: readonly string[];
  readonly suspended: readonly string[];
  readonly trustedSince: number | undefined;
  readonly changes: readonly ChangeRecordReceived[];
}

function readConfiguration(reader: WireReader): ConfigurationReceived {
  const m: any = { epoch: 0, id: "", parent: undefined, stable: undefined, joint: undefined, level: undefined, since: undefined, joined: [], witnesses: [], suspended: [], trustedSince: undefined, changes: [] };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.epoch = checkUint(reader.double(), "epoch"); break;
      case 2: m.id = reader.text(); break;
      case 3: m.parent = reader.text(); break;
      case 4: m.stable = readMemberSet(reader); break;
      case 5: m.joint = readJointSets(reader); break;
      case 6: m.level = checkUint(reader.double(), "level"); break;
      case 7: m.since = checkUint(reader.double(), "since"); break;
      case 8: reader.repeated("double", () => m.joined.push(checkUint(reader.double(), "joined"))); break;
      case 9: m.witnesses.push(reader.text()); break;
      case 10: m.suspended.push(reader.text()); break;
      case 11: m.trustedSince = checkUint(reader.double(), "trustedSince"); break;
      case 12: m.changes.push(readChangeRecord(reader)); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface KeyReportReceived {
  readonly epoch: number;
  readonly counter: number;
  readonly proposer: number;
  readonly value: Uint8Array | undefined;
  readonly record: number;
  readonly previous: Uint8Array | undefined;
}

function readKeyReport(reader: WireReader): KeyReportReceived {
  const m: any = { epoch: 0, counter: 0, proposer: 0, value: undefined, record: 0, previous: undefined };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.epoch = reader.varint(); break;
      case 2: m.counter = reader.varint(); break;
      case 3: m.proposer = reader.uint32(); break;
      case 4: m.value = reader.bytes(); break;
      case 5: m.record = reader.uint32(); break;
      case 6: m.previous = reader.bytes(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface KeyProposalReceived {
  readonly key: string;
  readonly ballot: BallotReceived | undefined;
  readonly value: Uint8Array;
  readonly next: number;
}

function readKeyProposal(reader: WireReader, processes: Processes): KeyProposalReceived {
  const m: any = { key: "", ballot: undefined, value: noBytes, next: 0 };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.key = reader.text(); break;
      case 2: m.ballot = readBallot(reader, processes); break;
      case 3: m.value = reader.bytes(); break;
      case 4: m.next = reader.varint(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface AcceptConditionReceived {
  readonly base: BallotReceived | undefined;
  readonly needsMark: boolean;
}

function readAcceptCondition(reader: WireReader, processes: Processes): AcceptConditionReceived {
  const m: any = { base: undefined, needsMark: false };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.base = readBallot(reader, processes); break;
      case 2: m.needsMark = reader.bool(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface ForwardedAnswerReceived {
  readonly output: Uint8Array | undefined;
  readonly tooLarge: number | undefined;
  readonly threw: string | undefined;
  readonly revision: string | undefined;
  readonly version: number;
  readonly tag: string | undefined;
}

function readForwardedAnswer(reader: WireReader): ForwardedAnswerReceived {
  const m: any = { output: undefined, tooLarge: undefined, threw: undefined, revision: undefined, version: 0, tag: undefined };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.output = reader.bytes(); break;
      case 2: m.tooLarge = checkUint(reader.double(), "tooLarge"); break;
      case 3: m.threw = reader.text(); break;
      case 4: m.revision = reader.text(); break;
      case 5: m.version = checkUint(reader.double(), "version"); break;
      case 6: m.tag = reader.text(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface MemberSetReceived {
  readonly members: readonly MemberReceived[];
  readonly cut: readonly string[];
}

function readMemberSet(reader: WireReader): MemberSetReceived {
  const m: any = { members: [], cut: [] };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.members.push(readMember(reader)); break;
      case 2: m.cut.push(reader.text()); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface JointSetsReceived {
  readonly old: readonly MemberReceived[];
  readonly new: readonly MemberReceived[];
}

function readJointSets(reader: WireReader): JointSetsReceived {
  const m: any = { old: [], new: [] };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.old.push(readMember(reader)); break;
      case 2: m.new.push(readMember(reader)); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface ChangeRecordReceived {
  readonly id: string;
  readonly epoch: number;
  readonly digest: string | undefined;
  readonly members: readonly string[];
  readonly added: readonly string[];
  readonly removed: readonly string[];
  readonly moved: readonly string[];
  readonly abortCause: string | undefined;
  readonly detail: string;
}

function readChangeRecord(reader: WireReader): ChangeRecordReceived {
  const m: any = { id: "", epoch: 0, digest: undefined, members: [], added: [], removed: [], moved: [], abortCause: undefined, detail: "" };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.id = reader.text(); break;
      case 2: m.epoch = checkUint(reader.double(), "epoch"); break;
      case 3: m.digest = reader.text(); break;
      case 4: m.members.push(reader.text()); break;
      case 5: m.added.push(reader.text()); break;
      case 6: m.removed.push(reader.text()); break;
      case 7: m.moved.push(reader.text()); break;
      case 8: m.abortCause = reader.text(); break;
      case 9: m.detail = reader.text(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

export interface MemberReceived {
  readonly name: string;
  readonly storeId: string;
  readonly peerUrl: string;
  readonly role: string;
  readonly zone: string;
  readonly neverPromote: boolean | undefined;
}

function readMember(reader: WireReader): MemberReceived {
  const m: any = { name: "", storeId: "", peerUrl: "", role: "", zone: "", neverPromote: undefined };
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.name = reader.text(); break;
      case 2: m.storeId = reader.text(); break;
      case 3: m.peerUrl = reader.text(); break;
      case 4: m.role = reader.text(); break;
      case 5: m.zone = reader.text(); break;
      case 6: m.neverPromote = reader.bool(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
}

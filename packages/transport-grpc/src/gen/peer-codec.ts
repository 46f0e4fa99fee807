// Generated from quorate/v1/peer.proto by tools/protos/peer-codec.ts. Do not edit.

import type { WireReader, WireWriter } from "@quorate/protos/contract";
import { type Copies, type CopiesReceived, readCopies, writeCopies } from "../codec/copies-codec.ts";
import type { ProcessTable, Processes } from "../codec/body-codec.ts";

const noBytes = Buffer.alloc(0);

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

export interface Filled {
  readonly refused?: readonly string[] | undefined;
}

export function writeFilled(writer: WireWriter, m: Filled): void {
  if (m.refused !== undefined) for (const item of m.refused) writer.text(1, item);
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

export interface Fetch {
  readonly keys?: readonly string[] | undefined;
  readonly bytesMax?: number | undefined;
}

export function writeFetch(writer: WireWriter, m: Fetch): void {
  if (m.keys !== undefined) for (const item of m.keys) writer.text(1, item);
  if (m.bytesMax !== undefined) writer.varint(2, m.bytesMax);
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
      case 2: m.bytesMax = reader.varint(); break;
      default: reader.skip();
    }
  }
  reader.leave(outer);
  return m;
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

export interface Relayed {
  readonly response?: Uint8Array | undefined;
}

export function writeRelayed(writer: WireWriter, m: Relayed): void {
  if (m.response !== undefined) writer.bytes(1, m.response);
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

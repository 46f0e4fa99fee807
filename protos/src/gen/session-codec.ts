// Generated from quorate/v1/session.proto by tools/protos/session-codec.ts. Do not edit.

import type { WireReader } from "../wire/wire-reader.ts";
import type { WireWriter } from "../wire/wire-writer.ts";
import { readStringEntry, writeStringMap } from "../wire/string-map.ts";

const noBytes = Buffer.alloc(0);

export interface GetRequest {
  readonly key: string;
}

export function readGetRequest(reader: WireReader, m: any = { key: "" }, isNested = true): GetRequest {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.key = reader.text(); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writeGetRequest(writer: WireWriter, m: GetRequest): void {
  if (m.key !== undefined && m.key !== "") writer.text(1, m.key);
}

export function fromWireGetRequest(wire: any): GetRequest {
  const m: any = { key: "" };
  if (wire.key != null) m.key = wire.key;
  return m;
}

export function toWireGetRequest(m: GetRequest): any {
  const wire: any = {};
  if (m.key !== undefined) wire.key = m.key;
  return wire;
}

export interface PutRequest {
  readonly key: string;
  readonly value: Uint8Array;
}

export function readPutRequest(reader: WireReader, m: any = { key: "", value: noBytes }, isNested = true): PutRequest {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.key = reader.text(); break;
      case 2: m.value = reader.bytes(); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writePutRequest(writer: WireWriter, m: PutRequest): void {
  if (m.key !== undefined && m.key !== "") writer.text(1, m.key);
  if (m.value !== undefined && m.value.length !== 0) writer.bytes(2, m.value);
}

export function fromWirePutRequest(wire: any): PutRequest {
  const m: any = { key: "", value: noBytes };
  if (wire.key != null) m.key = wire.key;
  if (wire.value != null) m.value = wire.value;
  return m;
}

export function toWirePutRequest(m: PutRequest): any {
  const wire: any = {};
  if (m.key !== undefined) wire.key = m.key;
  if (m.value !== undefined) wire.value = m.value;
  return wire;
}

export interface DeleteRequest {
  readonly key: string;
  /** If set, the delete fails with REVISION_MISMATCH unless the key has this revision. */
  readonly ifRevision: string | undefined;
}

export function readDeleteRequest(reader: WireReader, m: any = { key: "", ifRevision: undefined }, isNested = true): DeleteRequest {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.key = reader.text(); break;
      case 2: m.ifRevision = reader.text(); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writeDeleteRequest(writer: WireWriter, m: DeleteRequest): void {
  if (m.key !== undefined && m.key !== "") writer.text(1, m.key);
  if (m.ifRevision !== undefined) writer.text(2, m.ifRevision);
}

export function fromWireDeleteRequest(wire: any): DeleteRequest {
  const m: any = { key: "", ifRevision: undefined };
  if (wire.key != null) m.key = wire.key;
  if (wire.ifRevision != null) m.ifRevision = wire.ifRevision;
  return m;
}

export function toWireDeleteRequest(m: DeleteRequest): any {
  const wire: any = {};
  if (m.key !== undefined) wire.key = m.key;
  if (m.ifRevision !== undefined) wire.ifRevision = m.ifRevision;
  return wire;
}

export interface Absent {
}

export function readAbsent(reader: WireReader, m: any = {  }, isNested = true): Absent {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writeAbsent(_writer: WireWriter, _m: Absent): void {
}

export function fromWireAbsent(_wire: any): Absent {
  const m: any = {  };
  return m;
}

export function toWireAbsent(_m: Absent): any {
  const wire: any = {};
  return wire;
}

export interface CompareAndSetRequest {
  readonly key: string;
  readonly expected: { readonly kind: "revision"; readonly revision: string } | ({ readonly kind: "absent" } & Absent) | undefined;
  readonly value: Uint8Array;
}

export function readCompareAndSetRequest(reader: WireReader, m: any = { key: "", expected: undefined, value: noBytes }, isNested = true): CompareAndSetRequest {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.key = reader.text(); break;
      case 2: m.expected = { kind: "revision", revision: reader.text() }; break;
      case 3: m.expected = readAbsent(reader, m.expected?.kind === "absent" ? m.expected : { kind: "absent" }); break;
      case 4: m.value = reader.bytes(); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

let sizeCompareAndSetRequest3 = 0;
export function writeCompareAndSetRequest(writer: WireWriter, m: CompareAndSetRequest): void {
  if (m.key !== undefined && m.key !== "") writer.text(1, m.key);
  switch (m.expected?.kind) {
    case "revision": writer.text(2, m.expected.revision); break;
    case "absent": { writer.begin(3, sizeCompareAndSetRequest3); writeAbsent(writer, m.expected); sizeCompareAndSetRequest3 = writer.end(); } break;
  }
  if (m.value !== undefined && m.value.length !== 0) writer.bytes(4, m.value);
}

export function fromWireCompareAndSetRequest(wire: any): CompareAndSetRequest {
  const m: any = { key: "", expected: undefined, value: noBytes };
  if (wire.key != null) m.key = wire.key;
  if (wire.expected === "revision") m.expected = { kind: "revision", revision: wire.revision };
  if (wire.expected === "absent") m.expected = { kind: "absent", ...fromWireAbsent(wire.absent ?? {}) };
  if (wire.value != null) m.value = wire.value;
  return m;
}

export function toWireCompareAndSetRequest(m: CompareAndSetRequest): any {
  const wire: any = {};
  if (m.key !== undefined) wire.key = m.key;
  if (m.expected?.kind === "revision") wire.revision = m.expected.revision;
  if (m.expected?.kind === "absent") wire.absent = toWireAbsent(m.expected);
  if (m.value !== undefined) wire.value = m.value;
  return wire;
}

export interface ExecuteRequest {
  readonly machine: string;
  readonly id: string;
  readonly transition: string;
  /** The transition's input as JSON. Empty if it takes no input. */
  readonly inputJson: string;
  /** Only in a transaction: the `moment` that a preview returned. The transition then sees the same time and random numbers as in the preview. */
  readonly moment?: string | undefined;
}

export function readExecuteRequest(reader: WireReader, m: any = { machine: "", id: "", transition: "", inputJson: "" }, isNested = true): ExecuteRequest {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.machine = reader.text(); break;
      case 2: m.id = reader.text(); break;
      case 3: m.transition = reader.text(); break;
      case 4: m.inputJson = reader.text(); break;
      case 5: m.moment = reader.text(); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writeExecuteRequest(writer: WireWriter, m: ExecuteRequest): void {
  if (m.machine !== undefined && m.machine !== "") writer.text(1, m.machine);
  if (m.id !== undefined && m.id !== "") writer.text(2, m.id);
  if (m.transition !== undefined && m.transition !== "") writer.text(3, m.transition);
  if (m.inputJson !== undefined && m.inputJson !== "") writer.text(4, m.inputJson);
  if (m.moment !== undefined) writer.text(5, m.moment);
}

export function fromWireExecuteRequest(wire: any): ExecuteRequest {
  const m: any = { machine: "", id: "", transition: "", inputJson: "" };
  if (wire.machine != null) m.machine = wire.machine;
  if (wire.id != null) m.id = wire.id;
  if (wire.transition != null) m.transition = wire.transition;
  if (wire.inputJson != null) m.inputJson = wire.inputJson;
  if (wire.moment != null) m.moment = wire.moment;
  return m;
}

export function toWireExecuteRequest(m: ExecuteRequest): any {
  const wire: any = {};
  if (m.machine !== undefined) wire.machine = m.machine;
  if (m.id !== undefined) wire.id = m.id;
  if (m.transition !== undefined) wire.transition = m.transition;
  if (m.inputJson !== undefined) wire.inputJson = m.inputJson;
  if (m.moment !== undefined) wire.moment = m.moment;
  return wire;
}

export interface GetStateRequest {
  readonly machine: string;
  readonly id: string;
}

export function readGetStateRequest(reader: WireReader, m: any = { machine: "", id: "" }, isNested = true): GetStateRequest {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.machine = reader.text(); break;
      case 2: m.id = reader.text(); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writeGetStateRequest(writer: WireWriter, m: GetStateRequest): void {
  if (m.machine !== undefined && m.machine !== "") writer.text(1, m.machine);
  if (m.id !== undefined && m.id !== "") writer.text(2, m.id);
}

export function fromWireGetStateRequest(wire: any): GetStateRequest {
  const m: any = { machine: "", id: "" };
  if (wire.machine != null) m.machine = wire.machine;
  if (wire.id != null) m.id = wire.id;
  return m;
}

export function toWireGetStateRequest(m: GetStateRequest): any {
  const wire: any = {};
  if (m.machine !== undefined) wire.machine = m.machine;
  if (m.id !== undefined) wire.id = m.id;
  return wire;
}

export interface DeleteStateRequest {
  readonly machine: string;
  readonly id: string;
  /** If set, the delete fails with REVISION_MISMATCH unless the instance has this revision. */
  readonly ifRevision: string | undefined;
}

export function readDeleteStateRequest(reader: WireReader, m: any = { machine: "", id: "", ifRevision: undefined }, isNested = true): DeleteStateRequest {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.machine = reader.text(); break;
      case 2: m.id = reader.text(); break;
      case 3: m.ifRevision = reader.text(); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writeDeleteStateRequest(writer: WireWriter, m: DeleteStateRequest): void {
  if (m.machine !== undefined && m.machine !== "") writer.text(1, m.machine);
  if (m.id !== undefined && m.id !== "") writer.text(2, m.id);
  if (m.ifRevision !== undefined) writer.text(3, m.ifRevision);
}

export function fromWireDeleteStateRequest(wire: any): DeleteStateRequest {
  const m: any = { machine: "", id: "", ifRevision: undefined };
  if (wire.machine != null) m.machine = wire.machine;
  if (wire.id != null) m.id = wire.id;
  if (wire.ifRevision != null) m.ifRevision = wire.ifRevision;
  return m;
}

export function toWireDeleteStateRequest(m: DeleteStateRequest): any {
  const wire: any = {};
  if (m.machine !== undefined) wire.machine = m.machine;
  if (m.id !== undefined) wire.id = m.id;
  if (m.ifRevision !== undefined) wire.ifRevision = m.ifRevision;
  return wire;
}

export interface ListRequest {
  /** Lists only keys with this prefix. Empty lists all keys. */
  readonly prefix: string;
  /** Lists only keys after this one. To paginate, pass `next` from the previous page. All pages then show one snapshot. If a page fails with RANGE_CHANGED, the node that took the snapshot has lost it, and the list must start again. */
  readonly after: string;
  /** The maximum number of entries: 1000 by default, at most 10000. A page is also limited to 1 MiB. If the first request sets it, the snapshot ends after that many entries, and `next` starts another one. */
  readonly limit: number;
  /** Omits the values. */
  readonly keysOnly: boolean;
  /** Lists in descending order. `after` and `next` then refer to that order. */
  readonly reverse: boolean;
  /** Makes `limit` only the size of a page, so that one snapshot covers all of them. The first request must not set `after`. */
  readonly snapshot: boolean;
  /** Must be empty. */
  readonly mark: string;
  /** Reads these keys (at most 128) atomically instead of a range. Keys that do not exist are omitted. Do not combine with any other field except `keys_only`. */
  readonly keys: readonly string[];
  /** Sets `ttl_ms` in every entry. Do not combine with `keys` or `keys_only`. */
  readonly withTtl?: boolean | undefined;
  /** Reads each key at some moment during its page. Such a list starts sooner, never pauses writes, and survives the loss of its node, but may show part of a transaction. */
  readonly noSnapshot?: boolean | undefined;
  /** Frees the snapshot that `after` continues, and returns no entries. Send it when you leave a list before its end. Otherwise the node keeps the snapshot until it expires, or its space is needed. */
  readonly release?: boolean | undefined;
}

export function readListRequest(reader: WireReader, m: any = { prefix: "", after: "", limit: 0, keysOnly: false, reverse: false, snapshot: false, mark: "", keys: [] }, isNested = true): ListRequest {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.prefix = reader.text(); break;
      case 2: m.after = reader.text(); break;
      case 3: m.limit = reader.varint(); break;
      case 4: m.keysOnly = reader.bool(); break;
      case 5: m.reverse = reader.bool(); break;
      case 6: m.snapshot = reader.bool(); break;
      case 7: m.mark = reader.text(); break;
      case 8: reader.countElement(); m.keys.push(reader.text()); break;
      case 9: { const value = reader.bool(); if (value !== false) m.withTtl = value; else delete m.withTtl; } break;
      case 10: { const value = reader.bool(); if (value !== false) m.noSnapshot = value; else delete m.noSnapshot; } break;
      case 11: { const value = reader.bool(); if (value !== false) m.release = value; else delete m.release; } break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writeListRequest(writer: WireWriter, m: ListRequest): void {
  if (m.prefix !== undefined && m.prefix !== "") writer.text(1, m.prefix);
  if (m.after !== undefined && m.after !== "") writer.text(2, m.after);
  if (m.limit !== undefined && m.limit !== 0) writer.varint(3, m.limit);
  if (m.keysOnly !== undefined && m.keysOnly !== false) writer.bool(4, m.keysOnly);
  if (m.reverse !== undefined && m.reverse !== false) writer.bool(5, m.reverse);
  if (m.snapshot !== undefined && m.snapshot !== false) writer.bool(6, m.snapshot);
  if (m.mark !== undefined && m.mark !== "") writer.text(7, m.mark);
  if (m.keys !== undefined) for (const item of m.keys) writer.text(8, item);
  if (m.withTtl !== undefined && m.withTtl !== false) writer.bool(9, m.withTtl);
  if (m.noSnapshot !== undefined && m.noSnapshot !== false) writer.bool(10, m.noSnapshot);
  if (m.release !== undefined && m.release !== false) writer.bool(11, m.release);
}

export function fromWireListRequest(wire: any): ListRequest {
  const m: any = { prefix: "", after: "", limit: 0, keysOnly: false, reverse: false, snapshot: false, mark: "", keys: [] };
  if (wire.prefix != null) m.prefix = wire.prefix;
  if (wire.after != null) m.after = wire.after;
  if (wire.limit != null) m.limit = wire.limit;
  if (wire.keysOnly != null) m.keysOnly = wire.keysOnly;
  if (wire.reverse != null) m.reverse = wire.reverse;
  if (wire.snapshot != null) m.snapshot = wire.snapshot;
  if (wire.mark != null) m.mark = wire.mark;
  if (wire.keys?.length) m.keys = wire.keys.map((item: any) => item);
  if (wire.withTtl != null && wire.withTtl !== false) m.withTtl = wire.withTtl;
  if (wire.noSnapshot != null && wire.noSnapshot !== false) m.noSnapshot = wire.noSnapshot;
  if (wire.release != null && wire.release !== false) m.release = wire.release;
  return m;
}

export function toWireListRequest(m: ListRequest): any {
  const wire: any = {};
  if (m.prefix !== undefined) wire.prefix = m.prefix;
  if (m.after !== undefined) wire.after = m.after;
  if (m.limit !== undefined) wire.limit = m.limit;
  if (m.keysOnly !== undefined) wire.keysOnly = m.keysOnly;
  if (m.reverse !== undefined) wire.reverse = m.reverse;
  if (m.snapshot !== undefined) wire.snapshot = m.snapshot;
  if (m.mark !== undefined) wire.mark = m.mark;
  if (m.keys !== undefined) wire.keys = m.keys.map((item) => item);
  if (m.withTtl !== undefined && m.withTtl !== false) wire.withTtl = m.withTtl;
  if (m.noSnapshot !== undefined && m.noSnapshot !== false) wire.noSnapshot = m.noSnapshot;
  if (m.release !== undefined && m.release !== false) wire.release = m.release;
  return wire;
}

export interface ListStatesRequest {
  readonly machine: string;
  /** Lists only IDs after this one. See ListRequest.after. */
  readonly after: string;
  /** See ListRequest.limit. */
  readonly limit: number;
  /** Lists only IDs with this prefix. Empty lists all instances. */
  readonly prefix: string;
  /** See ListRequest.reverse. */
  readonly reverse: boolean;
  /** See ListRequest.snapshot. */
  readonly snapshot: boolean;
  /** See ListRequest.mark. */
  readonly mark: string;
  /** See ListRequest.no_snapshot. */
  readonly noSnapshot?: boolean | undefined;
  /** See ListRequest.release. */
  readonly release?: boolean | undefined;
}

export function readListStatesRequest(reader: WireReader, m: any = { machine: "", after: "", limit: 0, prefix: "", reverse: false, snapshot: false, mark: "" }, isNested = true): ListStatesRequest {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.machine = reader.text(); break;
      case 2: m.after = reader.text(); break;
      case 3: m.limit = reader.varint(); break;
      case 4: m.prefix = reader.text(); break;
      case 5: m.reverse = reader.bool(); break;
      case 6: m.snapshot = reader.bool(); break;
      case 7: m.mark = reader.text(); break;
      case 8: { const value = reader.bool(); if (value !== false) m.noSnapshot = value; else delete m.noSnapshot; } break;
      case 9: { const value = reader.bool(); if (value !== false) m.release = value; else delete m.release; } break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writeListStatesRequest(writer: WireWriter, m: ListStatesRequest): void {
  if (m.machine !== undefined && m.machine !== "") writer.text(1, m.machine);
  if (m.after !== undefined && m.after !== "") writer.text(2, m.after);
  if (m.limit !== undefined && m.limit !== 0) writer.varint(3, m.limit);
  if (m.prefix !== undefined && m.prefix !== "") writer.text(4, m.prefix);
  if (m.reverse !== undefined && m.reverse !== false) writer.bool(5, m.reverse);
  if (m.snapshot !== undefined && m.snapshot !== false) writer.bool(6, m.snapshot);
  if (m.mark !== undefined && m.mark !== "") writer.text(7, m.mark);
  if (m.noSnapshot !== undefined && m.noSnapshot !== false) writer.bool(8, m.noSnapshot);
  if (m.release !== undefined && m.release !== false) writer.bool(9, m.release);
}

export function fromWireListStatesRequest(wire: any): ListStatesRequest {
  const m: any = { machine: "", after: "", limit: 0, prefix: "", reverse: false, snapshot: false, mark: "" };
  if (wire.machine != null) m.machine = wire.machine;
  if (wire.after != null) m.after = wire.after;
  if (wire.limit != null) m.limit = wire.limit;
  if (wire.prefix != null) m.prefix = wire.prefix;
  if (wire.reverse != null) m.reverse = wire.reverse;
  if (wire.snapshot != null) m.snapshot = wire.snapshot;
  if (wire.mark != null) m.mark = wire.mark;
  if (wire.noSnapshot != null && wire.noSnapshot !== false) m.noSnapshot = wire.noSnapshot;
  if (wire.release != null && wire.release !== false) m.release = wire.release;
  return m;
}

export function toWireListStatesRequest(m: ListStatesRequest): any {
  const wire: any = {};
  if (m.machine !== undefined) wire.machine = m.machine;
  if (m.after !== undefined) wire.after = m.after;
  if (m.limit !== undefined) wire.limit = m.limit;
  if (m.prefix !== undefined) wire.prefix = m.prefix;
  if (m.reverse !== undefined) wire.reverse = m.reverse;
  if (m.snapshot !== undefined) wire.snapshot = m.snapshot;
  if (m.mark !== undefined) wire.mark = m.mark;
  if (m.noSnapshot !== undefined && m.noSnapshot !== false) wire.noSnapshot = m.noSnapshot;
  if (m.release !== undefined && m.release !== false) wire.release = m.release;
  return wire;
}

/** Compares the current state of a key or state machine instance with a target. For example, GREATER with `version` 3 succeeds if the current version is greater than 3. */
export interface TxnCompare {
  readonly result: "EQUAL" | "GREATER" | "LESS" | "NOT_EQUAL" | undefined;
  /** Set either `key`, or `machine` and `id` for a state machine instance. */
  readonly key: string;
  readonly machine: string;
  readonly id: string;
  readonly target: { readonly kind: "revision"; readonly revision: string } | { readonly kind: "version"; readonly version: number } | { readonly kind: "value"; readonly value: Uint8Array } | ({ readonly kind: "absent" } & Absent) | undefined;
}

export function readTxnCompare(reader: WireReader, m: any = { result: "EQUAL", key: "", machine: "", id: "", target: undefined }, isNested = true): TxnCompare {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.result = ({"0":"EQUAL","1":"GREATER","2":"LESS","3":"NOT_EQUAL"} as Record<number, string>)[reader.varint()]; break;
      case 2: m.key = reader.text(); break;
      case 3: m.machine = reader.text(); break;
      case 4: m.id = reader.text(); break;
      case 5: m.target = { kind: "revision", revision: reader.text() }; break;
      case 6: m.target = { kind: "version", version: reader.varint() }; break;
      case 7: m.target = { kind: "value", value: reader.bytes() }; break;
      case 8: m.target = readAbsent(reader, m.target?.kind === "absent" ? m.target : { kind: "absent" }); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

let sizeTxnCompare8 = 0;
export function writeTxnCompare(writer: WireWriter, m: TxnCompare): void {
  if (m.result !== undefined && m.result !== "EQUAL") writer.varint(1, {"EQUAL":0,"GREATER":1,"LESS":2,"NOT_EQUAL":3}[m.result!]);
  if (m.key !== undefined && m.key !== "") writer.text(2, m.key);
  if (m.machine !== undefined && m.machine !== "") writer.text(3, m.machine);
  if (m.id !== undefined && m.id !== "") writer.text(4, m.id);
  switch (m.target?.kind) {
    case "revision": writer.text(5, m.target.revision); break;
    case "version": writer.varint(6, m.target.version); break;
    case "value": writer.bytes(7, m.target.value); break;
    case "absent": { writer.begin(8, sizeTxnCompare8); writeAbsent(writer, m.target); sizeTxnCompare8 = writer.end(); } break;
  }
}

export function fromWireTxnCompare(wire: any): TxnCompare {
  const m: any = { result: "EQUAL", key: "", machine: "", id: "", target: undefined };
  if (wire.result != null) m.result = (typeof wire.result === "string" ? wire.result : undefined);
  if (wire.key != null) m.key = wire.key;
  if (wire.machine != null) m.machine = wire.machine;
  if (wire.id != null) m.id = wire.id;
  if (wire.target === "revision") m.target = { kind: "revision", revision: wire.revision };
  if (wire.target === "version") m.target = { kind: "version", version: Number(wire.version) };
  if (wire.target === "value") m.target = { kind: "value", value: wire.value };
  if (wire.target === "absent") m.target = { kind: "absent", ...fromWireAbsent(wire.absent ?? {}) };
  return m;
}

export function toWireTxnCompare(m: TxnCompare): any {
  const wire: any = {};
  if (m.result !== undefined) wire.result = m.result;
  if (m.key !== undefined) wire.key = m.key;
  if (m.machine !== undefined) wire.machine = m.machine;
  if (m.id !== undefined) wire.id = m.id;
  if (m.target?.kind === "revision") wire.revision = m.target.revision;
  if (m.target?.kind === "version") wire.version = m.target.version;
  if (m.target?.kind === "value") wire.value = m.target.value;
  if (m.target?.kind === "absent") wire.absent = toWireAbsent(m.target);
  return wire;
}

/** A put in a transaction that sets the key's expiry, which is required. */
export interface ExpiringPutRequest {
  readonly key: string;
  readonly value: Uint8Array;
  readonly expiry: { readonly kind: "lease"; readonly lease: string } | { readonly kind: "ttlMs"; readonly ttlMs: number } | ({ readonly kind: "noExpiry" } & Absent) | undefined;
}

export function readExpiringPutRequest(reader: WireReader, m: any = { key: "", value: noBytes, expiry: undefined }, isNested = true): ExpiringPutRequest {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.key = reader.text(); break;
      case 2: m.value = reader.bytes(); break;
      case 3: m.expiry = { kind: "lease", lease: reader.text() }; break;
      case 4: m.expiry = { kind: "ttlMs", ttlMs: reader.varint() }; break;
      case 5: m.expiry = readAbsent(reader, m.expiry?.kind === "noExpiry" ? m.expiry : { kind: "noExpiry" }); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

let sizeExpiringPutRequest5 = 0;
export function writeExpiringPutRequest(writer: WireWriter, m: ExpiringPutRequest): void {
  if (m.key !== undefined && m.key !== "") writer.text(1, m.key);
  if (m.value !== undefined && m.value.length !== 0) writer.bytes(2, m.value);
  switch (m.expiry?.kind) {
    case "lease": writer.text(3, m.expiry.lease); break;
    case "ttlMs": writer.varint(4, m.expiry.ttlMs); break;
    case "noExpiry": { writer.begin(5, sizeExpiringPutRequest5); writeAbsent(writer, m.expiry); sizeExpiringPutRequest5 = writer.end(); } break;
  }
}

export function fromWireExpiringPutRequest(wire: any): ExpiringPutRequest {
  const m: any = { key: "", value: noBytes, expiry: undefined };
  if (wire.key != null) m.key = wire.key;
  if (wire.value != null) m.value = wire.value;
  if (wire.expiry === "lease") m.expiry = { kind: "lease", lease: wire.lease };
  if (wire.expiry === "ttlMs") m.expiry = { kind: "ttlMs", ttlMs: Number(wire.ttlMs) };
  if (wire.expiry === "noExpiry") m.expiry = { kind: "noExpiry", ...fromWireAbsent(wire.noExpiry ?? {}) };
  return m;
}

export function toWireExpiringPutRequest(m: ExpiringPutRequest): any {
  const wire: any = {};
  if (m.key !== undefined) wire.key = m.key;
  if (m.value !== undefined) wire.value = m.value;
  if (m.expiry?.kind === "lease") wire.lease = m.expiry.lease;
  if (m.expiry?.kind === "ttlMs") wire.ttlMs = m.expiry.ttlMs;
  if (m.expiry?.kind === "noExpiry") wire.noExpiry = toWireAbsent(m.expiry);
  return wire;
}

/** One operation in a transaction. The field numbers match those of SessionRequest. */
export type TxnOperation = ({ readonly kind: "get" } & GetRequest) | ({ readonly kind: "put" } & PutRequest) | ({ readonly kind: "delete" } & DeleteRequest) | ({ readonly kind: "execute" } & ExecuteRequest) | ({ readonly kind: "readState" } & GetStateRequest) | ({ readonly kind: "deleteState" } & DeleteStateRequest) | ({ readonly kind: "expiringPut" } & ExpiringPutRequest) | undefined;

export function readTxnOperation(reader: WireReader, m: any, isNested = true): TxnOperation {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 3: m = readGetRequest(reader, m?.kind === "get" ? m : { kind: "get", key: "" }); break;
      case 4: m = readPutRequest(reader, m?.kind === "put" ? m : { kind: "put", key: "", value: noBytes }); break;
      case 5: m = readDeleteRequest(reader, m?.kind === "delete" ? m : { kind: "delete", key: "", ifRevision: undefined }); break;
      case 7: m = readExecuteRequest(reader, m?.kind === "execute" ? m : { kind: "execute", machine: "", id: "", transition: "", inputJson: "" }); break;
      case 8: m = readGetStateRequest(reader, m?.kind === "readState" ? m : { kind: "readState", machine: "", id: "" }); break;
      case 9: m = readDeleteStateRequest(reader, m?.kind === "deleteState" ? m : { kind: "deleteState", machine: "", id: "", ifRevision: undefined }); break;
      case 15: m = readExpiringPutRequest(reader, m?.kind === "expiringPut" ? m : { kind: "expiringPut", key: "", value: noBytes, expiry: undefined }); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

let sizeTxnOperation3 = 0;
let sizeTxnOperation4 = 0;
let sizeTxnOperation5 = 0;
let sizeTxnOperation7 = 0;
let sizeTxnOperation8 = 0;
let sizeTxnOperation9 = 0;
let sizeTxnOperation15 = 0;
export function writeTxnOperation(writer: WireWriter, m: TxnOperation): void {
  switch (m?.kind) {
    case "get": { writer.begin(3, sizeTxnOperation3); writeGetRequest(writer, m); sizeTxnOperation3 = writer.end(); } break;
    case "put": { writer.begin(4, sizeTxnOperation4); writePutRequest(writer, m); sizeTxnOperation4 = writer.end(); } break;
    case "delete": { writer.begin(5, sizeTxnOperation5); writeDeleteRequest(writer, m); sizeTxnOperation5 = writer.end(); } break;
    case "execute": { writer.begin(7, sizeTxnOperation7); writeExecuteRequest(writer, m); sizeTxnOperation7 = writer.end(); } break;
    case "readState": { writer.begin(8, sizeTxnOperation8); writeGetStateRequest(writer, m); sizeTxnOperation8 = writer.end(); } break;
    case "deleteState": { writer.begin(9, sizeTxnOperation9); writeDeleteStateRequest(writer, m); sizeTxnOperation9 = writer.end(); } break;
    case "expiringPut": { writer.begin(15, sizeTxnOperation15); writeExpiringPutRequest(writer, m); sizeTxnOperation15 = writer.end(); } break;
  }
}

export function fromWireTxnOperation(wire: any): TxnOperation {
  let m: any;
  if (wire.operation === "get") m = { kind: "get", ...fromWireGetRequest(wire.get ?? {}) };
  if (wire.operation === "put") m = { kind: "put", ...fromWirePutRequest(wire.put ?? {}) };
  if (wire.operation === "delete") m = { kind: "delete", ...fromWireDeleteRequest(wire.delete ?? {}) };
  if (wire.operation === "execute") m = { kind: "execute", ...fromWireExecuteRequest(wire.execute ?? {}) };
  if (wire.operation === "readState") m = { kind: "readState", ...fromWireGetStateRequest(wire.readState ?? {}) };
  if (wire.operation === "deleteState") m = { kind: "deleteState", ...fromWireDeleteStateRequest(wire.deleteState ?? {}) };
  if (wire.operation === "expiringPut") m = { kind: "expiringPut", ...fromWireExpiringPutRequest(wire.expiringPut ?? {}) };
  return m;
}

export function toWireTxnOperation(m: TxnOperation): any {
  const wire: any = {};
  if (m?.kind === "get") wire.get = toWireGetRequest(m);
  if (m?.kind === "put") wire.put = toWirePutRequest(m);
  if (m?.kind === "delete") wire.delete = toWireDeleteRequest(m);
  if (m?.kind === "execute") wire.execute = toWireExecuteRequest(m);
  if (m?.kind === "readState") wire.readState = toWireGetStateRequest(m);
  if (m?.kind === "deleteState") wire.deleteState = toWireDeleteStateRequest(m);
  if (m?.kind === "expiringPut") wire.expiringPut = toWireExpiringPutRequest(m);
  return wire;
}

/** If the comparisons fail, the node reserves the compared keys for the next attempt: younger transactions that write them are delayed until that attempt has run, or for `reserve_ms`. */
export interface TxnRetry {
  /** The same for all attempts of one read-modify-write, and unique to it. 1 to 64 bytes. */
  readonly id: string;
  /** The time since the first attempt began. */
  readonly ageMs: number;
  /** How long the client needs to send its next attempt. The node reserves the keys for at most 1,000 ms. */
  readonly reserveMs: number;
}

export function readTxnRetry(reader: WireReader, m: any = { id: "", ageMs: 0, reserveMs: 0 }, isNested = true): TxnRetry {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.id = reader.text(); break;
      case 2: m.ageMs = reader.varint(); break;
      case 3: m.reserveMs = reader.varint(); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writeTxnRetry(writer: WireWriter, m: TxnRetry): void {
  if (m.id !== undefined && m.id !== "") writer.text(1, m.id);
  if (m.ageMs !== undefined && m.ageMs !== 0) writer.varint(2, m.ageMs);
  if (m.reserveMs !== undefined && m.reserveMs !== 0) writer.varint(3, m.reserveMs);
}

export function fromWireTxnRetry(wire: any): TxnRetry {
  const m: any = { id: "", ageMs: 0, reserveMs: 0 };
  if (wire.id != null) m.id = wire.id;
  if (wire.ageMs != null) m.ageMs = wire.ageMs;
  if (wire.reserveMs != null) m.reserveMs = wire.reserveMs;
  return m;
}

export function toWireTxnRetry(m: TxnRetry): any {
  const wire: any = {};
  if (m.id !== undefined) wire.id = m.id;
  if (m.ageMs !== undefined) wire.ageMs = m.ageMs;
  if (m.reserveMs !== undefined) wire.reserveMs = m.reserveMs;
  return wire;
}

export interface TxnRequest {
  /** The comparisons, at most 128. */
  readonly compare: readonly TxnCompare[];
  /** The operations to run, in order, if every comparison succeeds. Each operation sees the effects of the earlier ones. At most 128. */
  readonly success: readonly TxnOperation[];
  /** The operations to run, in order, if any comparison fails. At most 128. */
  readonly failure: readonly TxnOperation[];
  /** Dry run: returns the results without changing anything. */
  readonly preview: boolean;
  /** Set when a read-modify-write is retried after conflicts, to give it priority on its node. It affects only the order in which transactions run. If `success` is a single put and there is no idempotency key, its result has the new revision. */
  readonly retry?: TxnRetry | undefined;
}

export function readTxnRequest(reader: WireReader, m: any = { compare: [], success: [], failure: [], preview: false }, isNested = true): TxnRequest {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: reader.countElement(); m.compare.push(readTxnCompare(reader, { result: "EQUAL", key: "", machine: "", id: "", target: undefined })); break;
      case 2: reader.countElement(); m.success.push(readTxnOperation(reader, undefined)); break;
      case 3: reader.countElement(); m.failure.push(readTxnOperation(reader, undefined)); break;
      case 4: m.preview = reader.bool(); break;
      case 5: m.retry = readTxnRetry(reader, m.retry ?? { id: "", ageMs: 0, reserveMs: 0 }); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

let sizeTxnRequest1 = 0;
let sizeTxnRequest2 = 0;
let sizeTxnRequest3 = 0;
let sizeTxnRequest5 = 0;
export function writeTxnRequest(writer: WireWriter, m: TxnRequest): void {
  if (m.compare !== undefined) for (const item of m.compare) { writer.begin(1, sizeTxnRequest1); writeTxnCompare(writer, item); sizeTxnRequest1 = writer.end(); }
  if (m.success !== undefined) for (const item of m.success) { writer.begin(2, sizeTxnRequest2); writeTxnOperation(writer, item); sizeTxnRequest2 = writer.end(); }
  if (m.failure !== undefined) for (const item of m.failure) { writer.begin(3, sizeTxnRequest3); writeTxnOperation(writer, item); sizeTxnRequest3 = writer.end(); }
  if (m.preview !== undefined && m.preview !== false) writer.bool(4, m.preview);
  if (m.retry !== undefined) { writer.begin(5, sizeTxnRequest5); writeTxnRetry(writer, m.retry); sizeTxnRequest5 = writer.end(); }
}

export function fromWireTxnRequest(wire: any): TxnRequest {
  const m: any = { compare: [], success: [], failure: [], preview: false };
  if (wire.compare?.length) m.compare = wire.compare.map((item: any) => fromWireTxnCompare(item));
  if (wire.success?.length) m.success = wire.success.map((item: any) => fromWireTxnOperation(item));
  if (wire.failure?.length) m.failure = wire.failure.map((item: any) => fromWireTxnOperation(item));
  if (wire.preview != null) m.preview = wire.preview;
  if (wire.retry != null) m.retry = fromWireTxnRetry(wire.retry);
  return m;
}

export function toWireTxnRequest(m: TxnRequest): any {
  const wire: any = {};
  if (m.compare !== undefined) wire.compare = m.compare.map((item) => toWireTxnCompare(item));
  if (m.success !== undefined) wire.success = m.success.map((item) => toWireTxnOperation(item));
  if (m.failure !== undefined) wire.failure = m.failure.map((item) => toWireTxnOperation(item));
  if (m.preview !== undefined) wire.preview = m.preview;
  if (m.retry !== undefined) wire.retry = toWireTxnRetry(m.retry);
  return wire;
}

export interface TxnOnceRequest {
  /** 1 to 255 bytes of UTF-8, unique to this transaction. Reusing the key for a different transaction is rejected. */
  readonly idempotencyKey: string;
  readonly txn: TxnRequest | undefined;
}

export function readTxnOnceRequest(reader: WireReader, m: any = { idempotencyKey: "", txn: undefined }, isNested = true): TxnOnceRequest {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.idempotencyKey = reader.text(); break;
      case 2: m.txn = readTxnRequest(reader, m.txn ?? { compare: [], success: [], failure: [], preview: false }); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

let sizeTxnOnceRequest2 = 0;
export function writeTxnOnceRequest(writer: WireWriter, m: TxnOnceRequest): void {
  if (m.idempotencyKey !== undefined && m.idempotencyKey !== "") writer.text(1, m.idempotencyKey);
  if (m.txn !== undefined) { writer.begin(2, sizeTxnOnceRequest2); writeTxnRequest(writer, m.txn); sizeTxnOnceRequest2 = writer.end(); }
}

export function fromWireTxnOnceRequest(wire: any): TxnOnceRequest {
  const m: any = { idempotencyKey: "", txn: undefined };
  if (wire.idempotencyKey != null) m.idempotencyKey = wire.idempotencyKey;
  if (wire.txn != null) m.txn = fromWireTxnRequest(wire.txn);
  return m;
}

export function toWireTxnOnceRequest(m: TxnOnceRequest): any {
  const wire: any = {};
  if (m.idempotencyKey !== undefined) wire.idempotencyKey = m.idempotencyKey;
  if (m.txn !== undefined) wire.txn = toWireTxnRequest(m.txn);
  return wire;
}

export interface WriteRequest {
  readonly key: string;
  readonly value: Uint8Array;
  /** If the condition does not hold, the write fails with REVISION_MISMATCH or KEY_EXISTS. */
  readonly expected: { readonly kind: "revision"; readonly revision: string } | ({ readonly kind: "absent" } & Absent) | undefined;
  /** Without an expiry, a write with a condition keeps the key's TTL or lease, and any other removes it. */
  readonly expiry: { readonly kind: "lease"; readonly lease: string } | { readonly kind: "ttlMs"; readonly ttlMs: number } | ({ readonly kind: "noExpiry" } & Absent) | undefined;
  /** Applies the write at most once; see TxnOnce. A retry does not restart the TTL. The response has no revision. */
  readonly idempotencyKey: string | undefined;
}

export function readWriteRequest(reader: WireReader, m: any = { key: "", value: noBytes, expected: undefined, expiry: undefined, idempotencyKey: undefined }, isNested = true): WriteRequest {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.key = reader.text(); break;
      case 2: m.value = reader.bytes(); break;
      case 3: m.expected = { kind: "revision", revision: reader.text() }; break;
      case 4: m.expected = readAbsent(reader, m.expected?.kind === "absent" ? m.expected : { kind: "absent" }); break;
      case 5: m.expiry = { kind: "lease", lease: reader.text() }; break;
      case 6: m.expiry = { kind: "ttlMs", ttlMs: reader.varint() }; break;
      case 8: m.expiry = readAbsent(reader, m.expiry?.kind === "noExpiry" ? m.expiry : { kind: "noExpiry" }); break;
      case 7: m.idempotencyKey = reader.text(); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

let sizeWriteRequest4 = 0;
let sizeWriteRequest8 = 0;
export function writeWriteRequest(writer: WireWriter, m: WriteRequest): void {
  if (m.key !== undefined && m.key !== "") writer.text(1, m.key);
  if (m.value !== undefined && m.value.length !== 0) writer.bytes(2, m.value);
  switch (m.expected?.kind) {
    case "revision": writer.text(3, m.expected.revision); break;
    case "absent": { writer.begin(4, sizeWriteRequest4); writeAbsent(writer, m.expected); sizeWriteRequest4 = writer.end(); } break;
  }
  switch (m.expiry?.kind) {
    case "lease": writer.text(5, m.expiry.lease); break;
    case "ttlMs": writer.varint(6, m.expiry.ttlMs); break;
    case "noExpiry": { writer.begin(8, sizeWriteRequest8); writeAbsent(writer, m.expiry); sizeWriteRequest8 = writer.end(); } break;
  }
  if (m.idempotencyKey !== undefined) writer.text(7, m.idempotencyKey);
}

export function fromWireWriteRequest(wire: any): WriteRequest {
  const m: any = { key: "", value: noBytes, expected: undefined, expiry: undefined, idempotencyKey: undefined };
  if (wire.key != null) m.key = wire.key;
  if (wire.value != null) m.value = wire.value;
  if (wire.expected === "revision") m.expected = { kind: "revision", revision: wire.revision };
  if (wire.expected === "absent") m.expected = { kind: "absent", ...fromWireAbsent(wire.absent ?? {}) };
  if (wire.expiry === "lease") m.expiry = { kind: "lease", lease: wire.lease };
  if (wire.expiry === "ttlMs") m.expiry = { kind: "ttlMs", ttlMs: Number(wire.ttlMs) };
  if (wire.expiry === "noExpiry") m.expiry = { kind: "noExpiry", ...fromWireAbsent(wire.noExpiry ?? {}) };
  if (wire.idempotencyKey != null) m.idempotencyKey = wire.idempotencyKey;
  return m;
}

export function toWireWriteRequest(m: WriteRequest): any {
  const wire: any = {};
  if (m.key !== undefined) wire.key = m.key;
  if (m.value !== undefined) wire.value = m.value;
  if (m.expected?.kind === "revision") wire.revision = m.expected.revision;
  if (m.expected?.kind === "absent") wire.absent = toWireAbsent(m.expected);
  if (m.expiry?.kind === "lease") wire.lease = m.expiry.lease;
  if (m.expiry?.kind === "ttlMs") wire.ttlMs = m.expiry.ttlMs;
  if (m.expiry?.kind === "noExpiry") wire.noExpiry = toWireAbsent(m.expiry);
  if (m.idempotencyKey !== undefined) wire.idempotencyKey = m.idempotencyKey;
  return wire;
}

export interface EffectCompleteRequest {
  readonly machine: string;
  readonly id: string;
  readonly effectId: string;
  /** The output as JSON, at most 128 KiB. Empty if there is none. */
  readonly outputJson: string;
  /** The attempt that succeeded, which then stops counting towards its limit. Default: the current attempt. */
  readonly claim: string;
  /** The worker's version, as in Poll, which determines the format of the output. Default: that of the effect. */
  readonly version: number;
}

export function readEffectCompleteRequest(reader: WireReader, m: any = { machine: "", id: "", effectId: "", outputJson: "", claim: "", version: 0 }, isNested = true): EffectCompleteRequest {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.machine = reader.text(); break;
      case 2: m.id = reader.text(); break;
      case 3: m.effectId = reader.text(); break;
      case 4: m.outputJson = reader.text(); break;
      case 5: m.claim = reader.text(); break;
      case 15: m.version = reader.varint(); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writeEffectCompleteRequest(writer: WireWriter, m: EffectCompleteRequest): void {
  if (m.machine !== undefined && m.machine !== "") writer.text(1, m.machine);
  if (m.id !== undefined && m.id !== "") writer.text(2, m.id);
  if (m.effectId !== undefined && m.effectId !== "") writer.text(3, m.effectId);
  if (m.outputJson !== undefined && m.outputJson !== "") writer.text(4, m.outputJson);
  if (m.claim !== undefined && m.claim !== "") writer.text(5, m.claim);
  if (m.version !== undefined && m.version !== 0) writer.varint(15, m.version);
}

export function fromWireEffectCompleteRequest(wire: any): EffectCompleteRequest {
  const m: any = { machine: "", id: "", effectId: "", outputJson: "", claim: "", version: 0 };
  if (wire.machine != null) m.machine = wire.machine;
  if (wire.id != null) m.id = wire.id;
  if (wire.effectId != null) m.effectId = wire.effectId;
  if (wire.outputJson != null) m.outputJson = wire.outputJson;
  if (wire.claim != null) m.claim = wire.claim;
  if (wire.version != null) m.version = Number(wire.version);
  return m;
}

export function toWireEffectCompleteRequest(m: EffectCompleteRequest): any {
  const wire: any = {};
  if (m.machine !== undefined) wire.machine = m.machine;
  if (m.id !== undefined) wire.id = m.id;
  if (m.effectId !== undefined) wire.effectId = m.effectId;
  if (m.outputJson !== undefined) wire.outputJson = m.outputJson;
  if (m.claim !== undefined) wire.claim = m.claim;
  if (m.version !== undefined) wire.version = m.version;
  return wire;
}

export interface EffectClaim {
  /** The ID of the instance. */
  readonly id: string;
  readonly claim: string;
  /** The handler has finished and its result is being reported, so the node need not check for a cancellation. */
  readonly finished: boolean;
  /** The handler has not started yet, so the period of its rate limit must not begin. */
  readonly preparing: boolean;
}

export function readEffectClaim(reader: WireReader, m: any = { id: "", claim: "", finished: false, preparing: false }, isNested = true): EffectClaim {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.id = reader.text(); break;
      case 2: m.claim = reader.text(); break;
      case 3: m.finished = reader.bool(); break;
      case 4: m.preparing = reader.bool(); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writeEffectClaim(writer: WireWriter, m: EffectClaim): void {
  if (m.id !== undefined && m.id !== "") writer.text(1, m.id);
  if (m.claim !== undefined && m.claim !== "") writer.text(2, m.claim);
  if (m.finished !== undefined && m.finished !== false) writer.bool(3, m.finished);
  if (m.preparing !== undefined && m.preparing !== false) writer.bool(4, m.preparing);
}

export function fromWireEffectClaim(wire: any): EffectClaim {
  const m: any = { id: "", claim: "", finished: false, preparing: false };
  if (wire.id != null) m.id = wire.id;
  if (wire.claim != null) m.claim = wire.claim;
  if (wire.finished != null) m.finished = wire.finished;
  if (wire.preparing != null) m.preparing = wire.preparing;
  return m;
}

export function toWireEffectClaim(m: EffectClaim): any {
  const wire: any = {};
  if (m.id !== undefined) wire.id = m.id;
  if (m.claim !== undefined) wire.claim = m.claim;
  if (m.finished !== undefined) wire.finished = m.finished;
  if (m.preparing !== undefined) wire.preparing = m.preparing;
  return wire;
}

export interface EffectPollRequest {
  readonly machine: string;
  /** The effect types that the worker can run: 1 to 1000. */
  readonly types: readonly string[];
  /** The maximum number of effects to claim, at most 1000. With 0, the call only renews the lease and checks `running`. */
  readonly limit: number;
  /** How long to wait for an effect or a cancellation. The node waits at most 30 s, and at most a fifth of the TTL if `running` is not empty. */
  readonly waitMs: number;
  /** A unique ID of the worker, which must make one poll at a time. Its claims then end when it has not polled for `ttl_ms`. Without an ID, a claim lasts until the effect's timeout. */
  readonly worker: string;
  /** The TTL of the worker's lease, between 1 s and 24 h. Default: 10 s. Requires `worker`. */
  readonly ttlMs: number;
  /** Every claim that the worker holds, at most 1000. Its other claims are released and do not count as attempts. */
  readonly running: readonly EffectClaim[];
  /** A number that increases with each poll of the worker, or 0. With it, a delayed poll cannot make the effects that later polls have received stop counting towards their limit. */
  readonly sequence: number;
  /** The version of the machine that the worker is written for. It gets no effect that a higher version started. Default: the version that the node runs. */
  readonly version: number;
}

export function readEffectPollRequest(reader: WireReader, m: any = { machine: "", types: [], limit: 0, waitMs: 0, worker: "", ttlMs: 0, running: [], sequence: 0, version: 0 }, isNested = true): EffectPollRequest {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.machine = reader.text(); break;
      case 2: reader.countElement(); m.types.push(reader.text()); break;
      case 3: m.limit = reader.varint(); break;
      case 4: m.waitMs = reader.varint(); break;
      case 5: m.worker = reader.text(); break;
      case 6: m.ttlMs = reader.varint(); break;
      case 7: reader.countElement(); m.running.push(readEffectClaim(reader, { id: "", claim: "", finished: false, preparing: false })); break;
      case 8: m.sequence = reader.varint(); break;
      case 15: m.version = reader.varint(); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

let sizeEffectPollRequest7 = 0;
export function writeEffectPollRequest(writer: WireWriter, m: EffectPollRequest): void {
  if (m.machine !== undefined && m.machine !== "") writer.text(1, m.machine);
  if (m.types !== undefined) for (const item of m.types) writer.text(2, item);
  if (m.limit !== undefined && m.limit !== 0) writer.varint(3, m.limit);
  if (m.waitMs !== undefined && m.waitMs !== 0) writer.varint(4, m.waitMs);
  if (m.worker !== undefined && m.worker !== "") writer.text(5, m.worker);
  if (m.ttlMs !== undefined && m.ttlMs !== 0) writer.varint(6, m.ttlMs);
  if (m.running !== undefined) for (const item of m.running) { writer.begin(7, sizeEffectPollRequest7); writeEffectClaim(writer, item); sizeEffectPollRequest7 = writer.end(); }
  if (m.sequence !== undefined && m.sequence !== 0) writer.varint(8, m.sequence);
  if (m.version !== undefined && m.version !== 0) writer.varint(15, m.version);
}

export function fromWireEffectPollRequest(wire: any): EffectPollRequest {
  const m: any = { machine: "", types: [], limit: 0, waitMs: 0, worker: "", ttlMs: 0, running: [], sequence: 0, version: 0 };
  if (wire.machine != null) m.machine = wire.machine;
  if (wire.types?.length) m.types = wire.types.map((item: any) => item);
  if (wire.limit != null) m.limit = wire.limit;
  if (wire.waitMs != null) m.waitMs = wire.waitMs;
  if (wire.worker != null) m.worker = wire.worker;
  if (wire.ttlMs != null) m.ttlMs = wire.ttlMs;
  if (wire.running?.length) m.running = wire.running.map((item: any) => fromWireEffectClaim(item));
  if (wire.sequence != null) m.sequence = Number(wire.sequence);
  if (wire.version != null) m.version = Number(wire.version);
  return m;
}

export function toWireEffectPollRequest(m: EffectPollRequest): any {
  const wire: any = {};
  if (m.machine !== undefined) wire.machine = m.machine;
  if (m.types !== undefined) wire.types = m.types.map((item) => item);
  if (m.limit !== undefined) wire.limit = m.limit;
  if (m.waitMs !== undefined) wire.waitMs = m.waitMs;
  if (m.worker !== undefined) wire.worker = m.worker;
  if (m.ttlMs !== undefined) wire.ttlMs = m.ttlMs;
  if (m.running !== undefined) wire.running = m.running.map((item) => toWireEffectClaim(item));
  if (m.sequence !== undefined) wire.sequence = m.sequence;
  if (m.version !== undefined) wire.version = m.version;
  return wire;
}

export interface SessionRequest {
  /** Chosen by the client and echoed in the response. Must be less than 2^53. */
  readonly id: number;
  /** The operation's timeout. 0 selects the longest timeout that the node allows. */
  readonly timeoutMs: number;
  readonly operation: ({ readonly kind: "get" } & GetRequest) | ({ readonly kind: "put" } & PutRequest) | ({ readonly kind: "delete" } & DeleteRequest) | ({ readonly kind: "compareAndSet" } & CompareAndSetRequest) | ({ readonly kind: "execute" } & ExecuteRequest) | ({ readonly kind: "readState" } & GetStateRequest) | ({ readonly kind: "deleteState" } & DeleteStateRequest) | ({ readonly kind: "list" } & ListRequest) | ({ readonly kind: "listStates" } & ListStatesRequest) | ({ readonly kind: "txn" } & TxnRequest) | ({ readonly kind: "txnOnce" } & TxnOnceRequest) | ({ readonly kind: "write" } & WriteRequest) | ({ readonly kind: "completeEffect" } & EffectCompleteRequest) | ({ readonly kind: "pollEffects" } & EffectPollRequest) | undefined;
  /** The W3C Trace Context `traceparent` header of the operation's parent span. */
  readonly traceparent?: string | undefined;
  /** The W3C Trace Context `tracestate` header. Ignored without a valid `traceparent`. */
  readonly tracestate?: string | undefined;
}

export function readSessionRequest(reader: WireReader, m: any = { id: 0, timeoutMs: 0, operation: undefined }, isNested = true): SessionRequest {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.id = reader.varint(); break;
      case 2: m.timeoutMs = reader.varint(); break;
      case 3: m.operation = readGetRequest(reader, m.operation?.kind === "get" ? m.operation : { kind: "get", key: "" }); break;
      case 4: m.operation = readPutRequest(reader, m.operation?.kind === "put" ? m.operation : { kind: "put", key: "", value: noBytes }); break;
      case 5: m.operation = readDeleteRequest(reader, m.operation?.kind === "delete" ? m.operation : { kind: "delete", key: "", ifRevision: undefined }); break;
      case 6: m.operation = readCompareAndSetRequest(reader, m.operation?.kind === "compareAndSet" ? m.operation : { kind: "compareAndSet", key: "", expected: undefined, value: noBytes }); break;
      case 7: m.operation = readExecuteRequest(reader, m.operation?.kind === "execute" ? m.operation : { kind: "execute", machine: "", id: "", transition: "", inputJson: "" }); break;
      case 8: m.operation = readGetStateRequest(reader, m.operation?.kind === "readState" ? m.operation : { kind: "readState", machine: "", id: "" }); break;
      case 9: m.operation = readDeleteStateRequest(reader, m.operation?.kind === "deleteState" ? m.operation : { kind: "deleteState", machine: "", id: "", ifRevision: undefined }); break;
      case 10: m.operation = readListRequest(reader, m.operation?.kind === "list" ? m.operation : { kind: "list", prefix: "", after: "", limit: 0, keysOnly: false, reverse: false, snapshot: false, mark: "", keys: [] }); break;
      case 11: m.operation = readListStatesRequest(reader, m.operation?.kind === "listStates" ? m.operation : { kind: "listStates", machine: "", after: "", limit: 0, prefix: "", reverse: false, snapshot: false, mark: "" }); break;
      case 12: m.operation = readTxnRequest(reader, m.operation?.kind === "txn" ? m.operation : { kind: "txn", compare: [], success: [], failure: [], preview: false }); break;
      case 15: m.operation = readTxnOnceRequest(reader, m.operation?.kind === "txnOnce" ? m.operation : { kind: "txnOnce", idempotencyKey: "", txn: undefined }); break;
      case 16: m.operation = readWriteRequest(reader, m.operation?.kind === "write" ? m.operation : { kind: "write", key: "", value: noBytes, expected: undefined, expiry: undefined, idempotencyKey: undefined }); break;
      case 17: m.operation = readEffectCompleteRequest(reader, m.operation?.kind === "completeEffect" ? m.operation : { kind: "completeEffect", machine: "", id: "", effectId: "", outputJson: "", claim: "", version: 0 }); break;
      case 18: m.operation = readEffectPollRequest(reader, m.operation?.kind === "pollEffects" ? m.operation : { kind: "pollEffects", machine: "", types: [], limit: 0, waitMs: 0, worker: "", ttlMs: 0, running: [], sequence: 0, version: 0 }); break;
      case 13: { const value = reader.text(); if (value !== "") m.traceparent = value; else delete m.traceparent; } break;
      case 14: { const value = reader.text(); if (value !== "") m.tracestate = value; else delete m.tracestate; } break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

let sizeSessionRequest3 = 0;
let sizeSessionRequest4 = 0;
let sizeSessionRequest5 = 0;
let sizeSessionRequest6 = 0;
let sizeSessionRequest7 = 0;
let sizeSessionRequest8 = 0;
let sizeSessionRequest9 = 0;
let sizeSessionRequest10 = 0;
let sizeSessionRequest11 = 0;
let sizeSessionRequest12 = 0;
let sizeSessionRequest15 = 0;
let sizeSessionRequest16 = 0;
let sizeSessionRequest17 = 0;
let sizeSessionRequest18 = 0;
export function writeSessionRequest(writer: WireWriter, m: SessionRequest): void {
  if (m.id !== undefined && m.id !== 0) writer.varint(1, m.id);
  if (m.timeoutMs !== undefined && m.timeoutMs !== 0) writer.varint(2, m.timeoutMs);
  switch (m.operation?.kind) {
    case "get": { writer.begin(3, sizeSessionRequest3); writeGetRequest(writer, m.operation); sizeSessionRequest3 = writer.end(); } break;
    case "put": { writer.begin(4, sizeSessionRequest4); writePutRequest(writer, m.operation); sizeSessionRequest4 = writer.end(); } break;
    case "delete": { writer.begin(5, sizeSessionRequest5); writeDeleteRequest(writer, m.operation); sizeSessionRequest5 = writer.end(); } break;
    case "compareAndSet": { writer.begin(6, sizeSessionRequest6); writeCompareAndSetRequest(writer, m.operation); sizeSessionRequest6 = writer.end(); } break;
    case "execute": { writer.begin(7, sizeSessionRequest7); writeExecuteRequest(writer, m.operation); sizeSessionRequest7 = writer.end(); } break;
    case "readState": { writer.begin(8, sizeSessionRequest8); writeGetStateRequest(writer, m.operation); sizeSessionRequest8 = writer.end(); } break;
    case "deleteState": { writer.begin(9, sizeSessionRequest9); writeDeleteStateRequest(writer, m.operation); sizeSessionRequest9 = writer.end(); } break;
    case "list": { writer.begin(10, sizeSessionRequest10); writeListRequest(writer, m.operation); sizeSessionRequest10 = writer.end(); } break;
    case "listStates": { writer.begin(11, sizeSessionRequest11); writeListStatesRequest(writer, m.operation); sizeSessionRequest11 = writer.end(); } break;
    case "txn": { writer.begin(12, sizeSessionRequest12); writeTxnRequest(writer, m.operation); sizeSessionRequest12 = writer.end(); } break;
    case "txnOnce": { writer.begin(15, sizeSessionRequest15); writeTxnOnceRequest(writer, m.operation); sizeSessionRequest15 = writer.end(); } break;
    case "write": { writer.begin(16, sizeSessionRequest16); writeWriteRequest(writer, m.operation); sizeSessionRequest16 = writer.end(); } break;
    case "completeEffect": { writer.begin(17, sizeSessionRequest17); writeEffectCompleteRequest(writer, m.operation); sizeSessionRequest17 = writer.end(); } break;
    case "pollEffects": { writer.begin(18, sizeSessionRequest18); writeEffectPollRequest(writer, m.operation); sizeSessionRequest18 = writer.end(); } break;
  }
  if (m.traceparent !== undefined && m.traceparent !== "") writer.text(13, m.traceparent);
  if (m.tracestate !== undefined && m.tracestate !== "") writer.text(14, m.tracestate);
}

export function fromWireSessionRequest(wire: any): SessionRequest {
  const m: any = { id: 0, timeoutMs: 0, operation: undefined };
  if (wire.id != null) m.id = Number(wire.id);
  if (wire.timeoutMs != null) m.timeoutMs = wire.timeoutMs;
  if (wire.operation === "get") m.operation = { kind: "get", ...fromWireGetRequest(wire.get ?? {}) };
  if (wire.operation === "put") m.operation = { kind: "put", ...fromWirePutRequest(wire.put ?? {}) };
  if (wire.operation === "delete") m.operation = { kind: "delete", ...fromWireDeleteRequest(wire.delete ?? {}) };
  if (wire.operation === "compareAndSet") m.operation = { kind: "compareAndSet", ...fromWireCompareAndSetRequest(wire.compareAndSet ?? {}) };
  if (wire.operation === "execute") m.operation = { kind: "execute", ...fromWireExecuteRequest(wire.execute ?? {}) };
  if (wire.operation === "readState") m.operation = { kind: "readState", ...fromWireGetStateRequest(wire.readState ?? {}) };
  if (wire.operation === "deleteState") m.operation = { kind: "deleteState", ...fromWireDeleteStateRequest(wire.deleteState ?? {}) };
  if (wire.operation === "list") m.operation = { kind: "list", ...fromWireListRequest(wire.list ?? {}) };
  if (wire.operation === "listStates") m.operation = { kind: "listStates", ...fromWireListStatesRequest(wire.listStates ?? {}) };
  if (wire.operation === "txn") m.operation = { kind: "txn", ...fromWireTxnRequest(wire.txn ?? {}) };
  if (wire.operation === "txnOnce") m.operation = { kind: "txnOnce", ...fromWireTxnOnceRequest(wire.txnOnce ?? {}) };
  if (wire.operation === "write") m.operation = { kind: "write", ...fromWireWriteRequest(wire.write ?? {}) };
  if (wire.operation === "completeEffect") m.operation = { kind: "completeEffect", ...fromWireEffectCompleteRequest(wire.completeEffect ?? {}) };
  if (wire.operation === "pollEffects") m.operation = { kind: "pollEffects", ...fromWireEffectPollRequest(wire.pollEffects ?? {}) };
  if (wire.traceparent != null && wire.traceparent !== "") m.traceparent = wire.traceparent;
  if (wire.tracestate != null && wire.tracestate !== "") m.tracestate = wire.tracestate;
  return m;
}

export function toWireSessionRequest(m: SessionRequest): any {
  const wire: any = {};
  if (m.id !== undefined) wire.id = m.id;
  if (m.timeoutMs !== undefined) wire.timeoutMs = m.timeoutMs;
  if (m.operation?.kind === "get") wire.get = toWireGetRequest(m.operation);
  if (m.operation?.kind === "put") wire.put = toWirePutRequest(m.operation);
  if (m.operation?.kind === "delete") wire.delete = toWireDeleteRequest(m.operation);
  if (m.operation?.kind === "compareAndSet") wire.compareAndSet = toWireCompareAndSetRequest(m.operation);
  if (m.operation?.kind === "execute") wire.execute = toWireExecuteRequest(m.operation);
  if (m.operation?.kind === "readState") wire.readState = toWireGetStateRequest(m.operation);
  if (m.operation?.kind === "deleteState") wire.deleteState = toWireDeleteStateRequest(m.operation);
  if (m.operation?.kind === "list") wire.list = toWireListRequest(m.operation);
  if (m.operation?.kind === "listStates") wire.listStates = toWireListStatesRequest(m.operation);
  if (m.operation?.kind === "txn") wire.txn = toWireTxnRequest(m.operation);
  if (m.operation?.kind === "txnOnce") wire.txnOnce = toWireTxnOnceRequest(m.operation);
  if (m.operation?.kind === "write") wire.write = toWireWriteRequest(m.operation);
  if (m.operation?.kind === "completeEffect") wire.completeEffect = toWireEffectCompleteRequest(m.operation);
  if (m.operation?.kind === "pollEffects") wire.pollEffects = toWireEffectPollRequest(m.operation);
  if (m.traceparent !== undefined && m.traceparent !== "") wire.traceparent = m.traceparent;
  if (m.tracestate !== undefined && m.tracestate !== "") wire.tracestate = m.tracestate;
  return wire;
}

/** Identifies the cluster, node and configuration that a response comes from. */
export interface ResponseHeader {
  readonly clusterId: string;
  /** The name of the responding node. */
  readonly member: string;
  /** The epoch (sequence number) of the cluster configuration that the node has adopted. */
  readonly epoch: number;
}

export function readResponseHeader(reader: WireReader, m: any = { clusterId: "", member: "", epoch: 0 }, isNested = true): ResponseHeader {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.clusterId = reader.text(); break;
      case 2: m.member = reader.text(); break;
      case 3: m.epoch = reader.varint(); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writeResponseHeader(writer: WireWriter, m: ResponseHeader): void {
  if (m.clusterId !== undefined && m.clusterId !== "") writer.text(1, m.clusterId);
  if (m.member !== undefined && m.member !== "") writer.text(2, m.member);
  if (m.epoch !== undefined && m.epoch !== 0) writer.varint(3, m.epoch);
}

export function fromWireResponseHeader(wire: any): ResponseHeader {
  const m: any = { clusterId: "", member: "", epoch: 0 };
  if (wire.clusterId != null) m.clusterId = wire.clusterId;
  if (wire.member != null) m.member = wire.member;
  if (wire.epoch != null) m.epoch = Number(wire.epoch);
  return m;
}

export function toWireResponseHeader(m: ResponseHeader): any {
  const wire: any = {};
  if (m.clusterId !== undefined) wire.clusterId = m.clusterId;
  if (m.member !== undefined) wire.member = m.member;
  if (m.epoch !== undefined) wire.epoch = m.epoch;
  return wire;
}

export interface GetResponse {
  /** Unset if the key does not exist. */
  readonly value: Uint8Array | undefined;
  /** An opaque, printable identifier of the write that produced the value. Empty if the key does not exist. */
  readonly revision: string;
  /** The number of writes since the key was created. 0 if the key does not exist. */
  readonly version: number;
}

export function readGetResponse(reader: WireReader, m: any = { value: undefined, revision: "", version: 0 }, isNested = true): GetResponse {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 2: m.value = reader.bytes(); break;
      case 3: m.revision = reader.text(); break;
      case 4: m.version = reader.varint(); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writeGetResponse(writer: WireWriter, m: GetResponse): void {
  if (m.value !== undefined) writer.bytes(2, m.value);
  if (m.revision !== undefined && m.revision !== "") writer.text(3, m.revision);
  if (m.version !== undefined && m.version !== 0) writer.varint(4, m.version);
}

export function fromWireGetResponse(wire: any): GetResponse {
  const m: any = { value: undefined, revision: "", version: 0 };
  if (wire.value != null) m.value = wire.value;
  if (wire.revision != null) m.revision = wire.revision;
  if (wire.version != null) m.version = Number(wire.version);
  return m;
}

export function toWireGetResponse(m: GetResponse): any {
  const wire: any = {};
  if (m.value !== undefined) wire.value = m.value;
  if (m.revision !== undefined) wire.revision = m.revision;
  if (m.version !== undefined) wire.version = m.version;
  return wire;
}

export interface PutResponse {
  readonly revision: string;
  readonly version: number;
  /** Whether the write created the key. */
  readonly created: boolean;
}

export function readPutResponse(reader: WireReader, m: any = { revision: "", version: 0, created: false }, isNested = true): PutResponse {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 2: m.revision = reader.text(); break;
      case 3: m.version = reader.varint(); break;
      case 4: m.created = reader.bool(); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writePutResponse(writer: WireWriter, m: PutResponse): void {
  if (m.revision !== undefined && m.revision !== "") writer.text(2, m.revision);
  if (m.version !== undefined && m.version !== 0) writer.varint(3, m.version);
  if (m.created !== undefined && m.created !== false) writer.bool(4, m.created);
}

export function fromWirePutResponse(wire: any): PutResponse {
  const m: any = { revision: "", version: 0, created: false };
  if (wire.revision != null) m.revision = wire.revision;
  if (wire.version != null) m.version = Number(wire.version);
  if (wire.created != null) m.created = wire.created;
  return m;
}

export function toWirePutResponse(m: PutResponse): any {
  const wire: any = {};
  if (m.revision !== undefined) wire.revision = m.revision;
  if (m.version !== undefined) wire.version = m.version;
  if (m.created !== undefined) wire.created = m.created;
  return wire;
}

export interface DeleteResponse {
  /** 1 if the key existed, otherwise 0. */
  readonly deleted: number;
}

export function readDeleteResponse(reader: WireReader, m: any = { deleted: 0 }, isNested = true): DeleteResponse {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 2: m.deleted = reader.varint(); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writeDeleteResponse(writer: WireWriter, m: DeleteResponse): void {
  if (m.deleted !== undefined && m.deleted !== 0) writer.varint(2, m.deleted);
}

export function fromWireDeleteResponse(wire: any): DeleteResponse {
  const m: any = { deleted: 0 };
  if (wire.deleted != null) m.deleted = Number(wire.deleted);
  return m;
}

export function toWireDeleteResponse(m: DeleteResponse): any {
  const wire: any = {};
  if (m.deleted !== undefined) wire.deleted = m.deleted;
  return wire;
}

export interface CompareAndSetResponse {
  readonly revision: string;
  readonly version: number;
}

export function readCompareAndSetResponse(reader: WireReader, m: any = { revision: "", version: 0 }, isNested = true): CompareAndSetResponse {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 2: m.revision = reader.text(); break;
      case 3: m.version = reader.varint(); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writeCompareAndSetResponse(writer: WireWriter, m: CompareAndSetResponse): void {
  if (m.revision !== undefined && m.revision !== "") writer.text(2, m.revision);
  if (m.version !== undefined && m.version !== 0) writer.varint(3, m.version);
}

export function fromWireCompareAndSetResponse(wire: any): CompareAndSetResponse {
  const m: any = { revision: "", version: 0 };
  if (wire.revision != null) m.revision = wire.revision;
  if (wire.version != null) m.version = Number(wire.version);
  return m;
}

export function toWireCompareAndSetResponse(m: CompareAndSetResponse): any {
  const wire: any = {};
  if (m.revision !== undefined) wire.revision = m.revision;
  if (m.version !== undefined) wire.version = m.version;
  return wire;
}

export interface ExecuteResponse {
  /** The transition's output as JSON. `null` if it has no output. */
  readonly outputJson: string;
  readonly revision: string;
  readonly version: number;
  /** Only in a transaction preview: an opaque encoding of the time and random numbers that the transition used. Pass it as ExecuteRequest.moment. */
  readonly moment?: string | undefined;
}

export function readExecuteResponse(reader: WireReader, m: any = { outputJson: "", revision: "", version: 0 }, isNested = true): ExecuteResponse {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 2: m.outputJson = reader.text(); break;
      case 3: m.revision = reader.text(); break;
      case 4: m.version = reader.varint(); break;
      case 5: m.moment = reader.text(); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writeExecuteResponse(writer: WireWriter, m: ExecuteResponse): void {
  if (m.outputJson !== undefined && m.outputJson !== "") writer.text(2, m.outputJson);
  if (m.revision !== undefined && m.revision !== "") writer.text(3, m.revision);
  if (m.version !== undefined && m.version !== 0) writer.varint(4, m.version);
  if (m.moment !== undefined) writer.text(5, m.moment);
}

export function fromWireExecuteResponse(wire: any): ExecuteResponse {
  const m: any = { outputJson: "", revision: "", version: 0 };
  if (wire.outputJson != null) m.outputJson = wire.outputJson;
  if (wire.revision != null) m.revision = wire.revision;
  if (wire.version != null) m.version = Number(wire.version);
  if (wire.moment != null) m.moment = wire.moment;
  return m;
}

export function toWireExecuteResponse(m: ExecuteResponse): any {
  const wire: any = {};
  if (m.outputJson !== undefined) wire.outputJson = m.outputJson;
  if (m.revision !== undefined) wire.revision = m.revision;
  if (m.version !== undefined) wire.version = m.version;
  if (m.moment !== undefined) wire.moment = m.moment;
  return wire;
}

export interface GetStateResponse {
  readonly stateJson: string;
  /** Empty if the instance has no stored state. */
  readonly revision: string;
  readonly version: number;
}

export function readGetStateResponse(reader: WireReader, m: any = { stateJson: "", revision: "", version: 0 }, isNested = true): GetStateResponse {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 2: m.stateJson = reader.text(); break;
      case 3: m.revision = reader.text(); break;
      case 4: m.version = reader.varint(); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writeGetStateResponse(writer: WireWriter, m: GetStateResponse): void {
  if (m.stateJson !== undefined && m.stateJson !== "") writer.text(2, m.stateJson);
  if (m.revision !== undefined && m.revision !== "") writer.text(3, m.revision);
  if (m.version !== undefined && m.version !== 0) writer.varint(4, m.version);
}

export function fromWireGetStateResponse(wire: any): GetStateResponse {
  const m: any = { stateJson: "", revision: "", version: 0 };
  if (wire.stateJson != null) m.stateJson = wire.stateJson;
  if (wire.revision != null) m.revision = wire.revision;
  if (wire.version != null) m.version = Number(wire.version);
  return m;
}

export function toWireGetStateResponse(m: GetStateResponse): any {
  const wire: any = {};
  if (m.stateJson !== undefined) wire.stateJson = m.stateJson;
  if (m.revision !== undefined) wire.revision = m.revision;
  if (m.version !== undefined) wire.version = m.version;
  return wire;
}

/** An error, with the same information that a unary call returns in its status and trailers. */
export interface SessionError {
  /** The gRPC status code. */
  readonly code: number;
  readonly message: string;
  /** A stable reason code, such as REVISION_MISMATCH. */
  readonly reason: string;
  /** Whether the operation took effect: `applied`, `not-applied` or `unknown`. */
  readonly outcome: string;
  readonly metadata: Readonly<Record<string, string>>;
}

export function readSessionError(reader: WireReader, m: any = { code: 0, message: "", reason: "", outcome: "", metadata: Object.create(null) }, isNested = true): SessionError {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.code = reader.varint(); break;
      case 2: m.message = reader.text(); break;
      case 3: m.reason = reader.text(); break;
      case 4: m.outcome = reader.text(); break;
      case 5: readStringEntry(reader, m.metadata); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writeSessionError(writer: WireWriter, m: SessionError): void {
  if (m.code !== undefined && m.code !== 0) writer.varint(1, m.code);
  if (m.message !== undefined && m.message !== "") writer.text(2, m.message);
  if (m.reason !== undefined && m.reason !== "") writer.text(3, m.reason);
  if (m.outcome !== undefined && m.outcome !== "") writer.text(4, m.outcome);
  if (m.metadata !== undefined) writeStringMap(writer, 5, m.metadata);
}

export function fromWireSessionError(wire: any): SessionError {
  const m: any = { code: 0, message: "", reason: "", outcome: "", metadata: Object.create(null) };
  if (wire.code != null) m.code = wire.code;
  if (wire.message != null) m.message = wire.message;
  if (wire.reason != null) m.reason = wire.reason;
  if (wire.outcome != null) m.outcome = wire.outcome;
  if (wire.metadata != null) m.metadata = wire.metadata;
  return m;
}

export function toWireSessionError(m: SessionError): any {
  const wire: any = {};
  if (m.code !== undefined) wire.code = m.code;
  if (m.message !== undefined) wire.message = m.message;
  if (m.reason !== undefined) wire.reason = m.reason;
  if (m.outcome !== undefined) wire.outcome = m.outcome;
  if (m.metadata !== undefined) wire.metadata = m.metadata;
  return wire;
}

export interface DeleteStateResponse {
  /** 1 if the instance had a stored state or a final result, otherwise 0. */
  readonly deleted: number;
}

export function readDeleteStateResponse(reader: WireReader, m: any = { deleted: 0 }, isNested = true): DeleteStateResponse {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 2: m.deleted = reader.varint(); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writeDeleteStateResponse(writer: WireWriter, m: DeleteStateResponse): void {
  if (m.deleted !== undefined && m.deleted !== 0) writer.varint(2, m.deleted);
}

export function fromWireDeleteStateResponse(wire: any): DeleteStateResponse {
  const m: any = { deleted: 0 };
  if (wire.deleted != null) m.deleted = Number(wire.deleted);
  return m;
}

export function toWireDeleteStateResponse(m: DeleteStateResponse): any {
  const wire: any = {};
  if (m.deleted !== undefined) wire.deleted = m.deleted;
  return wire;
}

export interface ListEntry {
  readonly key: string;
  /** Empty if `keys_only` was set. */
  readonly value: Uint8Array;
  readonly revision: string;
  readonly version: number;
  /** With `with_ttl`: the milliseconds until the key's TTL or lease expires, or 0 if it has neither. It is 1 if the key has expired since the snapshot. */
  readonly ttlMs?: number | undefined;
}

export function readListEntry(reader: WireReader, m: any = { key: "", value: noBytes, revision: "", version: 0 }, isNested = true): ListEntry {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.key = reader.text(); break;
      case 2: m.value = reader.bytes(); break;
      case 3: m.revision = reader.text(); break;
      case 4: m.version = reader.varint(); break;
      case 5: m.ttlMs = reader.varint(); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writeListEntry(writer: WireWriter, m: ListEntry): void {
  if (m.key !== undefined && m.key !== "") writer.text(1, m.key);
  if (m.value !== undefined && m.value.length !== 0) writer.bytes(2, m.value);
  if (m.revision !== undefined && m.revision !== "") writer.text(3, m.revision);
  if (m.version !== undefined && m.version !== 0) writer.varint(4, m.version);
  if (m.ttlMs !== undefined) writer.varint(5, m.ttlMs);
}

export function fromWireListEntry(wire: any): ListEntry {
  const m: any = { key: "", value: noBytes, revision: "", version: 0 };
  if (wire.key != null) m.key = wire.key;
  if (wire.value != null) m.value = wire.value;
  if (wire.revision != null) m.revision = wire.revision;
  if (wire.version != null) m.version = Number(wire.version);
  if (wire.ttlMs != null) m.ttlMs = Number(wire.ttlMs);
  return m;
}

export function toWireListEntry(m: ListEntry): any {
  const wire: any = {};
  if (m.key !== undefined) wire.key = m.key;
  if (m.value !== undefined) wire.value = m.value;
  if (m.revision !== undefined) wire.revision = m.revision;
  if (m.version !== undefined) wire.version = m.version;
  if (m.ttlMs !== undefined) wire.ttlMs = m.ttlMs;
  return wire;
}

export interface ListResponse {
  readonly entries: readonly ListEntry[];
  /** The value of `after` for the next page. Empty on the last page. A page can have no entries without being the last. */
  readonly next: string;
  /** Always empty. */
  readonly mark: string;
  /** In the empty pages before the snapshot is taken: the number of keys that the node has compared. */
  readonly compared?: number | undefined;
}

export function readListResponse(reader: WireReader, m: any = { entries: [], next: "", mark: "" }, isNested = true): ListResponse {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 2: reader.countElement(); m.entries.push(readListEntry(reader, { key: "", value: noBytes, revision: "", version: 0 })); break;
      case 3: m.next = reader.text(); break;
      case 4: m.mark = reader.text(); break;
      case 5: { const value = reader.varint(); if (value !== 0) m.compared = value; else delete m.compared; } break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

let sizeListResponse2 = 0;
export function writeListResponse(writer: WireWriter, m: ListResponse): void {
  if (m.entries !== undefined) for (const item of m.entries) { writer.begin(2, sizeListResponse2); writeListEntry(writer, item); sizeListResponse2 = writer.end(); }
  if (m.next !== undefined && m.next !== "") writer.text(3, m.next);
  if (m.mark !== undefined && m.mark !== "") writer.text(4, m.mark);
  if (m.compared !== undefined && m.compared !== 0) writer.varint(5, m.compared);
}

export function fromWireListResponse(wire: any): ListResponse {
  const m: any = { entries: [], next: "", mark: "" };
  if (wire.entries?.length) m.entries = wire.entries.map((item: any) => fromWireListEntry(item));
  if (wire.next != null) m.next = wire.next;
  if (wire.mark != null) m.mark = wire.mark;
  if (wire.compared != null && Number(wire.compared) !== 0) m.compared = Number(wire.compared);
  return m;
}

export function toWireListResponse(m: ListResponse): any {
  const wire: any = {};
  if (m.entries !== undefined) wire.entries = m.entries.map((item) => toWireListEntry(item));
  if (m.next !== undefined) wire.next = m.next;
  if (m.mark !== undefined) wire.mark = m.mark;
  if (m.compared !== undefined && m.compared !== 0) wire.compared = m.compared;
  return wire;
}

export interface ListedState {
  readonly id: string;
  readonly stateJson: string;
  readonly revision: string;
  readonly version: number;
}

export function readListedState(reader: WireReader, m: any = { id: "", stateJson: "", revision: "", version: 0 }, isNested = true): ListedState {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.id = reader.text(); break;
      case 2: m.stateJson = reader.text(); break;
      case 3: m.revision = reader.text(); break;
      case 4: m.version = reader.varint(); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writeListedState(writer: WireWriter, m: ListedState): void {
  if (m.id !== undefined && m.id !== "") writer.text(1, m.id);
  if (m.stateJson !== undefined && m.stateJson !== "") writer.text(2, m.stateJson);
  if (m.revision !== undefined && m.revision !== "") writer.text(3, m.revision);
  if (m.version !== undefined && m.version !== 0) writer.varint(4, m.version);
}

export function fromWireListedState(wire: any): ListedState {
  const m: any = { id: "", stateJson: "", revision: "", version: 0 };
  if (wire.id != null) m.id = wire.id;
  if (wire.stateJson != null) m.stateJson = wire.stateJson;
  if (wire.revision != null) m.revision = wire.revision;
  if (wire.version != null) m.version = Number(wire.version);
  return m;
}

export function toWireListedState(m: ListedState): any {
  const wire: any = {};
  if (m.id !== undefined) wire.id = m.id;
  if (m.stateJson !== undefined) wire.stateJson = m.stateJson;
  if (m.revision !== undefined) wire.revision = m.revision;
  if (m.version !== undefined) wire.version = m.version;
  return wire;
}

export interface ListStatesResponse {
  readonly states: readonly ListedState[];
  /** The value of `after` for the next page. Empty on the last page. A page can have no entries without being the last. */
  readonly next: string;
  /** See ListResponse.mark. */
  readonly mark: string;
  /** See ListResponse.compared. */
  readonly compared?: number | undefined;
}

export function readListStatesResponse(reader: WireReader, m: any = { states: [], next: "", mark: "" }, isNested = true): ListStatesResponse {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 2: reader.countElement(); m.states.push(readListedState(reader, { id: "", stateJson: "", revision: "", version: 0 })); break;
      case 3: m.next = reader.text(); break;
      case 4: m.mark = reader.text(); break;
      case 5: { const value = reader.varint(); if (value !== 0) m.compared = value; else delete m.compared; } break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

let sizeListStatesResponse2 = 0;
export function writeListStatesResponse(writer: WireWriter, m: ListStatesResponse): void {
  if (m.states !== undefined) for (const item of m.states) { writer.begin(2, sizeListStatesResponse2); writeListedState(writer, item); sizeListStatesResponse2 = writer.end(); }
  if (m.next !== undefined && m.next !== "") writer.text(3, m.next);
  if (m.mark !== undefined && m.mark !== "") writer.text(4, m.mark);
  if (m.compared !== undefined && m.compared !== 0) writer.varint(5, m.compared);
}

export function fromWireListStatesResponse(wire: any): ListStatesResponse {
  const m: any = { states: [], next: "", mark: "" };
  if (wire.states?.length) m.states = wire.states.map((item: any) => fromWireListedState(item));
  if (wire.next != null) m.next = wire.next;
  if (wire.mark != null) m.mark = wire.mark;
  if (wire.compared != null && Number(wire.compared) !== 0) m.compared = Number(wire.compared);
  return m;
}

export function toWireListStatesResponse(m: ListStatesResponse): any {
  const wire: any = {};
  if (m.states !== undefined) wire.states = m.states.map((item) => toWireListedState(item));
  if (m.next !== undefined) wire.next = m.next;
  if (m.mark !== undefined) wire.mark = m.mark;
  if (m.compared !== undefined && m.compared !== 0) wire.compared = m.compared;
  return wire;
}

/** The result of one operation in a transaction. Results have no header, and values written by the transaction itself have no revision. The field numbers match those of SessionResponse. */
export type TxnResult = ({ readonly kind: "get" } & GetResponse) | ({ readonly kind: "put" } & PutResponse) | ({ readonly kind: "delete" } & DeleteResponse) | ({ readonly kind: "execute" } & ExecuteResponse) | ({ readonly kind: "readState" } & GetStateResponse) | ({ readonly kind: "deleteState" } & DeleteStateResponse) | undefined;

export function readTxnResult(reader: WireReader, m: any, isNested = true): TxnResult {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 2: m = readGetResponse(reader, m?.kind === "get" ? m : { kind: "get", value: undefined, revision: "", version: 0 }); break;
      case 3: m = readPutResponse(reader, m?.kind === "put" ? m : { kind: "put", revision: "", version: 0, created: false }); break;
      case 4: m = readDeleteResponse(reader, m?.kind === "delete" ? m : { kind: "delete", deleted: 0 }); break;
      case 6: m = readExecuteResponse(reader, m?.kind === "execute" ? m : { kind: "execute", outputJson: "", revision: "", version: 0 }); break;
      case 7: m = readGetStateResponse(reader, m?.kind === "readState" ? m : { kind: "readState", stateJson: "", revision: "", version: 0 }); break;
      case 9: m = readDeleteStateResponse(reader, m?.kind === "deleteState" ? m : { kind: "deleteState", deleted: 0 }); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

let sizeTxnResult2 = 0;
let sizeTxnResult3 = 0;
let sizeTxnResult4 = 0;
let sizeTxnResult6 = 0;
let sizeTxnResult7 = 0;
let sizeTxnResult9 = 0;
export function writeTxnResult(writer: WireWriter, m: TxnResult): void {
  switch (m?.kind) {
    case "get": { writer.begin(2, sizeTxnResult2); writeGetResponse(writer, m); sizeTxnResult2 = writer.end(); } break;
    case "put": { writer.begin(3, sizeTxnResult3); writePutResponse(writer, m); sizeTxnResult3 = writer.end(); } break;
    case "delete": { writer.begin(4, sizeTxnResult4); writeDeleteResponse(writer, m); sizeTxnResult4 = writer.end(); } break;
    case "execute": { writer.begin(6, sizeTxnResult6); writeExecuteResponse(writer, m); sizeTxnResult6 = writer.end(); } break;
    case "readState": { writer.begin(7, sizeTxnResult7); writeGetStateResponse(writer, m); sizeTxnResult7 = writer.end(); } break;
    case "deleteState": { writer.begin(9, sizeTxnResult9); writeDeleteStateResponse(writer, m); sizeTxnResult9 = writer.end(); } break;
  }
}

export function fromWireTxnResult(wire: any): TxnResult {
  let m: any;
  if (wire.result === "get") m = { kind: "get", ...fromWireGetResponse(wire.get ?? {}) };
  if (wire.result === "put") m = { kind: "put", ...fromWirePutResponse(wire.put ?? {}) };
  if (wire.result === "delete") m = { kind: "delete", ...fromWireDeleteResponse(wire.delete ?? {}) };
  if (wire.result === "execute") m = { kind: "execute", ...fromWireExecuteResponse(wire.execute ?? {}) };
  if (wire.result === "readState") m = { kind: "readState", ...fromWireGetStateResponse(wire.readState ?? {}) };
  if (wire.result === "deleteState") m = { kind: "deleteState", ...fromWireDeleteStateResponse(wire.deleteState ?? {}) };
  return m;
}

export function toWireTxnResult(m: TxnResult): any {
  const wire: any = {};
  if (m?.kind === "get") wire.get = toWireGetResponse(m);
  if (m?.kind === "put") wire.put = toWirePutResponse(m);
  if (m?.kind === "delete") wire.delete = toWireDeleteResponse(m);
  if (m?.kind === "execute") wire.execute = toWireExecuteResponse(m);
  if (m?.kind === "readState") wire.readState = toWireGetStateResponse(m);
  if (m?.kind === "deleteState") wire.deleteState = toWireDeleteStateResponse(m);
  return wire;
}

export interface TxnResponse {
  /** Whether every comparison succeeded. */
  readonly succeeded: boolean;
  /** One result for each operation that ran, in order. */
  readonly results: readonly TxnResult[];
}

export function readTxnResponse(reader: WireReader, m: any = { succeeded: false, results: [] }, isNested = true): TxnResponse {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 2: m.succeeded = reader.bool(); break;
      case 3: reader.countElement(); m.results.push(readTxnResult(reader, undefined)); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

let sizeTxnResponse3 = 0;
export function writeTxnResponse(writer: WireWriter, m: TxnResponse): void {
  if (m.succeeded !== undefined && m.succeeded !== false) writer.bool(2, m.succeeded);
  if (m.results !== undefined) for (const item of m.results) { writer.begin(3, sizeTxnResponse3); writeTxnResult(writer, item); sizeTxnResponse3 = writer.end(); }
}

export function fromWireTxnResponse(wire: any): TxnResponse {
  const m: any = { succeeded: false, results: [] };
  if (wire.succeeded != null) m.succeeded = wire.succeeded;
  if (wire.results?.length) m.results = wire.results.map((item: any) => fromWireTxnResult(item));
  return m;
}

export function toWireTxnResponse(m: TxnResponse): any {
  const wire: any = {};
  if (m.succeeded !== undefined) wire.succeeded = m.succeeded;
  if (m.results !== undefined) wire.results = m.results.map((item) => toWireTxnResult(item));
  return wire;
}

export interface EffectResultResponse {
  /** False if the call changed nothing, because the effect or the attempt had already ended, possibly by an earlier try of the same call. */
  readonly accepted: boolean;
}

export function readEffectResultResponse(reader: WireReader, m: any = { accepted: false }, isNested = true): EffectResultResponse {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 2: m.accepted = reader.bool(); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writeEffectResultResponse(writer: WireWriter, m: EffectResultResponse): void {
  if (m.accepted !== undefined && m.accepted !== false) writer.bool(2, m.accepted);
}

export function fromWireEffectResultResponse(wire: any): EffectResultResponse {
  const m: any = { accepted: false };
  if (wire.accepted != null) m.accepted = wire.accepted;
  return m;
}

export function toWireEffectResultResponse(m: EffectResultResponse): any {
  const wire: any = {};
  if (m.accepted !== undefined) wire.accepted = m.accepted;
  return wire;
}

export interface ClaimedEffect {
  /** The ID of the instance. */
  readonly id: string;
  /** Globally unique, and the same in every attempt. Use it as an idempotency key. */
  readonly effectId: string;
  /** Identifies this attempt. */
  readonly claim: string;
  readonly name: string;
  readonly type: string;
  /** The effect's input as JSON. Empty if it has none. */
  readonly inputJson: string;
  /** The number of this attempt, starting at 1. */
  readonly attempt: number;
  readonly timeoutMs: number;
  /** False if no transition receives the output, so that the worker need not send it. */
  readonly usesOutput: boolean;
  /** The W3C trace context of the transition that started the effect. Empty if it was not traced. */
  readonly traceparent: string;
  /** The version of the machine that started the effect, which determines the format of the input. */
  readonly version: number;
}

export function readClaimedEffect(reader: WireReader, m: any = { id: "", effectId: "", claim: "", name: "", type: "", inputJson: "", attempt: 0, timeoutMs: 0, usesOutput: false, traceparent: "", version: 0 }, isNested = true): ClaimedEffect {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.id = reader.text(); break;
      case 2: m.effectId = reader.text(); break;
      case 3: m.claim = reader.text(); break;
      case 4: m.name = reader.text(); break;
      case 5: m.type = reader.text(); break;
      case 6: m.inputJson = reader.text(); break;
      case 7: m.attempt = reader.varint(); break;
      case 8: m.timeoutMs = reader.varint(); break;
      case 9: m.usesOutput = reader.bool(); break;
      case 10: m.traceparent = reader.text(); break;
      case 15: m.version = reader.varint(); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

export function writeClaimedEffect(writer: WireWriter, m: ClaimedEffect): void {
  if (m.id !== undefined && m.id !== "") writer.text(1, m.id);
  if (m.effectId !== undefined && m.effectId !== "") writer.text(2, m.effectId);
  if (m.claim !== undefined && m.claim !== "") writer.text(3, m.claim);
  if (m.name !== undefined && m.name !== "") writer.text(4, m.name);
  if (m.type !== undefined && m.type !== "") writer.text(5, m.type);
  if (m.inputJson !== undefined && m.inputJson !== "") writer.text(6, m.inputJson);
  if (m.attempt !== undefined && m.attempt !== 0) writer.varint(7, m.attempt);
  if (m.timeoutMs !== undefined && m.timeoutMs !== 0) writer.varint(8, m.timeoutMs);
  if (m.usesOutput !== undefined && m.usesOutput !== false) writer.bool(9, m.usesOutput);
  if (m.traceparent !== undefined && m.traceparent !== "") writer.text(10, m.traceparent);
  if (m.version !== undefined && m.version !== 0) writer.varint(15, m.version);
}

export function fromWireClaimedEffect(wire: any): ClaimedEffect {
  const m: any = { id: "", effectId: "", claim: "", name: "", type: "", inputJson: "", attempt: 0, timeoutMs: 0, usesOutput: false, traceparent: "", version: 0 };
  if (wire.id != null) m.id = wire.id;
  if (wire.effectId != null) m.effectId = wire.effectId;
  if (wire.claim != null) m.claim = wire.claim;
  if (wire.name != null) m.name = wire.name;
  if (wire.type != null) m.type = wire.type;
  if (wire.inputJson != null) m.inputJson = wire.inputJson;
  if (wire.attempt != null) m.attempt = wire.attempt;
  if (wire.timeoutMs != null) m.timeoutMs = wire.timeoutMs;
  if (wire.usesOutput != null) m.usesOutput = wire.usesOutput;
  if (wire.traceparent != null) m.traceparent = wire.traceparent;
  if (wire.version != null) m.version = Number(wire.version);
  return m;
}

export function toWireClaimedEffect(m: ClaimedEffect): any {
  const wire: any = {};
  if (m.id !== undefined) wire.id = m.id;
  if (m.effectId !== undefined) wire.effectId = m.effectId;
  if (m.claim !== undefined) wire.claim = m.claim;
  if (m.name !== undefined) wire.name = m.name;
  if (m.type !== undefined) wire.type = m.type;
  if (m.inputJson !== undefined) wire.inputJson = m.inputJson;
  if (m.attempt !== undefined) wire.attempt = m.attempt;
  if (m.timeoutMs !== undefined) wire.timeoutMs = m.timeoutMs;
  if (m.usesOutput !== undefined) wire.usesOutput = m.usesOutput;
  if (m.traceparent !== undefined) wire.traceparent = m.traceparent;
  if (m.version !== undefined) wire.version = m.version;
  return wire;
}

export interface EffectPollResponse {
  readonly effects: readonly ClaimedEffect[];
  /** The claims in `running` that have ended, for example because the effect was cancelled or the attempt timed out. */
  readonly cancelled: readonly string[];
}

export function readEffectPollResponse(reader: WireReader, m: any = { effects: [], cancelled: [] }, isNested = true): EffectPollResponse {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 2: reader.countElement(); m.effects.push(readClaimedEffect(reader, { id: "", effectId: "", claim: "", name: "", type: "", inputJson: "", attempt: 0, timeoutMs: 0, usesOutput: false, traceparent: "", version: 0 })); break;
      case 3: reader.countElement(); m.cancelled.push(reader.text()); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

let sizeEffectPollResponse2 = 0;
export function writeEffectPollResponse(writer: WireWriter, m: EffectPollResponse): void {
  if (m.effects !== undefined) for (const item of m.effects) { writer.begin(2, sizeEffectPollResponse2); writeClaimedEffect(writer, item); sizeEffectPollResponse2 = writer.end(); }
  if (m.cancelled !== undefined) for (const item of m.cancelled) writer.text(3, item);
}

export function fromWireEffectPollResponse(wire: any): EffectPollResponse {
  const m: any = { effects: [], cancelled: [] };
  if (wire.effects?.length) m.effects = wire.effects.map((item: any) => fromWireClaimedEffect(item));
  if (wire.cancelled?.length) m.cancelled = wire.cancelled.map((item: any) => item);
  return m;
}

export function toWireEffectPollResponse(m: EffectPollResponse): any {
  const wire: any = {};
  if (m.effects !== undefined) wire.effects = m.effects.map((item) => toWireClaimedEffect(item));
  if (m.cancelled !== undefined) wire.cancelled = m.cancelled.map((item) => item);
  return wire;
}

export interface SessionResponse {
  readonly id: number;
  /** Results have no header of their own; see SessionResponses.header. */
  readonly result: ({ readonly kind: "get" } & GetResponse) | ({ readonly kind: "put" } & PutResponse) | ({ readonly kind: "delete" } & DeleteResponse) | ({ readonly kind: "compareAndSet" } & CompareAndSetResponse) | ({ readonly kind: "execute" } & ExecuteResponse) | ({ readonly kind: "readState" } & GetStateResponse) | ({ readonly kind: "error" } & SessionError) | ({ readonly kind: "deleteState" } & DeleteStateResponse) | ({ readonly kind: "list" } & ListResponse) | ({ readonly kind: "listStates" } & ListStatesResponse) | ({ readonly kind: "txn" } & TxnResponse) | ({ readonly kind: "completeEffect" } & EffectResultResponse) | ({ readonly kind: "pollEffects" } & EffectPollResponse) | undefined;
}

export function readSessionResponse(reader: WireReader, m: any = { id: 0, result: undefined }, isNested = true): SessionResponse {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.id = reader.varint(); break;
      case 2: m.result = readGetResponse(reader, m.result?.kind === "get" ? m.result : { kind: "get", value: undefined, revision: "", version: 0 }); break;
      case 3: m.result = readPutResponse(reader, m.result?.kind === "put" ? m.result : { kind: "put", revision: "", version: 0, created: false }); break;
      case 4: m.result = readDeleteResponse(reader, m.result?.kind === "delete" ? m.result : { kind: "delete", deleted: 0 }); break;
      case 5: m.result = readCompareAndSetResponse(reader, m.result?.kind === "compareAndSet" ? m.result : { kind: "compareAndSet", revision: "", version: 0 }); break;
      case 6: m.result = readExecuteResponse(reader, m.result?.kind === "execute" ? m.result : { kind: "execute", outputJson: "", revision: "", version: 0 }); break;
      case 7: m.result = readGetStateResponse(reader, m.result?.kind === "readState" ? m.result : { kind: "readState", stateJson: "", revision: "", version: 0 }); break;
      case 8: m.result = readSessionError(reader, m.result?.kind === "error" ? m.result : { kind: "error", code: 0, message: "", reason: "", outcome: "", metadata: Object.create(null) }); break;
      case 9: m.result = readDeleteStateResponse(reader, m.result?.kind === "deleteState" ? m.result : { kind: "deleteState", deleted: 0 }); break;
      case 10: m.result = readListResponse(reader, m.result?.kind === "list" ? m.result : { kind: "list", entries: [], next: "", mark: "" }); break;
      case 11: m.result = readListStatesResponse(reader, m.result?.kind === "listStates" ? m.result : { kind: "listStates", states: [], next: "", mark: "" }); break;
      case 12: m.result = readTxnResponse(reader, m.result?.kind === "txn" ? m.result : { kind: "txn", succeeded: false, results: [] }); break;
      case 13: m.result = readEffectResultResponse(reader, m.result?.kind === "completeEffect" ? m.result : { kind: "completeEffect", accepted: false }); break;
      case 14: m.result = readEffectPollResponse(reader, m.result?.kind === "pollEffects" ? m.result : { kind: "pollEffects", effects: [], cancelled: [] }); break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

let sizeSessionResponse2 = 0;
let sizeSessionResponse3 = 0;
let sizeSessionResponse4 = 0;
let sizeSessionResponse5 = 0;
let sizeSessionResponse6 = 0;
let sizeSessionResponse7 = 0;
let sizeSessionResponse8 = 0;
let sizeSessionResponse9 = 0;
let sizeSessionResponse10 = 0;
let sizeSessionResponse11 = 0;
let sizeSessionResponse12 = 0;
let sizeSessionResponse13 = 0;
let sizeSessionResponse14 = 0;
export function writeSessionResponse(writer: WireWriter, m: SessionResponse): void {
  if (m.id !== undefined && m.id !== 0) writer.varint(1, m.id);
  switch (m.result?.kind) {
    case "get": { writer.begin(2, sizeSessionResponse2); writeGetResponse(writer, m.result); sizeSessionResponse2 = writer.end(); } break;
    case "put": { writer.begin(3, sizeSessionResponse3); writePutResponse(writer, m.result); sizeSessionResponse3 = writer.end(); } break;
    case "delete": { writer.begin(4, sizeSessionResponse4); writeDeleteResponse(writer, m.result); sizeSessionResponse4 = writer.end(); } break;
    case "compareAndSet": { writer.begin(5, sizeSessionResponse5); writeCompareAndSetResponse(writer, m.result); sizeSessionResponse5 = writer.end(); } break;
    case "execute": { writer.begin(6, sizeSessionResponse6); writeExecuteResponse(writer, m.result); sizeSessionResponse6 = writer.end(); } break;
    case "readState": { writer.begin(7, sizeSessionResponse7); writeGetStateResponse(writer, m.result); sizeSessionResponse7 = writer.end(); } break;
    case "error": { writer.begin(8, sizeSessionResponse8); writeSessionError(writer, m.result); sizeSessionResponse8 = writer.end(); } break;
    case "deleteState": { writer.begin(9, sizeSessionResponse9); writeDeleteStateResponse(writer, m.result); sizeSessionResponse9 = writer.end(); } break;
    case "list": { writer.begin(10, sizeSessionResponse10); writeListResponse(writer, m.result); sizeSessionResponse10 = writer.end(); } break;
    case "listStates": { writer.begin(11, sizeSessionResponse11); writeListStatesResponse(writer, m.result); sizeSessionResponse11 = writer.end(); } break;
    case "txn": { writer.begin(12, sizeSessionResponse12); writeTxnResponse(writer, m.result); sizeSessionResponse12 = writer.end(); } break;
    case "completeEffect": { writer.begin(13, sizeSessionResponse13); writeEffectResultResponse(writer, m.result); sizeSessionResponse13 = writer.end(); } break;
    case "pollEffects": { writer.begin(14, sizeSessionResponse14); writeEffectPollResponse(writer, m.result); sizeSessionResponse14 = writer.end(); } break;
  }
}

export function fromWireSessionResponse(wire: any): SessionResponse {
  const m: any = { id: 0, result: undefined };
  if (wire.id != null) m.id = Number(wire.id);
  if (wire.result === "get") m.result = { kind: "get", ...fromWireGetResponse(wire.get ?? {}) };
  if (wire.result === "put") m.result = { kind: "put", ...fromWirePutResponse(wire.put ?? {}) };
  if (wire.result === "delete") m.result = { kind: "delete", ...fromWireDeleteResponse(wire.delete ?? {}) };
  if (wire.result === "compareAndSet") m.result = { kind: "compareAndSet", ...fromWireCompareAndSetResponse(wire.compareAndSet ?? {}) };
  if (wire.result === "execute") m.result = { kind: "execute", ...fromWireExecuteResponse(wire.execute ?? {}) };
  if (wire.result === "readState") m.result = { kind: "readState", ...fromWireGetStateResponse(wire.readState ?? {}) };
  if (wire.result === "error") m.result = { kind: "error", ...fromWireSessionError(wire.error ?? {}) };
  if (wire.result === "deleteState") m.result = { kind: "deleteState", ...fromWireDeleteStateResponse(wire.deleteState ?? {}) };
  if (wire.result === "list") m.result = { kind: "list", ...fromWireListResponse(wire.list ?? {}) };
  if (wire.result === "listStates") m.result = { kind: "listStates", ...fromWireListStatesResponse(wire.listStates ?? {}) };
  if (wire.result === "txn") m.result = { kind: "txn", ...fromWireTxnResponse(wire.txn ?? {}) };
  if (wire.result === "completeEffect") m.result = { kind: "completeEffect", ...fromWireEffectResultResponse(wire.completeEffect ?? {}) };
  if (wire.result === "pollEffects") m.result = { kind: "pollEffects", ...fromWireEffectPollResponse(wire.pollEffects ?? {}) };
  return m;
}

export function toWireSessionResponse(m: SessionResponse): any {
  const wire: any = {};
  if (m.id !== undefined) wire.id = m.id;
  if (m.result?.kind === "get") wire.get = toWireGetResponse(m.result);
  if (m.result?.kind === "put") wire.put = toWirePutResponse(m.result);
  if (m.result?.kind === "delete") wire.delete = toWireDeleteResponse(m.result);
  if (m.result?.kind === "compareAndSet") wire.compareAndSet = toWireCompareAndSetResponse(m.result);
  if (m.result?.kind === "execute") wire.execute = toWireExecuteResponse(m.result);
  if (m.result?.kind === "readState") wire.readState = toWireGetStateResponse(m.result);
  if (m.result?.kind === "error") wire.error = toWireSessionError(m.result);
  if (m.result?.kind === "deleteState") wire.deleteState = toWireDeleteStateResponse(m.result);
  if (m.result?.kind === "list") wire.list = toWireListResponse(m.result);
  if (m.result?.kind === "listStates") wire.listStates = toWireListStatesResponse(m.result);
  if (m.result?.kind === "txn") wire.txn = toWireTxnResponse(m.result);
  if (m.result?.kind === "completeEffect") wire.completeEffect = toWireEffectResultResponse(m.result);
  if (m.result?.kind === "pollEffects") wire.pollEffects = toWireEffectPollResponse(m.result);
  return wire;
}

export interface SessionResponses {
  /** Applies to every response in this message. */
  readonly header: ResponseHeader | undefined;
  readonly responses: readonly SessionResponse[];
  /** The node is shutting down. It still responds to requests already sent. The client should close its side of the stream and continue on another node. */
  readonly draining: boolean;
  /** A hint: this node currently forwards most writes to the member that advertises this URL. A client may send its puts, deletes and compare-and-sets there to save the extra hop. Every member serves every request regardless. */
  readonly ownerUrl?: string | undefined;
}

export function readSessionResponses(reader: WireReader, m: any = { header: undefined, responses: [], draining: false }, isNested = true): SessionResponses {
  const outer = isNested ? reader.enter() : 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    switch (field) {
      case 1: m.header = readResponseHeader(reader, m.header ?? { clusterId: "", member: "", epoch: 0 }); break;
      case 2: reader.countElement(); m.responses.push(readSessionResponse(reader, { id: 0, result: undefined })); break;
      case 3: m.draining = reader.bool(); break;
      case 4: { const value = reader.text(); if (value !== "") m.ownerUrl = value; else delete m.ownerUrl; } break;
      default: reader.skip();
    }
  }
  if (isNested) reader.leave(outer);
  return m;
}

let sizeSessionResponses1 = 0;
let sizeSessionResponses2 = 0;
export function writeSessionResponses(writer: WireWriter, m: SessionResponses): void {
  if (m.header !== undefined) { writer.begin(1, sizeSessionResponses1); writeResponseHeader(writer, m.header); sizeSessionResponses1 = writer.end(); }
  if (m.responses !== undefined) for (const item of m.responses) { writer.begin(2, sizeSessionResponses2); writeSessionResponse(writer, item); sizeSessionResponses2 = writer.end(); }
  if (m.draining !== undefined && m.draining !== false) writer.bool(3, m.draining);
  if (m.ownerUrl !== undefined && m.ownerUrl !== "") writer.text(4, m.ownerUrl);
}

export function fromWireSessionResponses(wire: any): SessionResponses {
  const m: any = { header: undefined, responses: [], draining: false };
  if (wire.header != null) m.header = fromWireResponseHeader(wire.header);
  if (wire.responses?.length) m.responses = wire.responses.map((item: any) => fromWireSessionResponse(item));
  if (wire.draining != null) m.draining = wire.draining;
  if (wire.ownerUrl != null && wire.ownerUrl !== "") m.ownerUrl = wire.ownerUrl;
  return m;
}

export function toWireSessionResponses(m: SessionResponses): any {
  const wire: any = {};
  if (m.header !== undefined) wire.header = toWireResponseHeader(m.header);
  if (m.responses !== undefined) wire.responses = m.responses.map((item) => toWireSessionResponse(item));
  if (m.draining !== undefined) wire.draining = m.draining;
  if (m.ownerUrl !== undefined && m.ownerUrl !== "") wire.ownerUrl = m.ownerUrl;
  return wire;
}

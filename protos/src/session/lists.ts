import type { WireReader } from "../wire/wire-reader.ts";
import type { WireWriter } from "../wire/wire-writer.ts";

/** A key of a list. */
export interface ListedKey {
  readonly key: string;
  /** Empty if only keys were asked for. */
  readonly value: Uint8Array;
  readonly revision: string;
  readonly version: number;
  /** Present if the request set `withTtl`: the milliseconds until the key expires, or 0 if it never does. */
  readonly ttlMs?: number;
}

/** An instance of a machine, of a list. */
export interface ListedMachine {
  readonly id: string;
  readonly stateJson: string;
  readonly revision: string;
  readonly version: number;
}

/** A page of keys. */
export interface KeysPage {
  readonly kind: "list";
  readonly entries: readonly ListedKey[];
  /** What is left is above it; empty if nothing is. */
  readonly next: string;
  /** Of a snapshot that goes on, else empty. */
  readonly mark: string;
}

/** A page of instances of a machine. */
export interface StatesPage {
  readonly kind: "listStates";
  readonly states: readonly ListedMachine[];
  readonly next: string;
  readonly mark: string;
}

const noBytes = new Uint8Array(0);
/** About what the numbers, tags and revision of an entry take. */
const entryBytes = 48;

export function writeListed(writer: WireWriter, page: KeysPage | StatesPage): void {
  if (page.kind === "list") for (const entry of page.entries) writeKey(writer, entry);
  else for (const state of page.states) writeState(writer, state);
  writer.text(3, page.next);
  if (page.mark !== "") writer.text(4, page.mark);
}

function writeKey(writer: WireWriter, { key, value, revision, version, ttlMs }: ListedKey): void {
  writer.begin(2, entryBytes + key.length + value.length);
  writer.text(1, key);
  writer.bytes(2, value);
  writer.text(3, revision);
  writer.varint(4, version);
  if (ttlMs !== undefined) writer.varint(5, ttlMs);
  writer.end();
}

function writeState(writer: WireWriter, { id, stateJson, revision, version }: ListedMachine): void {
  writer.begin(2, entryBytes + id.length + stateJson.length);
  writer.text(1, id);
  writer.text(2, stateJson);
  writer.text(3, revision);
  writer.varint(4, version);
  writer.end();
}

export function readKeys(reader: WireReader): KeysPage {
  const entries: ListedKey[] = [];
  let [next, mark] = ["", ""];
  for (let number = reader.next(); number !== 0; number = reader.next()) {
    if (number === 2) entries.push(readKey(reader));
    else if (number === 3) next = reader.text();
    else if (number === 4) mark = reader.text();
    else reader.skip();
  }
  return { kind: "list", entries, next, mark };
}

export function readStates(reader: WireReader): StatesPage {
  const states: ListedMachine[] = [];
  let [next, mark] = ["", ""];
  for (let number = reader.next(); number !== 0; number = reader.next()) {
    if (number === 2) states.push(readState(reader));
    else if (number === 3) next = reader.text();
    else if (number === 4) mark = reader.text();
    else reader.skip();
  }
  return { kind: "listStates", states, next, mark };
}

function readKey(reader: WireReader): ListedKey {
  let value: Uint8Array = noBytes;
  let ttlMs: number | undefined;
  let [key, revision, version] = ["", "", 0];
  const outer = reader.enter();
  for (let number = reader.next(); number !== 0; number = reader.next()) {
    if (number === 1) key = reader.text();
    else if (number === 2) value = reader.bytes();
    else if (number === 3) revision = reader.text();
    else if (number === 4) version = reader.varint();
    else if (number === 5) ttlMs = reader.varint();
    else reader.skip();
  }
  reader.leave(outer);
  return ttlMs === undefined ? { key, value, revision, version } : { key, value, revision, version, ttlMs };
}

function readState(reader: WireReader): ListedMachine {
  let [id, stateJson, revision, version] = ["", "", "", 0];
  const outer = reader.enter();
  for (let number = reader.next(); number !== 0; number = reader.next()) {
    if (number === 1) id = reader.text();
    else if (number === 2) stateJson = reader.text();
    else if (number === 3) revision = reader.text();
    else if (number === 4) version = reader.varint();
    else reader.skip();
  }
  reader.leave(outer);
  return { id, stateJson, revision, version };
}

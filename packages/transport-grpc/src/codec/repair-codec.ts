import { DecodeError, type WireReader, type WireWriter } from "@quorate/protos/contract";
import type { RequestBody, ReplicationLag } from "@quorate/replica";
import type { BodyCodecs } from "./body-codec.ts";
import { copiesBytes, readCopies, readKeys, readPage, writeColumns, writeKeys, writePage } from "./copy-codec.ts";
import type { Processes } from "./process-table.ts";

/** Codecs for anti-entropy messages. */
export const repairCodecs: BodyCodecs<"compare" | "same" | "differs" | "fetch" | "fetched"> = {
  compare: {
    write: (writer, { after, end, digest, standing }) => {
      if (after !== undefined) writer.text(1, after);
      if (end !== undefined) writer.text(2, end);
      writer.varint(3, digest);
      writeLag(writer, 4, standing);
    },
    read: readCompare,
  },
  same: {
    write: (writer, { standing }) => writeLag(writer, 2, standing),
    read: (reader, processes) => ({ kind: "same", standing: readCompareResponse(reader, processes).standing }),
  },
  differs: {
    bytes: ({ page }) => 100 + copiesBytes(page),
    write: (writer, { page, standing }, processes) => {
      writer.begin(1, copiesBytes(page));
      writePage(writer, page, processes);
      writer.end();
      writeLag(writer, 2, standing);
    },
    read: (reader, processes) => {
      const { page, standing } = readCompareResponse(reader, processes);
      if (page?.values !== undefined || page === undefined)
        throw new DecodeError("a peer's anti-entropy response must list only keys and ballots, without values");
      return { kind: "differs", page, standing };
    },
  },
  fetch: {
    bytes: ({ keys }) => keys.length * (2 + (keys[0]?.length ?? 0)),
    write: (writer, { keys }) => writeKeys(writer, keys),
    read: (reader) => ({ kind: "fetch", keys: readKeys(reader) }),
  },
  fetched: {
    bytes: ({ copies }) => copiesBytes(copies),
    write: (writer, { copies }, processes) => writeColumns(writer, copies, processes),
    read: (reader, processes) => ({ kind: "fetched", copies: readCopies(reader, processes) }),
  },
};

const unknownLag: ReplicationLag = { isBehind: false, missing: 0, comparedMs: undefined };

function readCompare(reader: WireReader): Extract<RequestBody, { readonly kind: "compare" }> {
  let after: string | undefined;
  let end: string | undefined;
  let digest = 0;
  let standing = unknownLag;
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) after = reader.text();
    else if (field === 2) end = reader.text();
    else if (field === 3) digest = reader.varint();
    else if (field === 4) standing = readLag(reader);
    else reader.skip();
  }
  reader.leave(outer);
  return { kind: "compare", after, end, digest, standing };
}

/** Reads the response to a comparison: a page if the stores differ, then the store's lag. */
function readCompareResponse(reader: WireReader, processes: Processes) {
  let page: ReturnType<typeof readPage> | undefined;
  let standing = unknownLag;
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) page = readPage(reader, processes);
    else if (field === 2) standing = readLag(reader);
    else reader.skip();
  }
  reader.leave(outer);
  return { page, standing };
}

function writeLag(writer: WireWriter, field: number, { isBehind, missing, comparedMs }: ReplicationLag): void {
  writer.begin(field);
  writer.bool(1, isBehind);
  writer.varint(2, missing);
  if (comparedMs !== undefined) writer.varint(3, comparedMs);
  writer.end();
}

function readLag(reader: WireReader): ReplicationLag {
  let isBehind = false;
  let missing = 0;
  let comparedMs: number | undefined;
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) isBehind = reader.bool();
    else if (field === 2) missing = reader.varint();
    else if (field === 3) comparedMs = reader.varint();
    else reader.skip();
  }
  reader.leave(outer);
  return { isBehind, missing, comparedMs };
}

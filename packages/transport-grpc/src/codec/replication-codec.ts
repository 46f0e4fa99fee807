import { DecodeError, type WireReader } from "@quorate/protos/contract";
import type { ReplicationLag, ScanPage } from "@quorate/replica";
import * as wire from "../gen/peer-codec.ts";
import type { BodyCodecs, Processes } from "./body-codec.ts";
import { estimateCopiesSize, readCopies, requireValues, writeCopies, type CopiesReceived } from "./copies-codec.ts";

type CatchUpKind = "scanned" | "fill" | "filled";
type RepairKind = "compare" | "same" | "differs" | "fetch" | "fetched";

const noCopies: CopiesReceived = { keys: [], ballots: [], values: [] };

/** Maps the messages of catch-up, anti-entropy and watches to the generated codec, and validates them. */
export const replicationCodecs: BodyCodecs<CatchUpKind | RepairKind | "told"> = {
  scanned: {
    bytes: ({ page }) => 50 + estimateCopiesSize(page),
    write: (writer, { page }, processes) => wire.writeScanPage(writer, encodePage(page), processes),
    read: (reader, processes) => ({ kind: "scanned", page: decodePage(wire.readScanPage(reader, processes)) }),
  },
  fill: {
    bytes: ({ copies }) => estimateCopiesSize(copies),
    write: (writer, { copies }, processes) => writeCopies(writer, copies, processes),
    read: (reader, processes) => ({ kind: "fill", copies: requireValues(readCopies(reader, processes)) }),
  },
  filled: {
    write: wire.writeFilled,
    read: (reader) => ({ kind: "filled", ...wire.readFilled(reader) }),
  },
  compare: {
    write: (writer, body) => wire.writeCompare(writer, { ...body, standing: encodeLag(body.standing) }),
    read: (reader) => {
      const compare = wire.readCompare(reader);
      return { kind: "compare", ...compare, standing: decodeLag(compare.standing) };
    },
  },
  same: {
    write: (writer, { standing }, processes) =>
      wire.writeCompared(writer, { standing: encodeLag(standing) }, processes),
    read: (reader, processes) => ({ kind: "same", standing: readCompareResponse(reader, processes).standing }),
  },
  differs: {
    bytes: ({ page }) => 100 + estimateCopiesSize(page),
    write: (writer, { page, standing }, processes) =>
      wire.writeCompared(writer, { page: encodePage(page), standing: encodeLag(standing) }, processes),
    read: (reader, processes) => {
      const { page, standing } = readCompareResponse(reader, processes);
      if (page !== undefined && page.values === undefined) return { kind: "differs", page, standing };
      throw new DecodeError("a peer's anti-entropy response must list only keys and ballots, without values");
    },
  },
  fetch: {
    bytes: ({ keys }) => keys.length * (2 + (keys[0]?.length ?? 0)),
    write: wire.writeFetch,
    read: (reader) => {
      const { keys, bytesMax } = wire.readFetch(reader);
      return bytesMax === 0 ? { kind: "fetch", keys } : { kind: "fetch", keys, bytesMax };
    },
  },
  fetched: {
    bytes: ({ copies }) => estimateCopiesSize(copies),
    write: (writer, { copies, recorded }, processes) => writeCopies(writer, { ...copies, recorded }, processes),
    read: (reader, processes) => {
      const { recorded, ...copies } = requireValues(readCopies(reader, processes));
      return recorded === undefined ? { kind: "fetched", copies } : { kind: "fetched", copies, recorded };
    },
  },
  told: {
    bytes: (body) => 50 + estimateCopiesSize(body),
    write: (writer, { keys, ballots, number, after, upTo }, processes) =>
      wire.writeTold(writer, { copies: { keys, ballots }, number, after, upTo }, processes),
    read: (reader, processes) => {
      const { copies: { keys, ballots, values } = noCopies, number, after, upTo } = wire.readTold(reader, processes);
      if (values.length > 0) throw new DecodeError("a peer's notification of accepted ballots must not contain values");
      return { kind: "told", number, after, upTo, keys, ballots };
    },
  },
};

function encodePage(page: ScanPage): wire.ScanPage {
  const { values, end, total, sum } = page;
  return { copies: page, digest: values === undefined ? true : undefined, end, total, sum };
}

function decodePage({ copies = noCopies, digest, end, total, sum }: wire.ScanPageReceived): ScanPage {
  if (digest && copies.values.length > 0)
    throw new DecodeError("a peer's list of key versions must contain only keys and ballots, not values");
  const values = digest ? undefined : requireValues(copies).values;
  return { ...copies, values, end, total, ...(sum === 0 ? {} : { sum }) };
}

/** Reads the response to a comparison: a page if the stores differ, and the responder's lag. */
function readCompareResponse(reader: WireReader, processes: Processes) {
  const { page, standing } = wire.readCompared(reader, processes);
  return { page: page && decodePage(page), standing: decodeLag(standing) };
}

function encodeLag({ isBehind, missing, comparedMs }: ReplicationLag): wire.Standing {
  return { behind: isBehind, missing, compared: comparedMs };
}

function decodeLag(lag: wire.StandingReceived | undefined): ReplicationLag {
  return { isBehind: lag?.behind ?? false, missing: lag?.missing ?? 0, comparedMs: lag?.compared };
}

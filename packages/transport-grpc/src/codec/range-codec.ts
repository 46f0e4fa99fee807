import * as wire from "../gen/peer-codec.ts";
import { type BodyCodecs, type BodyOf, emptyCodec, processAt } from "./body-codec.ts";

type ListKind = "list" | "page" | "scan" | "follow" | "pause" | "view";
type SnapshotKind = "cut" | "records" | "release" | "released";

/** Codecs for the requests that read or follow a range of keys, and for those of backups. */
export const rangeCodecs: BodyCodecs<ListKind | SnapshotKind> = {
  list: {
    write: wire.writeListKeys,
    read: (reader) => ({ kind: "list", ...wire.readListKeys(reader) }),
  },
  page: {
    write: (writer, { page }) => wire.writeKeyPage(writer, page),
    read: (reader) => ({ kind: "page", page: wire.readKeyPage(reader) }),
  },
  scan: {
    write: (writer, body) => wire.writeScan(writer, { ...body, passing: body.isPassing }),
    read: (reader) => decodeScan(wire.readScan(reader)),
  },
  follow: {
    write: wire.writeFollow,
    read: (reader) => ({ kind: "follow", ...wire.readFollow(reader) }),
  },
  pause: {
    write: (writer, body, processes) => wire.writePause(writer, { ...body, process: processes.position(body.process) }),
    read: (reader, processes) => {
      const pause = wire.readPause(reader);
      return { kind: "pause", ...pause, process: processAt(pause.process, processes) };
    },
  },
  view: {
    write: wire.writeReadView,
    read: (reader) => ({ kind: "view", ...wire.readReadView(reader) }),
  },
  cut: {
    write: wire.writeCut,
    read: (reader) => {
      const cut = wire.readCut(reader);
      return { kind: "cut", ...cut, sum: cut.sum === 0 ? undefined : cut.sum };
    },
  },
  records: {
    write: wire.writeListRecords,
    read: (reader) => ({ kind: "records", ...wire.readListRecords(reader) }),
  },
  release: {
    write: wire.writeCutEpoch,
    read: (reader) => ({ kind: "release", ...wire.readCutEpoch(reader) }),
  },
  released: emptyCodec({ kind: "released" }),
};

function decodeScan({ after, values, entriesMax, end, sum, passing, bytesMax }: wire.ScanReceived): BodyOf<"scan"> {
  return {
    kind: "scan",
    after,
    values,
    ...(entriesMax === 0 ? {} : { entriesMax }),
    ...(end === undefined ? {} : { end }),
    ...(sum === 0 ? {} : { sum }),
    ...(bytesMax === 0 ? {} : { bytesMax }),
    ...(passing ? { isPassing: true } : {}),
  };
}

import { DecodeError, type WireReader, type WireWriter } from "@quorate/protos/contract";
import type { RecordSummary, Report } from "@quorate/replica";
import { copyShortLived } from "@quorate/replica/internal";
import * as wire from "../gen/peer-codec.ts";
import { checkBallot, checkDrawnBallot, checkEncodable, isZeroBallot, writeNestedBallot } from "./ballot-codec.ts";
import {
  type BodyCodecs,
  type BodyOf,
  type Processes,
  type ProcessTable,
  processAt,
  requireField,
  retainValue,
} from "./body-codec.ts";
import { checkId, checkKeys, estimateTextsSize, writeRecordSummary } from "./record-summary-codec.ts";

/** Codecs for the prepare phase of a transaction (M5). */
export const prepareAllCodecs: BodyCodecs<"prepareAll" | "promisedAll"> = {
  prepareAll: {
    bytes: ({ keys }) => 22 + estimateTextsSize(keys),
    write: wire.writePrepareAll,
    read: readPrepareAll,
  },
  promisedAll: {
    bytes: ({ reports }) => reports.reduce((bytes, report) => bytes + estimateReportSize(report), 22),
    write: writePromisedAll,
    read: readPromisedAll,
  },
};

function readPrepareAll(reader: WireReader, processes: Processes): BodyOf<"prepareAll"> {
  const { keys, ballot: proposed, transaction } = wire.readPrepareAll(reader, processes);
  const ballot = checkDrawnBallot(requireField(proposed, "ballot"));
  if (transaction !== undefined) checkId(transaction);
  return { kind: "prepareAll", keys: checkKeys(keys), ballot, transaction };
}

function estimateReportSize({ value, previous }: Report): number {
  return 12 + (value?.length ?? 0) + (previous?.length ?? 0);
}

/** A record lists all keys of its transaction, so repeating it for each key would make the size quadratic. */
function writePromisedAll(
  writer: WireWriter,
  { reports, floor }: BodyOf<"promisedAll">,
  processes: ProcessTable,
): void {
  let positions: Map<string, number> | undefined;
  for (const report of reports) {
    const { record } = report;
    let position = record && positions?.get(record.id);
    if (record !== undefined && position === undefined) {
      positions ??= new Map();
      position = positions.size + 1;
      positions.set(record.id, position);
      writer.begin(1, record.id.length + estimateTextsSize(record.keys));
      writeRecordSummary(writer, record);
      writer.end();
    }
    writeReport(writer, report, position, processes);
  }
  writeNestedBallot(writer, 3, floor, processes);
}

function writeReport(
  writer: WireWriter,
  report: Report,
  recordPosition: number | undefined,
  processes: ProcessTable,
): void {
  const { accepted, value, previous } = report;
  writer.begin(2, estimateReportSize(report));
  writer.varint(1, checkEncodable(accepted).epoch);
  writer.varint(2, accepted.counter);
  writer.varint(3, processes.position(accepted.proposer));
  if (value !== undefined) writer.bytes(4, value);
  if (recordPosition !== undefined) writer.varint(5, recordPosition);
  if (previous !== undefined) writer.bytes(6, previous);
  writer.end();
}

function readPromisedAll(reader: WireReader, processes: Processes): BodyOf<"promisedAll"> {
  const { records, reports: received, floor } = wire.readPromisedAll(reader, processes);
  const reports = received.map((report) => decodeReport(report, records, processes));
  if (records.length > 1 && new Set(records.map(({ id }) => id)).size < records.length)
    throw new DecodeError("malformed peer message: a promise has two records with the same transaction id");
  return { kind: "promisedAll", reports, floor: requireField(floor, "floor") };
}

function decodeReport(report: wire.KeyReportReceived, records: readonly RecordSummary[], processes: Processes): Report {
  const { epoch, counter, proposer: position, record: recordPosition } = report;
  const value = report.value && retainValue(report.value, copyShortLived);
  const previous = report.previous && retainValue(report.previous, copyShortLived);
  const accepted = checkBallot({ epoch, counter, proposer: processAt(position, processes) });
  // The converse is valid: the response to a recovery omits the values that its transaction did not write.
  if (value !== undefined && isZeroBallot(accepted))
    throw new DecodeError("malformed peer message: a reported value must have an accepted ballot");
  const record = recordPosition === 0 ? undefined : recordAt(recordPosition, records);
  if (previous !== undefined && record?.isCommitted !== false)
    throw new DecodeError("malformed peer message: a previous value requires a record that is not marked committed");
  if (record === undefined) return { accepted, value };
  requireField(value, "value");
  return previous === undefined ? { accepted, value, record } : { accepted, value, record, previous };
}

function recordAt(position: number, records: readonly RecordSummary[]): RecordSummary {
  const record = records[position - 1];
  if (record !== undefined) return record;
  throw new DecodeError(
    `malformed peer message: a report refers to record index ${position}, but the highest index is ${records.length}`,
  );
}

import { DecodeError, type WireReader, type WireWriter } from "@quorate/protos/contract";
import type { Ballot, RecordSummary, Report } from "@quorate/replica";
import { copyShortLived } from "@quorate/replica/internal";
import {
  type BodyCodecs,
  type BodyOf,
  type Processes,
  type ProcessTable,
  processAt,
  retainValue,
} from "./body-codec.ts";
import {
  checkId,
  checkKeys,
  estimateTextsSize,
  readRecordSummary,
  writeRecordSummary,
} from "./record-summary-codec.ts";
import {
  checkBallot,
  checkDrawnBallot,
  checkEncodable,
  isZeroBallot,
  readBallot,
  requireField,
  writeBallot,
} from "./round-codec.ts";

/** Codecs for the prepare phase of a transaction (M5). */
export const prepareAllCodecs: BodyCodecs<"prepareAll" | "promisedAll"> = {
  prepareAll: {
    bytes: ({ keys }) => 22 + estimateTextsSize(keys),
    write: (writer, { keys, ballot, transaction }, processes) => {
      for (const key of keys) writer.text(1, key);
      writeBallot(writer, 2, ballot, processes);
      if (transaction !== undefined) writer.text(3, transaction);
    },
    read: readPrepareAll,
  },
  promisedAll: {
    bytes: ({ reports }) => reports.reduce((bytes, report) => bytes + estimateReportSize(report), 22),
    write: writePromisedAll,
    read: readPromisedAll,
  },
};

function readPrepareAll(reader: WireReader, processes: Processes): BodyOf<"prepareAll"> {
  const keys: string[] = [];
  let ballot: Ballot | undefined;
  let transaction: string | undefined;
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) keys.push(reader.text());
    else if (field === 2) ballot = checkDrawnBallot(readBallot(reader, processes));
    else if (field === 3) transaction = checkId(reader.text());
    else reader.skip();
  }
  reader.leave(outer);
  return { kind: "prepareAll", keys: checkKeys(keys), ballot: requireField(ballot, "ballot"), transaction };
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
      writeRecordSummary(writer, 1, record);
    }
    writeReport(writer, report, position, processes);
  }
  writeBallot(writer, 3, floor, processes);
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
  const records: RecordSummary[] = [];
  const reports: Report[] = [];
  let floor: Ballot | undefined;
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 2) reports.push(readReport(reader, records, processes));
    else if (field === 1) records.push(readRecordSummary(reader));
    else if (field === 3) floor = readBallot(reader, processes);
    else reader.skip();
  }
  reader.leave(outer);
  if (records.length > 1 && new Set(records.map(({ id }) => id)).size < records.length)
    throw new DecodeError("malformed peer message: a promise has two records with the same transaction id");
  return { kind: "promisedAll", reports, floor: requireField(floor, "floor") };
}

function readReport(reader: WireReader, records: readonly RecordSummary[], processes: Processes): Report {
  let [epoch, counter, position, recordPosition] = [0, 0, 0, 0];
  let value: Uint8Array | undefined;
  let previous: Uint8Array | undefined;
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) epoch = reader.varint();
    else if (field === 2) counter = reader.varint();
    else if (field === 3) position = reader.varint();
    else if (field === 4) value = retainValue(reader.bytes(), copyShortLived);
    else if (field === 5) recordPosition = reader.varint();
    else if (field === 6) previous = retainValue(reader.bytes(), copyShortLived);
    else reader.skip();
  }
  reader.leave(outer);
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

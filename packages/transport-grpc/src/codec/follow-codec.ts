import { DecodeError, type WireReader } from "@quorate/protos/contract";
import type { ResponseBody } from "@quorate/replica";
import type { BodyCodecs } from "./body-codec.ts";
import { type Columns, copiesBytes, readColumns, writeColumns } from "./copy-codec.ts";
import type { Processes } from "./process-table.ts";

/** Codecs for the notifications sent to a member that serves watches. */
export const followCodecs: BodyCodecs<"told"> = {
  told: {
    bytes: ({ keys }) => 50 + copiesBytes({ keys, values: undefined }),
    write: (writer, { number, after, upTo, keys, ballots }, processes) => {
      writer.begin(1, copiesBytes({ keys, values: undefined }));
      writeColumns(writer, { keys, ballots, values: undefined }, processes);
      writer.end();
      writer.varint(2, number);
      writer.varint(3, after);
      writer.varint(4, upTo);
    },
    read: readAcceptNotification,
  },
};

function readAcceptNotification(
  reader: WireReader,
  processes: Processes,
): Extract<ResponseBody, { readonly kind: "told" }> {
  let columns: Columns = { keys: [], ballots: [], values: [] };
  let [number, after, upTo] = [0, 0, 0];
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) columns = readColumns(reader, processes);
    else if (field === 2) number = reader.varint();
    else if (field === 3) after = reader.varint();
    else if (field === 4) upTo = reader.varint();
    else reader.skip();
  }
  reader.leave(outer);
  const { keys, ballots, values } = columns;
  if (values.length > 0) throw new DecodeError("a peer's notification of accepted ballots must not contain values");
  return { kind: "told", number, after, upTo, keys, ballots };
}

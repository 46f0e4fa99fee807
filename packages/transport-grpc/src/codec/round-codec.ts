import { DecodeError, type WireReader } from "@quorate/protos/contract";
import { copyShortLived } from "@quorate/replica/internal";
import * as wire from "../gen/peer-codec.ts";
import { isZeroBallot, readBallot, writeBallot } from "./ballot-codec.ts";
import { type BodyCodecs, type BodyOf, type Processes, emptyCodec, requireField, retainValue } from "./body-codec.ts";

/** Codecs for the prepare phase, the removal of tombstones, and conflicts. */
export const roundCodecs: BodyCodecs<"prepare" | "promised" | "collect" | "collected" | "kept" | "conflict"> = {
  prepare: {
    bytes: ({ key }) => 40 + key.length,
    write: wire.writePrepare,
    read: (reader, processes) => {
      const { key, ballot } = wire.readPrepare(reader, processes);
      return { kind: "prepare", key, ballot: requireField(ballot, "ballot") };
    },
  },
  collect: {
    bytes: ({ key }) => 40 + key.length,
    write: wire.writeCollect,
    read: (reader, processes) => {
      const { key, ballot } = wire.readCollect(reader, processes);
      return { kind: "collect", key, ballot: requireField(ballot, "ballot") };
    },
  },
  collected: emptyCodec({ kind: "collected" }),
  kept: emptyCodec({ kind: "kept" }),
  promised: {
    bytes: ({ value }) => 60 + (value?.length ?? 0),
    write: wire.writePromised,
    read: readPromised,
  },
  conflict: {
    write: (writer, { highest }, processes) => writeBallot(writer, highest, processes),
    read: (reader, processes) => ({ kind: "conflict", highest: readBallot(reader, processes) }),
  },
};

function readPromised(reader: WireReader, processes: Processes): BodyOf<"promised"> {
  const { accepted, value: view, floor, record } = wire.readPromised(reader, processes);
  const value = view && retainValue(view, copyShortLived);
  const ballot = requireField(accepted, "ballot");
  // A value must be present if and only if the accepted ballot is above zero (see `Register` in synod).
  if (isZeroBallot(ballot) !== (value === undefined))
    throw new DecodeError("an accepted ballot and its value must both be present or both be absent");
  const promised = { kind: "promised", accepted: ballot, value, floor: requireField(floor, "floor") } as const;
  if (record === undefined) return promised;
  requireField(value, "value");
  return { ...promised, record };
}

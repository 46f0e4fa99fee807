import type { ImportRequestReceived } from "@quorate/protos/codecs";
import { costOfWrite } from "../../store/admission/cost.ts";
import { anyWriter } from "../../store/auth/context.ts";
import { keyPrefix } from "../../store/kv/list.ts";
import { type PageResult, importPage } from "../../store/writes/import-page.ts";
import type { Operation } from "../operation.ts";
import { parseUint64 } from "./fields.ts";

export const importKeys: Operation<ImportRequestReceived, PageResult & { readonly valueBytesMax: number }> = {
  permission: ({ entries }) =>
    entries.length === 0
      ? anyWriter
      : { kind: "each", wanted: entries.map(({ key }) => ({ right: "write", on: keyPrefix + key })) },
  cost: ({ entries }) =>
    costOfWrite(
      entries.map(({ key }) => keyPrefix + key),
      entries.reduce((sum, { value }) => sum + value.length, 0),
      entries.length,
    ),
  async run(context, { lease, ifAbsent, ...request }, { deadline }) {
    const entries = request.entries.map(({ key, value, ttlMs }) => ({
      key,
      value,
      ttlMs: ttlMs === undefined ? undefined : parseUint64("ttl_ms", ttlMs),
    }));
    const result = await importPage(context, { entries, lease, ifAbsent }, deadline);
    return { ...result, valueBytesMax: context.valueBytesMax };
  },
};

import type { ListPart } from "@quorate/protos/contract";
import * as v from "valibot";
import { type Parameter, countParameter, booleanParameter, stringParameter } from "../query.ts";
import { integer, next } from "../schemas.ts";

type PageQuery = { readonly [Name in Exclude<keyof ListPart, "noSnapshot">]: ListPart[Name] | undefined };

/** The query parameters that the lists of keys and of machine instances share. */
export const pageParameters: { readonly [Name in keyof PageQuery]: Parameter<PageQuery[Name]> } = {
  prefix: stringParameter("List only names with this prefix."),
  after: stringParameter("The `next` of the previous page."),
  limit: countParameter(
    "The maximum number of entries in the page, at which the snapshot ends unless `snapshot` is true.",
  ),
  reverse: booleanParameter("List in descending order."),
  snapshot: booleanParameter("True: one snapshot covers all pages, whatever the `limit`. False: take no snapshot."),
  mark: stringParameter("The `mark` of the previous page, if it had one."),
  release: booleanParameter("Free the snapshot that `after` continues, and return no entries."),
};

/** The response fields for pagination. */
export const pageFields: { next: typeof next; compared: v.OptionalSchema<v.GenericSchema<number>, undefined> } = {
  next,
  compared: v.optional(integer("In the empty pages before the snapshot is taken: the number of keys compared.")),
};

export function pageQueryOf(query: PageQuery): ListPart {
  const { prefix = "", after = "", limit = 0, reverse = false, snapshot = false, mark = "", release } = query;
  return { prefix, after, limit, reverse, snapshot, mark, release, noSnapshot: query.snapshot === false };
}

export function paginationFieldsOf(page: { next: string; compared?: number | undefined }): {
  next: string | null;
  compared: number | undefined;
} {
  return { next: page.next || null, compared: page.compared };
}

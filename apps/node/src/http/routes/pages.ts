import type { ListPart } from "@quorate/protos/contract";
import * as v from "valibot";
import { type Parameter, countParameter, booleanParameter, stringParameter } from "../query.ts";
import { next, string } from "../schemas.ts";

type PageQuery = { readonly [Name in keyof ListPart]: ListPart[Name] | undefined };

/** The query parameters that the lists of keys and of machine instances share. */
export const pageParameters: { readonly [Name in keyof PageQuery]: Parameter<PageQuery[Name]> } = {
  prefix: stringParameter("List only names with this prefix."),
  after: stringParameter("The `next` of the previous page."),
  limit: countParameter("The maximum number of entries in the page."),
  reverse: booleanParameter("List in descending order."),
  snapshot: booleanParameter("Read all pages at one point in time. Pass each page's `mark` to the same node."),
  mark: stringParameter("The `mark` of the previous page of a snapshot."),
};

/** The response fields for pagination. */
export const pageFields: { next: typeof next; mark: v.OptionalSchema<v.GenericSchema<string>, undefined> } = {
  next,
  mark: v.optional(string("Identifies a snapshot that has more pages.")),
};

export function pageQueryOf(query: PageQuery): ListPart {
  const { prefix = "", after = "", limit = 0, reverse = false, snapshot = false, mark = "" } = query;
  return { prefix, after, limit, reverse, snapshot, mark };
}

export function paginationFieldsOf(page: { next: string; mark: string }): {
  next: string | null;
  mark: string | undefined;
} {
  return { next: page.next || null, mark: page.mark || undefined };
}

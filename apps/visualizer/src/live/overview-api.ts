import type { Fields } from "./decode.ts";
import { type EffectLimit, readLimit } from "./machine-api.ts";
import { type ApiResponse, fetchJson, readOptionalText } from "./node-api.ts";

/** The code that the node runs (`/v1/deployment`). */
export interface Deployment {
  readonly machines: readonly { readonly name: string; readonly version: number; readonly fingerprint: string }[];
  /** Undefined if the code comes from the node's own files. */
  readonly hash: string | undefined;
  /** Why the node serves no machines. */
  readonly problem: string | undefined;
  /** The selected deployment is first. */
  readonly deployments: readonly {
    readonly hash: string;
    readonly atMs: number;
    readonly user: string | undefined;
    readonly bytes: number;
  }[];
}

/** A voter's machines, and the effects that wait to start, longest wait first (`/v1/backlog`). */
export interface Backlog {
  readonly machines: Deployment["machines"];
  readonly effects: readonly {
    readonly machine: string;
    readonly type: string;
    readonly instances: number;
    readonly oldestId: string;
    readonly waitMs: number;
    readonly isLimited: boolean;
    readonly limit: EffectLimit | undefined;
  }[];
}

function decodeVersion(fields: Fields): Deployment["machines"][number] {
  return { name: fields.text("name"), version: fields.number("version"), fingerprint: fields.text("fingerprint") };
}

export function fetchDeployment(base: string, signal: AbortSignal): Promise<ApiResponse<Deployment>> {
  return fetchJson(`${base}v1/deployment`, signal, (fields) => ({
    machines: fields.list("machines").map(decodeVersion),
    hash: readOptionalText(fields, "hash"),
    problem: readOptionalText(fields, "problem"),
    deployments: (fields.has("deployments") ? fields.list("deployments") : []).map((each) => ({
      hash: each.text("hash"),
      atMs: Date.parse(each.text("deployedAt")),
      user: readOptionalText(each, "user"),
      bytes: each.number("bytes"),
    })),
  }));
}

export function fetchBacklog(base: string, signal: AbortSignal): Promise<ApiResponse<Backlog>> {
  return fetchJson(`${base}v1/backlog`, signal, (fields) => ({
    machines: fields.list("machines").map(decodeVersion),
    effects: fields.list("effects").map((each) => ({
      machine: each.text("machine"),
      type: each.text("type"),
      instances: each.number("instances"),
      oldestId: each.text("oldestId"),
      waitMs: each.number("waitMs"),
      isLimited: each.text("waitsFor") === "limit",
      limit: readLimit(each),
    })),
  }));
}

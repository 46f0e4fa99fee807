import type { Fields } from "./decode.ts";
import { readLimit } from "./machine-api.ts";
import { type ApiResponse, fetchJson } from "./node-api.ts";

/** The code that the node runs (`/v1/deployment`). */
export type Deployment = Readonly<ReturnType<typeof decodeDeployment>>;

/** A voter's machines, and the effects that wait to start, longest wait first (`/v1/backlog`). */
export type Backlog = Readonly<ReturnType<typeof decodeBacklog>>;

function decodeVersion(fields: Fields) {
  return { name: fields.text("name"), version: fields.number("version"), fingerprint: fields.text("fingerprint") };
}

export function fetchDeployment(base: string, signal: AbortSignal): Promise<ApiResponse<Deployment>> {
  return fetchJson(`${base}v1/deployment`, signal, decodeDeployment);
}

export function fetchBacklog(base: string, signal: AbortSignal): Promise<ApiResponse<Backlog>> {
  return fetchJson(`${base}v1/backlog`, signal, decodeBacklog);
}

function decodeDeployment(fields: Fields) {
  return {
    machines: fields.list("machines").map(decodeVersion),
    /** Undefined if the code comes from the node's own files. */
    hash: fields.optionalText("hash"),
    /** Why the node serves no machines. */
    problem: fields.optionalText("problem"),
    /** The selected deployment is first. */
    deployments: (fields.has("deployments") ? fields.list("deployments") : []).map((each) => ({
      hash: each.text("hash"),
      atMs: Date.parse(each.text("deployedAt")),
      user: each.optionalText("user"),
      bytes: each.number("bytes"),
    })),
  };
}

function decodeBacklog(fields: Fields) {
  return {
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
  };
}

import type { Configuration, ConfigurationEntry } from "@quorate/membership";
import type { ResponseBody, ControlBody, FencedBody } from "@quorate/replica/internal";
import type { Ballot, Register } from "@quorate/synod";
import { describeConfiguration, ballotLabel, keyOfBytes } from "./text.ts";

/** The one data key of a model. */
export const dataKey = "k";

export type ModelRequestBody = FencedBody | ControlBody;

/** A model store's response. A page includes its records, for catch-up by copying. */
export type ModelResponse =
  | Exclude<ResponseBody, { readonly kind: "page" }>
  | (Extract<ResponseBody, { readonly kind: "page" }> & { readonly record: Register | undefined });

/** Metadata about the round behind an accept on the data register, kept only to check invariants. */
export interface Round {
  /** The ballot of the value that the round builds on, or zero if it found none. */
  readonly ground: Ballot;
  /** Whether its operations began after a higher ballot was already chosen. */
  readonly stale: boolean;
  /** The operations that it applies and that the previous value did not include. */
  readonly applied: readonly string[];
  readonly deletes: boolean;
}

/** A sent request. It stays in the network forever, so each recipient may receive it late, repeatedly or never. */
export interface ModelRequest {
  /** Identifies the sender and attempt, so that responses to different ones never mix. */
  readonly attempt: string;
  /** The sender's active configuration. */
  readonly configuration: Configuration;
  /** The indexes of the stores that it was sent to. */
  readonly places: readonly number[];
  readonly body: ModelRequestBody;
  /** Set only for an accept on the data register. */
  readonly round: Round | undefined;
}

/** Returns a key that identifies a request. */
export function keyOfRequest({ attempt, configuration, places, body, round }: ModelRequest): string {
  const facts = round && `${ballotLabel(round.ground)} ${round.stale} ${round.applied.join("+")} ${round.deletes}`;
  return `${attempt}/${configuration.id}/${places.join("")}/${describeBody(body, keyOfBytes)}/${facts}`;
}

/** Describes a request for a counterexample trace. */
export function describeRequest(request: ModelRequest): string {
  const { round } = request;
  const applied = round === undefined || round.applied.length === 0 ? "" : ` with ${round.applied.join(", ")}`;
  return `${describeBody(request.body, () => "")}${applied}`;
}

function describeBody(body: ModelRequestBody, value: (bytes: Uint8Array) => string): string {
  const key = "key" in body && body.key !== dataKey ? " configuration" : "";
  switch (body.kind) {
    case "prepare":
      return `prepare${key} ${ballotLabel(body.ballot)}`;
    case "accept": {
      const next = body.next === undefined ? "" : `, next ${ballotLabel(body.next)}`;
      return `accept${key} ${ballotLabel(body.ballot)}${value(body.value)}${next}`;
    }
    case "confirm":
    case "collect":
      return `${body.kind} ${ballotLabel(body.ballot)}`;
    case "fill": {
      const { ballots, values } = body.copies;
      return `copy ${ballots.map(ballotLabel).join(" ")}${values.map(value).join("")}`;
    }
    case "adopt":
      return `adopt ${body.links.map(describeEntry).join(" ")}`;
    case "install":
      return `install ${describeEntry(body.link)}`;
    // The only other requests that a model sends are read and list, which have no distinguishing fields.
    default:
      return body.kind;
  }
}

function describeEntry({ configuration, ballot }: ConfigurationEntry): string {
  return `${describeConfiguration(configuration)} ${configuration.id} of ${ballotLabel(ballot)}`;
}

import type { Wire } from "./wire.ts";

/** What happens to the bytes of one direction of a connection. */
export type Impairment =
  | { readonly kind: "none" }
  /** Bytes are delayed but stay in order. A delay without jitter is accurate to 0.1 ms. */
  | {
      readonly kind: "delay";
      readonly delayMs: number;
      readonly jitterMs?: number;
      /** Selects the chunks to delay. Default: all. */
      readonly appliesTo?: (bytes: Buffer) => boolean;
    }
  | { readonly kind: "throttle"; readonly bytesPerSecond: number }
  /** Unlike a throttle, a wire is shared with other connections. */
  | { readonly kind: "wire"; readonly wire: Wire }
  /** Bytes are held until the fault ends, as in an outage shorter than the TCP timeout. */
  | { readonly kind: "hold" }
  /** Bytes are silently dropped. Connections that lost bytes are reset when the fault ends. */
  | { readonly kind: "drop" };

/** A fault on a link, which comprises all connections from one source (a node or the clients) to one node. */
export type Fault =
  /** `there` applies to the bytes that the connecting side sends. */
  | { readonly kind: "impair"; readonly there: Impairment; readonly back: Impairment }
  /** New connections are accepted but carry no data. Existing ones go silent in both directions. */
  | { readonly kind: "half-open" }
  /** Existing and new connections are reset after the connecting side has sent `afterBytes` more bytes. */
  | { readonly kind: "reset"; readonly afterBytes: number }
  /** Existing and new connections are reset immediately. */
  | { readonly kind: "refuse" };

/** No impairment. */
export const noImpairment: Impairment = { kind: "none" };

/** The fault that impairs both directions alike. */
export function bothWays(impairment: Impairment): Fault {
  return { kind: "impair", there: impairment, back: impairment };
}

/** Describes a fault for a log. */
export function formatFault(fault: Fault): string {
  switch (fault.kind) {
    case "impair":
      return [formatImpairment(fault.there, "there"), formatImpairment(fault.back, "back")]
        .filter((words) => words !== "")
        .join(", ");
    case "half-open":
      return "half-open";
    case "reset":
      return `reset after ${fault.afterBytes} bytes`;
    case "refuse":
      return "refused";
  }
}

function formatImpairment(impairment: Impairment, direction: string): string {
  switch (impairment.kind) {
    case "none":
      return "";
    case "delay":
      return `${Math.round(impairment.delayMs)}+${Math.round(impairment.jitterMs ?? 0)} ms late ${direction}`;
    case "throttle":
      return `${Math.round(impairment.bytesPerSecond / 1_000)} kB/s ${direction}`;
    case "wire":
      return `${Math.round(impairment.wire.bandwidth.bytesPerSecond / 1_000)} kB/s shared ${direction}`;
    case "hold":
      return `held ${direction}`;
    case "drop":
      return `dropped ${direction}`;
  }
}

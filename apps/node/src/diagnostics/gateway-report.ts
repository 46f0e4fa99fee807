import { tryOrUndefined } from "../base/try.ts";

/** A problem that an etcd gateway has found in itself. */
export interface GatewayProblem {
  readonly urgency: "must" | "note";
  readonly found: string;
  readonly todo: string;
}

/** What an etcd gateway stores for `quorate doctor`, which cannot reach it directly. */
export interface GatewayReport {
  readonly name: string;
  readonly wallMs: number;
  readonly problems: readonly GatewayProblem[];
}

/** The protobuf tag of field 15, length-delimited. */
const tag = 0x7a;
const headerBytes = 4;

/**
 * Encodes a report as a protobuf field that holds JSON. It precedes the gateway's registration, whose other readers skip
 * it as unknown. The length is a varint that is padded to three bytes.
 */
export function encodeGatewayReport(report: GatewayReport): Uint8Array {
  const json = Buffer.from(JSON.stringify(report));
  return Buffer.concat([Uint8Array.of(tag, json.length | 0x80, (json.length >> 7) | 0x80, json.length >> 14), json]);
}

/** Returns undefined for any other value, such as a registration without a report. */
export function decodeGatewayReport(registration: Uint8Array): GatewayReport | undefined {
  const [first, low = 0, middle = 0, high = 0] = registration;
  if (first !== tag) return undefined;
  const json = registration.subarray(headerBytes, headerBytes + ((low & 0x7f) | ((middle & 0x7f) << 7) | (high << 14)));
  return tryOrUndefined(() => {
    const report = JSON.parse(Buffer.from(json).toString()) as GatewayReport;
    const texts = [report.name, ...report.problems.flatMap(({ found, todo }) => [found, todo])];
    return Number.isFinite(report.wallMs) && texts.every((text) => typeof text === "string") ? report : undefined;
  });
}

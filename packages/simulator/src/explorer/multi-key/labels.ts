import { unreachable } from "@quorate/synod";
import { idsOf, logOf } from "./history.ts";
import { type Request, withoutConditions } from "./store.ts";

/** Describes a request in a counterexample. A value is shown as the operations that wrote it. */
export function describeRequest(request: Request): string {
  if (request.conditional !== undefined) return `${describeRequest(withoutConditions(request))} conditionally`;
  switch (request.kind) {
    case "prepare":
      return `prepare ${request.key}`;
    case "prepareAll": {
      const purpose = request.transaction === undefined ? "" : ` to recover ${request.transaction}`;
      return `prepare ${request.keys.join("")}${request.localTo === undefined ? purpose : " locally"}`;
    }
    case "accept":
      return `accept ${describeValue(request.key, request.value)}`;
    case "acceptAll": {
      const values = request.keys.map((key, at) => describeValue(key, request.values[at]));
      return `accept ${values.join(" ")} as ${request.id}${request.previous === undefined ? " (committed)" : ""}`;
    }
    case "commit":
      return `commit ${request.id}`;
    case "forget":
      return `forget ${request.ids.join(", ")}`;
    default:
      return unreachable(request);
  }
}

function describeValue(key: string, value: Uint8Array | undefined): string {
  return `${key}=[${idsOf(logOf(value)).join()}]`;
}

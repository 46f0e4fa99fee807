import type { Header } from "@quorate/replica/internal";
import type { Services } from "../../assembly/services.ts";
import { ServiceError } from "../../store/base/error.ts";
import { headerOf } from "../../cluster/header.ts";

/** The response header, or undefined while the node is starting and sends only errors. */
export function headerIfReady(services: Services): Header | undefined {
  try {
    return headerOf(services);
  } catch (error) {
    if (error instanceof ServiceError) return undefined;
    throw error;
  }
}

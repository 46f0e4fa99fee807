import { type ListOptions, type ListedEntry, QuorateError } from "@quorate/client";
import { toError } from "@quorate/primitives";
import type { GatewayOptions, Membership } from "../gateway/api.ts";
import { EtcdError } from "../wire/errors.ts";
import type { NodeLog } from "./open-node.ts";
import { StartRefusal } from "./settings.ts";

/** What the gateway's thread can call in the node's thread. */
export interface NodeCalls extends Omit<GatewayOptions["client"], "list" | "listKeys">, Membership {
  restrictPeerPort(isRestricted: boolean): Promise<void>;
  list(options: ListOptions): Promise<readonly ListedEntry[]>;
  listKeys(options: ListOptions): Promise<readonly string[]>;
  metrics(): Promise<string>;
}

export type ToNode =
  | { readonly kind: "call"; readonly id: number; readonly method: keyof NodeCalls; readonly args: readonly unknown[] }
  | { readonly kind: "stop" };

export type FromNode =
  | { readonly kind: "result"; readonly id: number; readonly value?: unknown; readonly error?: ClonedError }
  | { readonly kind: "log"; readonly entry: Parameters<NodeLog>[0] }
  | { readonly kind: "ready"; readonly memberId: bigint }
  | { readonly kind: "removed" }
  | { readonly kind: "ended"; readonly error?: ClonedError };

/** Structured cloning would drop the class and the fields of an error. */
type ClonedError = { readonly message: string } & (
  | ({ readonly type: "quorate" } & ConstructorParameters<typeof QuorateError>[1])
  | { readonly type: "etcd"; readonly code: number }
  | { readonly type: "refusal" | "other" }
);

export function cloneError(error: unknown): ClonedError {
  const { message } = toError(error);
  if (error instanceof EtcdError) return { type: "etcd", message, code: error.code };
  if (!(error instanceof QuorateError)) return { type: error instanceof StartRefusal ? "refusal" : "other", message };
  const { reason, outcome, retryable, code, metadata } = error;
  return { type: "quorate", message, reason, outcome, retryable, code, metadata };
}

export function restoreError(error: ClonedError): Error {
  if (error.type === "quorate") return new QuorateError(error.message, error);
  if (error.type === "etcd") return new EtcdError(error.code, error.message);
  return error.type === "refusal" ? new StartRefusal(error.message) : new Error(error.message);
}

import type { Calls, Gateway as FullGateway, GatewayMetrics, StreamingCalls } from "./api.ts";

type Requiring<Type, Name extends keyof Type> = Pick<Type, Name> & Partial<Type>;
type FirstCalls = "range" | "put" | "deleteRange" | "txn" | "compact" | "status" | "memberList" | "alarm";
type FirstLogStatus = "position" | "checkpointPosition" | "writerUrl" | "isWriter" | "contactAt" | "queuedCommands";
type FirstMetrics = "revision" | "compactRevision" | "sizeBytes" | "quotaBytes" | "leases" | "watchers";

/**
 * etcd's services on decoded messages. Members that release 0.4.0 lacked are optional, so that implementations written
 * for it still compile. The result of `openGateway` has them all.
 */
export interface Gateway extends Omit<FullGateway, "calls" | "streamingCalls" | "metrics"> {
  readonly calls: Requiring<Calls, FirstCalls | (keyof Calls & `lease${string}`)>;
  readonly streamingCalls?: StreamingCalls;
  readonly metrics: Requiring<GatewayMetrics, FirstLogStatus | FirstMetrics>;
}

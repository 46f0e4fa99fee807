// What quorate-etcd shares with the `quorate` command. A gateway loads this, so it must not import the node.

export { createLogger, flushLog } from "./base/log.ts";
export { resolveToken } from "./cli/token.ts";
export { type GatewayProblem, encodeGatewayReport } from "./diagnostics/gateway-report.ts";
export { MetricRegistry } from "./telemetry/registry.ts";

// What quorate-etcd shares with the `quorate` command. A gateway loads this, so it must not import the node.

export { expandHome } from "./base/home.ts";
export { createLogger, flushLog } from "./base/log.ts";
export { findMeantVariable, findMisspelledVariable } from "./cli/misspelled-variables.ts";
export { resolveToken } from "./cli/token.ts";
export { type GatewayProblem, encodeGatewayReport } from "./diagnostics/gateway-report.ts";
export { fromSnapshot } from "./embedded/from-snapshot.ts";
export { onceResponseClosed } from "./net/response-close.ts";
export { limitStreamsPerTurn, streamLimits } from "./net/stream-limits.ts";
export { withTrustedIssuers } from "./net/tls/chain.ts";
export { type RevocationList, nextUpdateOf, parseRevocationList, revocationIdOf } from "./net/tls/revocation-list.ts";
export { presentedChainOf, recordChains } from "./net/tls/verify-caller.ts";
export { MetricRegistry } from "./telemetry/registry.ts";

// Names the work that keeps the cluster alive: lease renewals, workers' heartbeats and health checks. It passes no
// bulk window, and may use a bounded reserve beyond the limits that other work can exhaust.

const priorityCalls: ReadonlySet<string | undefined> = new Set([
  "/quorate.v1.Lease/KeepAlive",
  "/quorate.v1.Effect/Poll",
  "/quorate.v1.Standby/Heartbeat",
  "/grpc.health.v1.Health/Check",
  "GET /readyz",
  "GET /healthz",
  "POST /v1/leases/:name/keep-alive",
  "POST /v1/effects/:machine/poll",
  "pollEffects",
]);

/** Whether the RPC, REST route or session operation with this name has priority. */
export function isPriorityCall(name: string | undefined): boolean {
  return priorityCalls.has(name);
}

/**
 * Whether operations on a register have priority: the leases of clients and workers, but not those that implement the
 * TTL of one key, and the users, which readiness checks and authorization read.
 */
export function isPriorityRegister(register: string): boolean {
  return /^(time\/lease\/([^~]|~worker\.)|access\/users$)/.test(register);
}

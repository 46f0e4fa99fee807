import type { ReplicaStatus } from "@quorate/replica";
import { type Health, type Services, membershipOf, problemKinds } from "@quorate/services/internal";
import type { MetricRegistry, Sample } from "./registry.ts";

/** The sources of the metrics about roles, besides the services. */
export interface RoleSources {
  /** Returns the replica's status; undefined until the store is open. */
  readonly status: () => ReplicaStatus | undefined;
  readonly failovers: () => number;
  /** Returns undefined until the store is open. */
  readonly currentHealth: () => Health | undefined;
}

/** Adds the metrics about roles, fault tolerance and autopilot. */
export function addRoleMetrics(registry: MetricRegistry, node: Services, sources: RoleSources): void {
  const { role, health, directory, relay, autopilot } = node;
  const memberCountOf = (wanted: "suspended" | undefined) => () => countMembers(sources.status(), role, wanted);
  registry.addGauge(
    "quorate_node_info",
    "Always 1; the labels give this node's zone and its role: voter, suspended, witness, standby or none",
    () => [[{ role: role.current ?? "none", zone: role.zone ?? "" }, 1]],
    ["role", "zone"],
  );
  registry.addGauge(
    "quorate_node_ready",
    "1 if this node can serve requests, itself or through a voter, otherwise 0",
    () => Number(health.isServing),
  );
  registry.addGauge(
    "quorate_cluster_voters",
    "Members that store current data and vote on it",
    memberCountOf(undefined),
  );
  registry.addGauge(
    "quorate_cluster_suspended_voters",
    "1 from a failover until the suspended voter has returned or is removed, otherwise 0",
    memberCountOf("suspended"),
  );
  registry.addGauge("quorate_cluster_standbys", "Registered standbys, as last known to this node", () =>
    sources.status() === undefined ? [] : directory.standbys().length,
  );
  addHealthMetrics(registry, sources.currentHealth);
  registry.addScrapedCounter(
    "quorate_cluster_failovers_total",
    "Failovers to a single voter that this member has adopted",
    sources.failovers,
  );
  registry.addScrapedCounter(
    "quorate_relay_requests_total",
    "Client calls that this node relayed to a voter",
    () => relay.calls,
  );
  registry.addGauge(
    "quorate_autopilot_state",
    "1 on each voter while autopilot is on; the labels give its state and reason",
    () => (autopilot.latest ? [[{ state: autopilot.latest.state, reason: autopilot.latest.reason }, 1]] : []),
    ["state", "reason"],
  );
  registry.addScrapedCounter(
    "quorate_autopilot_changes_total",
    "Membership changes that autopilot coordinated on this node; the cause of a replacement after a failure is dead",
    () => changeSamples(autopilot),
    ["cause", "outcome"],
  );
}

function addHealthMetrics(registry: MetricRegistry, currentHealth: RoleSources["currentHealth"]): void {
  registry.addGauge(
    "quorate_cluster_failures_tolerated",
    "How many more members can fail before the cluster stops serving; a member counts while it is reachable and can write",
    () => currentHealth()?.failuresTolerated ?? [],
  );
  registry.addGauge(
    "quorate_health_problems",
    `Problems that this node sees in itself and in the members, by kind: ${problemKinds.join(", ")}`,
    () => {
      const problems = currentHealth()?.problems;
      if (problems === undefined) return [];
      return problemKinds.map((kind): Sample => [{ kind }, problems.filter((each) => each.kind === kind).length]);
    },
    ["kind"],
  );
}

function countMembers(status: ReplicaStatus | undefined, { view }: Services["role"], wanted?: "suspended"): number {
  // A standby has no configuration of its own.
  const configuration = status?.configuration;
  const members = configuration === undefined ? (view?.members ?? []) : membershipOf(configuration).members;
  return members.filter(({ role }) => role === wanted).length;
}

/** While autopilot is on, every series starts at zero: `increase()` would otherwise miss the first change. */
function changeSamples({ latest, changes }: Services["autopilot"]): readonly Sample[] {
  if (latest === undefined && changes.size === 0) return [];
  return (["dead", "leaving", "grow", "shrink", "spread"] as const).flatMap((cause) =>
    (["done", "failed"] as const).map(
      (outcome): Sample => [{ cause, outcome }, changes.get(`${cause} ${outcome}`) ?? 0],
    ),
  );
}

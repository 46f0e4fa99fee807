import type { NodeMachines, NodeStatus } from "@quorate/client";
import type { Finding } from "./finding.ts";

/** Other checks report these problems, with advice that depends on the whole cluster. */
const reportedElsewhere: ReadonlySet<string> = new Set(["disk-full", "suspended", "catching-up", "unreachable"]);

const checkNames: Readonly<Record<string, string>> = {
  "disk-stalled": "disk",
  "disk-slow": "disk",
  "memory-low": "memory",
  "sandbox-failed": "sandbox",
  partitioned: "peers",
  "code-differs": "machines",
  "code-not-loaded": "machines",
};

/** Reports the problems that the nodes' health checks found. Several nodes report the same one; it is listed once. */
export function diagnoseHealth(statuses: readonly NodeStatus[]): readonly Finding[] {
  const findings = new Map<string, Finding>();
  for (const { kind, member, message, advice } of statuses.flatMap(({ health }) => health?.problems ?? [])) {
    if (reportedElsewhere.has(kind)) continue;
    const [about, check] = [member || "cluster", checkNames[kind] ?? kind];
    const urgency = kind === "memory-low" ? "note" : "must";
    findings.set(`${check} ${member || message}`, { urgency, about, check, found: message, todo: advice });
  }
  return [...findings.values()];
}

/** A standby's code is not part of the members' health, because it runs only after a promotion (G2). */
export function diagnoseStandbyCode(nodes: readonly NodeMachines[]): readonly Finding[] {
  const active = nodes.flatMap(({ role, machines }) => (role === "voter" ? machines : []));
  return nodes.flatMap(({ node, role, machines }) =>
    machines.flatMap(({ name, fingerprint }): Finding[] => {
      const others = active.filter((each) => each.name === name);
      if (role !== "standby" || others.length === 0 || others.some((each) => each.fingerprint === fingerprint))
        return [];
      const found = `the code of state machine ${name} differs from that of the voters, and would run after a promotion`;
      const todo = nodes.some(({ hash }) => hash !== undefined)
        ? "start the standby with --allow-deploy"
        : "give every node the same --machines files and packages, and run `quorate machines reload`";
      return [{ urgency: "note", about: node, check: "machines", found, todo }];
    }),
  );
}

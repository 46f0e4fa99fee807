import type { Command } from "commander";
import type { Shell } from "./shell.ts";

type CommandFactory = (shell: Shell, program: Command) => Command;

/** The commands other than `start` by name, in the order of the help. Each is loaded on demand, because modules dominate startup time. */
const loaders: Readonly<Record<string, () => Promise<CommandFactory>>> = {
  dev: async () => (await import("./commands/dev.ts")).devCommand,
  member: async () => (await import("./commands/member.ts")).memberCommand,
  reconfig: async () => (await import("./commands/reconfig.ts")).reconfigCommand,
  autopilot: async () => (await import("./commands/autopilot.ts")).autopilotCommand,
  upgrade: async () => (await import("./commands/upgrade.ts")).upgradeCommand,
  get: async () => (await import("./commands/keys.ts")).getCommand,
  put: async () => (await import("./commands/keys.ts")).putCommand,
  del: async () => (await import("./commands/keys.ts")).delCommand,
  cas: async () => (await import("./commands/keys.ts")).casCommand,
  watch: async () => (await import("./commands/watch.ts")).watchCommand,
  txn: async () => (await import("./commands/txn.ts")).txnCommand,
  lock: async () => (await import("./commands/lock.ts")).lockCommand,
  elect: async () => (await import("./commands/lock.ts")).electCommand,
  lease: async () => (await import("./commands/lease.ts")).leaseCommand,
  execute: async () => (await import("./commands/execute.ts")).executeCommand,
  state: async () => (await import("./commands/state.ts")).stateCommand,
  history: async () => (await import("./commands/history.ts")).historyCommand,
  instances: async () => (await import("./commands/instances.ts")).instancesCommand,
  machines: async () => (await import("./commands/machines.ts")).machinesCommand,
  wait: async () => (await import("./commands/wait.ts")).waitCommand,
  failures: async () => (await import("./commands/failures.ts")).failuresCommand,
  endpoint: async () => (await import("./commands/endpoint.ts")).endpointCommand,
  explain: async () => (await import("./commands/explain.ts")).explainCommand,
  export: async () => (await import("./commands/transfer/export.ts")).exportCommand,
  import: async () => (await import("./commands/transfer/import.ts")).importCommand,
  backup: async () => (await import("./commands/backup/backup.ts")).backupCommand,
  rescue: async () => (await import("./commands/backup/rescue.ts")).rescueCommand,
  doctor: async () => (await import("./commands/doctor.ts")).doctorCommand,
  cert: async () => (await import("./commands/cert.ts")).certCommand,
  completion: async () => (await import("./commands/completion.ts")).completionCommand,
  auth: async () => (await import("./commands/auth/auth.ts")).authCommand,
  user: async () => (await import("./commands/auth/user.ts")).userCommand,
  role: async () => (await import("./commands/auth/role.ts")).roleCommand,
  token: async () => (await import("./commands/auth/token.ts")).tokenCommand,
  whoami: async () => (await import("./commands/auth/auth.ts")).whoAmICommand,
  version: async () => (await import("./commands/version.ts")).versionCommand,
};

/** Loads the command that the arguments start with. Help, completion and leading flags need all commands. */
export function loadCommands([name = ""]: readonly string[]): Promise<readonly CommandFactory[]> {
  const named = Object.entries(loaders).filter(([each]) => each === name);
  const needsOnlyNamed = name === "start" || (named.length > 0 && name !== "completion");
  return Promise.all((needsOnlyNamed ? named : Object.entries(loaders)).map(([, load]) => load()));
}

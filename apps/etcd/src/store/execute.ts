import { EtcdError, etcdError } from "../wire/errors.ts";
import type { Response } from "../wire/messages.ts";
import { changeAlarm, checkAlarms } from "./alarms.ts";
import { changeAuth } from "./auth-changes.ts";
import { Permissions } from "./permissions.ts";
import type { Command } from "./commands.ts";
import { grantLease, renewLease, revokeLease } from "./leases.ts";
import { beginMigration, checkNotMigrating, finishMigration, loadAccounts, loadMigration } from "./migration.ts";
import type { Context } from "./state.ts";
import { Transaction } from "./transaction.ts";

/** Runs a command. Returns nothing if its response is only a header, and throws an `EtcdError` if it is rejected. */
export function execute(context: Context, command: Command): Response | void {
  if (command.adopt) return adopt(context, command.adopt.clusterId, command.adopt.revision);
  if (command.migrationBegin) return beginMigration(context, command.migrationBegin);
  if (command.migrationLoad) return loadMigration(context, command.migrationLoad);
  if (command.migrationFinish) return finishMigration(context, command.migrationFinish);
  if (command.migrationAccounts) return loadAccounts(context, command.migrationAccounts);
  const { state } = context;
  checkNotMigrating(state);
  if (state.alarms.active.length > 0) checkAlarms(state, command);
  if (state.auth.isEnabled) new Permissions(state, command.caller).requireCommand(command);
  return executeAllowed(context, command);
}

function executeAllowed(context: Context, command: Command): Response | void {
  if (command.put) return new Transaction(context).put(command.put);
  if (command.deleteRange) return new Transaction(context).deleteRange(command.deleteRange);
  if (command.txn) return new Transaction(context).txn(command.txn);
  if (command.compact) return compact(context, command.compact.revision);
  if (command.leaseGrant) return grantLease(context, command.leaseGrant);
  if (command.leaseRenew) return renewLease(context, command.leaseRenew.id);
  if (command.leaseRevoke) return revokeLease(context, command.leaseRevoke.id);
  if (command.auth) return changeAuth(context, command.auth);
  if (command.alarm) return changeAlarm(context, command.alarm);
  if (command.leaseExpire === undefined) throw new EtcdError(12, "unknown command");
  const { id, renewedAt } = command.leaseExpire;
  if (context.state.leases.get(id)?.renewedAt === renewedAt) revokeLease(context, id);
}

function compact({ state, write }: Context, compactRevision: number): void {
  if (compactRevision <= state.compactRevision) throw etcdError("compacted");
  if (compactRevision > state.revision) throw etcdError("futureRevision");
  write({ metadata: { ...state.metadata, compactRevision } });
}

function adopt({ state, write }: Context, clusterId: string, proposedRevision: number): void {
  if (clusterId === state.clusterId) return;
  // An unfinished migration must keep the revisions of its source.
  if (state.clusterId === "" || state.migration !== "") return write({ metadata: { ...state.metadata, clusterId } });
  const revision = Math.max(proposedRevision, state.revision + 1);
  write({ metadata: { revision, compactRevision: revision, clusterId, migration: "" } });
}

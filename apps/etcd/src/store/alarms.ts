import { EtcdError, etcdError } from "../wire/errors.ts";
import { AlarmAction, type AlarmRequest, type AlarmResponse, AlarmType, type TxnRequest } from "../wire/messages.ts";
import type { Command } from "./commands.ts";
import type { Context, State } from "./state.ts";

const alarmsMax = 256;

export function hasAlarm({ alarms }: State, type: number): boolean {
  return alarms.active.some(({ alarm }) => alarm === type);
}

/** Rejects the commands that an activated alarm blocks. */
export function checkAlarms(state: State, command: Command): void {
  const { put, txn, leaseGrant, deleteRange, compact, leaseRevoke, leaseExpire } = command;
  const changesData = put ?? txn ?? leaseGrant ?? deleteRange ?? compact ?? leaseRevoke ?? leaseExpire;
  if (changesData && hasAlarm(state, AlarmType.corrupt)) throw etcdError("corrupt");
  if ((put ?? leaseGrant ?? hasPut(txn)) && hasAlarm(state, AlarmType.nospace)) throw etcdError("noSpace");
}

/** Responds with the alarm that is now active, or that was cleared. */
export function changeAlarm({ state, write }: Context, { action, memberId, alarm }: AlarmRequest): AlarmResponse {
  const { version, active } = state.alarms;
  const others = active.filter((each) => each.memberId !== memberId || each.alarm !== alarm);
  const raises = action === AlarmAction.activate && (alarm === AlarmType.nospace || alarm === AlarmType.corrupt);
  const clears = action === AlarmAction.deactivate && others.length < active.length;
  if (raises && others.length >= alarmsMax) throw new EtcdError(8, `at most ${alarmsMax} alarms can be active`);
  const alarms = raises || clears ? [{ memberId, alarm }] : [];
  // Every gateway must derive the same records from a command, also from one that changes no alarm.
  write({ alarms: { version: version + 1, active: raises ? [...others, ...alarms] : clears ? others : active } });
  return { header: { revision: state.revision }, alarms };
}

function hasPut(txn: TxnRequest | undefined): boolean {
  return txn !== undefined && [...txn.success, ...txn.failure].some((op) => op.requestPut ?? hasPut(op.requestTxn));
}

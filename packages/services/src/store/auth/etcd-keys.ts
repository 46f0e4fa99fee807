import { etcdKeysKey } from "@quorate/protos/codecs";
import { ServiceError, invalidArgument } from "../base/error.ts";
import { etcdPrefix, findEtcdKeyProblem } from "../base/etcd-prefix.ts";
import type { Access } from "./access.ts";
import { type Caller, system } from "./caller.ts";
import { type Seal, isClosed } from "./content.ts";
import type { RequiredPermission } from "./rights.ts";
import { etcdRegisters, registersOfNamespace } from "./seals.ts";

// Decides who reaches the keys of quorate-etcd (R78, R79). It applies in addition to the caller's permissions.

interface Principal {
  readonly access: Access;
  readonly caller: Caller;
}

const advice =
  "use etcdctl for etcd's keys; if you mean this one, pass --allow-etcd-keys, allowEtcdKeys to connect(), " +
  `or the header "${etcdKeysKey}: true"`;

/**
 * The prefixes of the registers of quorate-etcd that are closed to a request for `target`, a register or a prefix.
 * A list, watch or deletion of a shorter prefix omits them.
 */
export function closedEtcdPrefixes(node: Principal, target: string): readonly string[] {
  if (!target.startsWith(etcdRegisters) && !etcdRegisters.startsWith(target)) return [];
  if (!hasAsked(node, target.startsWith(etcdRegisters))) return [etcdRegisters];
  return closedSeals(node).map(({ namespace }) => registersOfNamespace(namespace));
}

/** Whether a request for `target` must omit a register. */
export function isClosedEtcdKey(node: Principal, target: string, register: string): boolean {
  return (
    register.startsWith(etcdRegisters) && closedEtcdPrefixes(node, target).some((each) => register.startsWith(each))
  );
}

/** Throws if a request names keys of quorate-etcd that are closed to its caller. */
export function checkEtcdKeys(node: Principal, required: RequiredPermission): void {
  if (required.kind === "some") checkTarget(node, required.within, true);
  if (required.kind !== "each") return;
  for (const { right, on, isWhole } of required.wanted)
    if (right === "read" || right === "write") checkTarget(node, on, isWhole !== true);
  checkEtcdBackup(node, required);
}

/** A backup needs no request for these keys, and never omits them, because nobody would notice before the restore. */
export function checkEtcdBackup(node: Principal, required: RequiredPermission): void {
  if (required.kind !== "each" || required.wanted[0]?.right !== "backup") return;
  const [seal] = closedSeals(node);
  if (seal !== undefined) throw sealedError(seal, "a backup");
}

function checkTarget(node: Principal, target: string, mayBeGateway: boolean): void {
  if (!target.startsWith(etcdRegisters)) return;
  const key = etcdPrefix + target.slice(etcdRegisters.length);
  if (!hasAsked(node, mayBeGateway)) throw invalidArgument("key", `${findEtcdKeyProblem(key)}; ${advice}`);
  const seal = closedSeals(node).find(({ namespace }) => target.startsWith(registersOfNamespace(namespace)));
  if (seal !== undefined) throw sealedError(seal, "this call");
}

/** A gateway of the previous release cannot ask. It stays within `etcd/`, and deletes no prefix. */
function hasAsked({ access, caller }: Principal, mayBeGateway: boolean): boolean {
  if (caller === system) return access.embedderAllowsEtcdKeys;
  return caller.credentials.allowsEtcdKeys ?? (mayBeGateway && access.mayHaveOlderGateways);
}

/** The seals that keep the caller out. With the cluster's own authentication, its permissions do that instead. */
function closedSeals(node: Principal): readonly Seal[] {
  const { isEnabled, seals = [] } = node.access.userIndex.users;
  if (seals.length === 0 || isEnabled || isTrusted(node)) return [];
  const { token = "" } = node.caller;
  return seals.filter(({ tokens }) => !tokens.includes(token));
}

/** Whether the caller has credentials that an anonymous caller could not have created for itself. */
export function isTrusted({ access, caller }: Principal): boolean {
  if (caller === system) return true;
  if (caller === access.anonymous || !caller.hasTrustedRelay) return false;
  const { known, credentials } = caller;
  if (credentials.uncertified === undefined || known?.isNode === true) return true;
  return isClosed(access.userIndex.users) && known?.rights.isAdministrator === true;
}

function sealedError({ namespace }: Seal, subject: string): ServiceError {
  return new ServiceError(
    "PERMISSION_DENIED",
    `the etcd namespace ${namespace} has authentication, so ${subject} requires a member's token; ` +
      "pass --token-file DATA_DIR/quorate-pass, or DATA_DIR/node/quorate-pass for a member of quorate-etcd",
  );
}

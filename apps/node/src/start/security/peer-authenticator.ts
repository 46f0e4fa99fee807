import { type Member, membersOf } from "@quorate/membership";
import type { ReplicaStatus, StoreId } from "@quorate/replica";
import type { PeerAuthentication, PeerCaller } from "@quorate/transport-grpc";
import type { PeerVerification } from "../../net/tls/settings.ts";
import {
  type Access,
  type PeerKeys,
  encodePeerKeys,
  decodePeerKeys,
  peerKeysOfCluster,
  presentsKey,
} from "@quorate/services/internal";
import { type PeerKeyFile, peerKeyFileName } from "./peer-key-file.ts";

export interface PeerAuthenticatorOptions {
  readonly access: Access;
  readonly file: Pick<PeerKeyFile, "read" | "save">;
  /** Returns the replica's status; undefined until the store is open. */
  readonly status: () => Pick<ReplicaStatus, "cluster" | "stage" | "configuration" | "role"> | undefined;
  /** Whether the node is a standby, whose blank store belongs to no cluster. */
  readonly isStandby?: () => boolean;
  readonly verified: PeerVerification;
  /** The common names of this node's own peer certificate. */
  readonly ownNames: () => readonly string[];
  /** Called when open streams must be checked again. */
  readonly onChange: (hasNewKeys: boolean) => void;
}

/**
 * Decides who may use the peer service (R27). With a peer CA, it accepts a certificate that is not a restricted user's.
 * Without one, it accepts a caller that presents the current peer key.
 *
 * A member that lacks the current key is rejected by the others, but accepts their streams, because they present the
 * earlier keys too. It reads the users from a quorum over those streams, and so learns the key.
 */
export class PeerAuthenticator implements PeerAuthentication {
  readonly #options: PeerAuthenticatorOptions;
  #keys: PeerKeys | undefined;
  /** The keys that this process has required before the current one, since authentication was last enabled. */
  #replacedKeys: readonly string[] = [];

  constructor(options: PeerAuthenticatorOptions) {
    this.#options = options;
    this.#keys = options.file.read();
    const { access } = options;
    access.onChange(() => {
      // A key that was never chosen would lock this node out permanently: no other member would present it.
      const hasNewKeys = access.isConfirmed && this.#adoptKeys(access.userIndex.users.peerKeys);
      options.onChange(hasNewKeys);
    });
  }

  credential(address?: string): string | undefined {
    const keys = this.#ownKeys;
    const isRemoved = this.#members.some((member) => member.address === address && this.#hasLeft(member));
    return keys === undefined || isRemoved ? undefined : encodePeerKeys(keys);
  }

  refusalOf(caller: PeerCaller): string | undefined {
    const { access, verified } = this.#options;
    if (verified === "name") return undefined;
    const rejection = verified === "ca" ? this.#checkCertificate(caller) : this.#checkPeerKey(caller);
    if (rejection !== undefined) {
      const act = { user: caller.commonNames[0], from: caller.address, call: "/quorate.v1.Peer/Exchange" };
      access.audit.refused(act, "UNAUTHENTICATED");
    }
    return rejection;
  }

  /**
   * A joining node receives the data before it can read the users, so it adopts the keys of the member that admits it.
   * They take effect once its store belongs to that cluster. A witness or suspended voter adopts keys in the same way,
   * because it cannot read the users from a quorum.
   */
  accepted({ credential }: PeerCaller, cluster: string | undefined): void {
    const own = this.#options.status();
    const isVoter = own?.stage.kind === "member" && (own.role ?? "voter") === "voter";
    // The key may change again before such a node has read the users.
    const isSettled = this.#ownKeys?.current !== undefined && this.#options.access.isConfirmed;
    if (own === undefined || isVoter || isSettled) return;
    if (cluster === undefined || (own.cluster !== undefined && own.cluster !== cluster)) return;
    const offered = decodePeerKeys(credential, cluster);
    if (offered !== undefined && this.#adoptKeys(offered)) this.#options.onChange(false);
  }

  /**
   * A member's stream outlasts a rotation, because the member proved its identity with a key that was secret then. That is
   * not so for a stream from before `auth enable`.
   */
  mayRenew({ credential }: PeerCaller, store: StoreId): boolean {
    const current = this.#ownKeys?.current;
    if (current === undefined || presentsKey(credential, current)) return false;
    const isMember = this.#members.some((member) => member.store === store && !this.#hasLeft(member));
    return isMember && this.#replacedKeys.some((key) => presentsKey(credential, key));
  }

  isTrustedAt(address: string, store: StoreId): boolean {
    return this.#members.some(
      (member) => member.store === store && member.address === address && !this.#hasLeft(member),
    );
  }

  /** A node that was cut off can learn a new key before it learns of the removal that caused it. */
  #hasLeft({ store }: Member): boolean {
    const holders = this.#options.access.userIndex.users.peerKeys?.holders;
    const epoch = this.#options.status()?.configuration?.epoch ?? 0;
    return holders !== undefined && holders.epoch > epoch && !holders.stores.includes(store);
  }

  get #members(): readonly Member[] {
    const { configuration } = this.#options.status() ?? {};
    return configuration === undefined ? [] : membersOf(configuration);
  }

  get #ownKeys(): PeerKeys | undefined {
    const status = this.#options.status();
    // The replica opens its first streams before it is attached.
    return status === undefined || this.#options.isStandby?.() === true
      ? this.#keys
      : peerKeysOfCluster(this.#keys, status.cluster);
  }

  #adoptKeys(keys: PeerKeys | undefined): boolean {
    const [given, own] = [keys, this.#keys].map((each) => each && `${each.cluster} ${encodePeerKeys(each)}`);
    if (given === own) return false;
    const required = [this.#keys?.current, ...this.#replacedKeys];
    this.#replacedKeys = keys?.current === undefined ? [] : keys.previous.filter((key) => required.includes(key));
    this.#keys = keys;
    this.#options.file.save(keys);
    return true;
  }

  #checkPeerKey(caller: PeerCaller): string | undefined {
    const required = this.#ownKeys?.current;
    if (required === undefined) return this.#checkGuard(caller);
    if (presentsKey(caller.credential, required)) return undefined;
    return (
      "authentication is enabled, and the stream lacks the current peer key; a member learns it from the others, " +
      `unless it was removed. If this persists on a member, stop it and delete ${peerKeyFileName} from its data directory`
    );
  }

  /**
   * A guarded listener stays closed after `auth disable`: it requires the last key. A node without keys lets only a
   * cluster with authentication add it.
   */
  #checkGuard({ credential }: PeerCaller): string | undefined {
    const { access, status } = this.#options;
    if (access.listeners.grpc === "open") return undefined;
    const [last] = this.#ownKeys?.previous ?? [];
    const isAdmitted =
      last === undefined
        ? status()?.stage.kind !== "member" && decodePeerKeys(credential, "")?.current !== undefined
        : presentsKey(credential, last);
    if (isAdmitted) return undefined;
    return "the node has no peer CA, so it accepts only peers of a cluster with authentication; run `quorate auth enable`, or restart it with --insecure";
  }

  #checkCertificate(caller: PeerCaller): string | undefined {
    const user = this.#options.access.userIndex.restrictedAmong(caller.commonNames);
    if (user === undefined || this.#isMember(caller, user)) return undefined;
    return `the certificate belongs to the user ${JSON.stringify(user)}; if it is a node's, list it in --peer-cert-allowed-cn`;
  }

  /**
   * Whether the caller is a member. Members are exempt, because adding a user with the name of a member's certificate
   * must not break the quorum that could undo it.
   */
  #isMember(caller: PeerCaller, name: string): boolean {
    const key = this.#ownKeys?.current;
    if (key !== undefined) return presentsKey(caller.credential, key);
    return this.#members.some(({ node }) => node === name) || this.#options.ownNames().includes(name);
  }
}

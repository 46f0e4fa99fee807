import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type { ServiceError, Services } from "@quorate/services/internal";
import { BoundedMap } from "@quorate/primitives";
import { ExitCode } from "../../base/exit-code.ts";
import { StartRefusal } from "../../base/start-refusal.ts";
import type { Bootstrap } from "../joining/identity.ts";
import { type StandbyRegistration, standbyFile } from "../metadata-files.ts";
import { saveMemberToken } from "../security/member-token.ts";

/** How often a standby checks its own state. */
const pollMs = 50;
/** If the standby's name remains in use for this long, it belongs to another running standby. */
const takenMsMax = 30_000;

/** The error reasons that a retry cannot fix. */
const permanentReasons: ReadonlySet<string> = new Set([
  "INVALID_ARGUMENT",
  "CLUSTER_ID_MISMATCH",
  "MEMBER_EXISTS",
  "MEMBER_OUTDATED",
  "VALUE_TOO_LARGE",
]);

/** A node that can be a standby. */
export interface StandbyNode extends Bootstrap {
  readonly services: Services;
  /** Explains why a URL is unreachable; resolves with an empty string if the cause is unknown. */
  readonly diagnose: (url: string) => Promise<string>;
}

/** How a standby finds its cluster. `cluster` is undefined until it has registered once. */
export interface Contacts {
  readonly cluster?: string | undefined;
  readonly seeds: readonly string[];
}

/**
 * Registers a node with a blank store and lets it proxy calls (G1, G2). Calls `onReady` when it can first serve, and
 * resolves when a membership change has made it a member. Rejects with a {@link StartRefusal} if its first registration
 * can never succeed, or if its data directory is a copy.
 */
export async function serveAsStandby(node: StandbyNode, contacts: Contacts, onReady: () => void): Promise<void> {
  const { services, replica, options, address, signal, log } = node;
  const { role, relay, access } = services;
  const { dataDirectory: directory, name } = options;
  if (contacts.cluster === undefined && contacts.seeds.every((url) => url === address)) {
    const message = `--join ${address} points to ${name} itself; pass the URL of a running node of the cluster`;
    throw new StartRefusal(ExitCode.usage, "INVALID_ARGUMENT", message);
  }
  await saveMemberToken(directory, access);
  const failures = new RegistrationFailures(node, () => contacts.cluster === undefined && role.view === undefined);
  relay.registration.onError = (error, url) => failures.recordFailure(error, url);
  relay.registration.becomeStandby({ url: address, ...contacts, neverPromote: options.neverPromote });
  let saved: StandbyRegistration | undefined;
  let isReady = false;
  const saveRegistration = async (): Promise<void> => {
    const registration = role.view && { cluster: role.view.cluster, url: address, seeds: relay.registration.seeds };
    if (registration === undefined || isDeepStrictEqual(registration, saved)) return;
    await standbyFile.write(directory, registration);
    saved = registration;
  };
  for (; role.current === "standby"; await sleep(isReady ? 4 * pollMs : pollMs, undefined, { signal })) {
    if (failures.fatalError !== undefined) throw failures.fatalError;
    const { stage } = replica.status();
    if (stage.kind === "retired" && stage.removed) return;
    if (stage.kind === "retired") {
      await replica.reformat();
      log.warn({ storeId: replica.status().store }, `the promotion of ${name} was aborted; it remains a standby`);
    }
    // A full disk must not stop a standby, which stores no data. The next iteration retries the write.
    await saveRegistration().catch((error: unknown) =>
      log.debug({ err: error }, "failed to write quorate-standby.json"),
    );
    if (isReady || !role.isServing) continue;
    isReady = true;
    log.info({ clusterId: role.view?.cluster, storeId: replica.status().store }, "running as a standby of the cluster");
    onReady();
  }
}

/** Logs each distinct failure of a registration once, and decides whether to give up. */
class RegistrationFailures {
  fatalError: StartRefusal | undefined;
  readonly #node: StandbyNode;
  readonly #isFirst: () => boolean;
  /** The last logged reason, by URL. */
  readonly #logged = new BoundedMap<string, string>(256);
  #takenSince: number | undefined;

  constructor(node: StandbyNode, isFirst: () => boolean) {
    this.#node = node;
    this.#isFirst = isFirst;
  }

  recordFailure({ reason, message, metadata }: ServiceError, url: string): void {
    const { options, log, diagnose, services } = this.#node;
    if (reason === "NAME_EXISTS") this.#takenSince ??= performance.now();
    const isTaken = reason === "NAME_EXISTS" && performance.now() - (this.#takenSince ?? 0) > takenMsMax;
    // A copy of a running standby's data directory has registered before, as the original.
    const isCopy = metadata["copyOf"] !== undefined && services.role.current === "standby";
    if (isCopy || (this.#isFirst() && (isTaken || permanentReasons.has(reason)))) {
      this.fatalError = new StartRefusal(ExitCode.error, reason, `${options.name} cannot become a standby: ${message}`);
    }
    if (this.#logged.get(url) === reason || this.fatalError !== undefined) return;
    this.#logged.set(url, reason);
    const isDenied = reason === "UNAUTHENTICATED" || reason === "PERMISSION_DENIED";
    const hint = isDenied ? "; to register, set QUORATE_TOKEN_FILE to a file with an administrator's token" : "";
    const cause = reason === "MEMBER_UNREACHABLE" ? diagnose(url) : Promise.resolve(hint);
    void cause.then((more) =>
      log.warn({ url, reason }, `cannot register with the cluster yet, retrying: ${message}${more}`),
    );
  }
}

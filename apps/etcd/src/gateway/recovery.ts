import { LogError } from "../log/api.ts";
import { type CheckpointParts, loadSalvage, readChanges, readCommands } from "../log/recovery/load.ts";
import { planPartialSalvage, planSalvage, remainingSegments } from "../log/recovery/plan.ts";
import { repairLog } from "../log/recovery/repair.ts";
import type { Survey } from "../log/recovery/survey.ts";
import { Storage, defaultSizes } from "../log/storage.ts";
import { decodeCommand } from "../store/commands.ts";
import { recordCodec } from "../store/records.ts";
import { Store } from "../store/store.ts";
import type { GatewayOptions, Loss } from "./api.ts";
import { logPrefix, shortRevisionsKey } from "./namespace.ts";

type Options = Pick<GatewayOptions, "client" | "namespace" | "signal" | "sizes" | "acceptedLosses" | "onRecovery">;

const consequences: Readonly<Record<Loss, string>> = {
  keys: "no consistent state remains, so keys, users and roles of any age can be missing or outdated, and deleted ones can reappear",
  auth: "authentication may have been enabled, but is disabled in the remaining data, so every client has full access",
};

/** A rescued namespace cannot be served without losses that the operator has not accepted. */
export class RecoveryRefusal extends Error {
  readonly losses: readonly Loss[];

  constructor(namespace: string, losses: readonly Loss[]) {
    super(
      `cannot recover the namespace ${namespace}: ${losses.map((loss) => consequences[loss]).join("; ")}. ` +
        `Restore a snapshot or recover another member instead, or start once with --unsafe-accept-loss=${losses.join()}`,
    );
    this.losses = losses;
  }
}

/** The cluster that last adopted a namespace, and a revision after that. An empty marker has neither. */
export interface AdoptionMarker {
  readonly clusterId: string;
  readonly revision: number;
}

async function readMarker({ client, namespace, signal }: Options): Promise<AdoptionMarker | undefined> {
  const entry = await client.get(shortRevisionsKey(namespace), { signal });
  if (entry === undefined) return undefined;
  const [clusterId = "", revision] = Buffer.from(entry.value).toString().split(" ");
  return { clusterId, revision: Number(revision) || 0 };
}

export async function writeMarker({ client, namespace, signal }: Options, marker: AdoptionMarker): Promise<void> {
  await client.put(shortRevisionsKey(namespace), `${marker.clusterId} ${marker.revision}`, { signal });
}

/** Repairs the log, unless this cluster has already adopted it (E10). Resolves with the marker that it found. */
export async function recoverNamespace(options: Options, clusterId: string): Promise<AdoptionMarker | undefined> {
  const { client, namespace, signal, sizes = defaultSizes } = options;
  const marker = await readMarker(options);
  if (marker?.clusterId === clusterId) return marker;
  const storage = new Storage(client, logPrefix(namespace), sizes, signal);
  await repairLog(storage, marker !== undefined, (survey, position) =>
    salvageStore(storage, survey, position, { ...options, clusterId }),
  );
  return marker;
}

async function salvageStore(
  storage: Storage,
  survey: Survey,
  position: number,
  { namespace, clusterId, acceptedLosses = [], onRecovery }: Options & { readonly clusterId: string },
): Promise<CheckpointParts> {
  const exact = planSalvage(survey);
  let { machine, parts } = await loadSalvage(storage, exact, new Store());
  // A migration that has lost its end would never finish.
  const isPartial = exact.position === 0 || (machine.migration !== undefined && exact.position < survey.end);
  if (isPartial) ({ machine, parts } = await loadSalvage(storage, planPartialSalvage(survey, exact), new Store()));
  // No rescue explains such damage, and running gateways may still have the whole state.
  if (machine.clusterId === clusterId) {
    const message = `the log is corrupt after entry ${exact.position}; save a snapshot from a running gateway, and restore it`;
    throw new LogError("format", "not-applied", message);
  }
  const records: Uint8Array[] = [];
  if (isPartial) machine.repairPartial(position, (record) => void records.push(record));
  const losses: Loss[] = isPartial ? ["keys"] : [];
  if (!machine.auth.isEnabled && (isPartial || (await showsAuthentication(storage, survey, exact.position))))
    losses.push("auth");
  if (!losses.every((loss) => acceptedLosses.includes(loss))) throw new RecoveryRefusal(namespace, losses);
  // The report precedes the repair, so that a crash cannot suppress it.
  if (!isPartial && exact.position < survey.end) {
    onRecovery?.(
      `the rescued log is incomplete; dropping entries ${exact.position + 1} to ${survey.end}, ` +
        `and with them all writes after revision ${machine.revision}`,
    );
  }
  for (const loss of losses) onRecovery?.(`continuing because of --unsafe-accept-loss: ${consequences[loss]}`);
  return [...parts, [{ position, records }]];
}

/** Whether anything that remains of the log after a position enables or uses authentication. */
async function showsAuthentication(storage: Storage, survey: Survey, after: number): Promise<boolean> {
  for (const position of [...survey.entries].filter((each) => each > after)) {
    for (const command of await readCommands(storage, position)) {
      const { caller, auth, migrationAccounts } = decodeCommand(command);
      if (caller?.name || auth?.tokenKey || migrationAccounts?.accounts?.isEnabled) return true;
    }
  }
  for (const segment of remainingSegments(survey).filter(({ last }) => last > after)) {
    for (const { position, records } of await readChanges(storage, segment)) {
      if (position > after && records.some((record) => recordCodec.decode(record).auth?.settings?.tokenKey))
        return true;
    }
  }
  return false;
}

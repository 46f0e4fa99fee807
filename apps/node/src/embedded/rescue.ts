import { mkdir } from "node:fs/promises";
import { resolve } from "node:path";
import { checkOptions } from "@quorate/primitives";
import { rescueRegisters, restoreFrom } from "@quorate/services/internal";
import { openLevelStore } from "@quorate/store-level";
import { systemRandom } from "@quorate/transport-grpc/system";
import { keyRepair } from "../backup/key-repair.ts";
import { withSurvivors } from "../backup/survivors.ts";
import { expandHome } from "../base/home.ts";
import { initialAddress } from "../start/joining/address.ts";
import { levelStoreOptions } from "../start/settings/limits.ts";
import { readOptions } from "../start/settings/options.ts";

/** The options of {@link rescue}. */
export interface RescueOptions {
  /** The surviving data directories. Their nodes must be stopped. They are not modified. */
  readonly from: readonly string[];
  /** The data directory to create, which must be absent or empty. Temporary files are created next to it. */
  readonly dir: string;
  /** The name of the new cluster's only member. */
  readonly name: string;
  /** The URL at which other nodes will reach that member. */
  readonly advertise: string;
}

/** The result of {@link rescue}. */
export interface Rescued {
  /** The id of the new cluster. */
  readonly clusterId: string;
  /** The id of the cluster to which the surviving directories belong. */
  readonly previousClusterId: string;
  /** Describes the writes that may be missing. Empty if the directories have every acknowledged write. */
  readonly mayMiss: readonly string[];
  /** Describes what was dropped or changed to make the data consistent. */
  readonly repairs: readonly string[];
}

/**
 * Creates a new single-member cluster in `dir` from the directories that survived the loss of a majority, like
 * `quorate rescue` followed by a restore. Acknowledged writes may be lost. Start the node with `open`.
 */
export async function rescue(given: RescueOptions): Promise<Rescued> {
  checkOptions(given, { from: true, dir: true, name: true, advertise: true });
  const { name, advertise } = given;
  const [from, dir] = [given.from.map((path) => expandHome(path)), expandHome(given.dir)];
  const options = readOptions(
    new Map([
      ["name", { value: name, origin: "name" }],
      ["advertise-url", { value: advertise, origin: "advertise" }],
    ]),
  );
  await mkdir(dir, { recursive: true, mode: 0o700 });
  return await withSurvivors(
    from,
    `${resolve(dir)}.scratch-`,
    async ({ survey, voters, takenAtMs, mayMiss, healed }) => {
      const pages = rescueRegisters(
        voters.map(({ store }) => store),
        takenAtMs,
      );
      const source = { epoch: survey.configuration.epoch, isPartial: mayMiss.length > 0, takenAtMs, pages };
      const target = {
        node: options.name,
        address: initialAddress(options),
        store: openLevelStore(levelStoreOptions({ ...options, dataDirectory: dir })),
        random: systemRandom,
        keyRepair,
        origin: () => ({ cluster: survey.cluster }),
      };
      const { cluster, repairs } = await restoreFrom(async () => source, target, Date.now());
      return { clusterId: cluster, previousClusterId: survey.cluster, mayMiss, repairs: [...healed, ...repairs] };
    },
  );
}

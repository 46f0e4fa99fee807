import { durationMs } from "@quorate/primitives";
import { Command, InvalidArgumentError, Option } from "commander";
import { readToken } from "./cluster-flags.ts";
import { readEtcdConfiguration } from "./etcd-configuration.ts";
import { integerBetween, parseBoolean, parseList, parseUrls } from "./flag-values.ts";
import { type ServeFlags, addServeFlags, quotaBytesMax, requestBytesMax } from "./serve-flags.ts";

/** The flags of a member: a gateway with its own node. */
export interface MemberFlags extends ServeFlags {
  readonly dataDir: string;
  readonly listenPeerUrls?: readonly string[];
  readonly listenClientHttpUrls?: readonly string[];
  readonly initialAdvertisePeerUrls?: string | undefined;
  readonly initialCluster?: string | undefined;
  readonly initialClusterState?: "new" | "existing";
  readonly forceNewCluster?: boolean;
  readonly witness?: boolean;
  readonly zone?: string;
  readonly failoverTimeout?: number;
  readonly peerClientCertAuth?: boolean;
  readonly peerCertAllowedCn?: readonly string[];
  readonly peerCrlFile?: string;
  readonly peerSkipClientSanVerification?: boolean;
  readonly peerAutoTls?: boolean;
}

const standaloneFlag = /^(endpoints|no-discovery|cacert|cert|key|token|insecure-skip-tls-verify|leave-on-stop)$/;

/** The options that only a member has. */
export function memberOptions(): readonly Option[] {
  const { options } = new Command()
    .option("--data-dir <directory>", "run a member that stores its data here (default: NAME.etcd)")
    .option("--config-file <file>", "etcd's YAML configuration, which replaces flags and ETCD_* variables")
    .option("--listen-peer-urls <url>", "URL for members and `quorate` (default: http://localhost:2380)", parseUrls)
    .option("--initial-advertise-peer-urls <url>", "URL at which the other members reach this one")
    .option("--initial-cluster <members>", "NAME=URL,… of all members, for the first start (default: this member)")
    .addOption(
      new Option("--initial-cluster-state <state>", "form a cluster, or join one (default: new)").choices([
        "new",
        "existing",
      ]),
    )
    .option("--force-new-cluster [bool]", "after the loss of a quorum, continue as the only member", parseBoolean)
    .option("--witness [bool]", "break ties between two members; store no data, serve no clients", parseBoolean)
    .option("--zone <name>", "failure domain of this member, which `quorate doctor` checks")
    .option("--failover-timeout <duration>", "with a witness, when to fail over (default: 1s)", parseFailoverTimeout)
    .option("--listen-client-http-urls <urls>", "additional client URLs", parseUrls)
    .option("--peer-client-cert-auth [bool]", "implied by --peer-trusted-ca-file", parseBoolean)
    .option("--peer-cert-allowed-cn <names>", "common names that peer certificates may have", parseList)
    .option("--peer-crl-file <file>", "reject the peer certificates in this revocation list")
    .option(
      "--peer-skip-client-san-verification [bool]",
      "admit peers from addresses that their certificates lack",
      parseBoolean,
    )
    .option("--peer-auto-tls [bool]", "encrypt peer traffic without authentication", parseBoolean);
  return options.map((option) =>
    option.helpGroup("A member, which also accepts etcd's other flags and ETCD_* variables:"),
  );
}

/** Reads a member's configuration, with etcd's defaults. Throws a `UsageError`. */
export async function readMemberFlags(
  args: readonly string[],
  environment: NodeJS.ProcessEnv,
  warn: (message: string) => void,
): Promise<MemberFlags> {
  const gateway = addServeFlags(new Command());
  const limited = (flag: string, min: number, max: number): Option =>
    new Option(`${flag} <bytes>`).argParser((text) => {
      // In etcd, a negative quota disables the limit.
      const isUnlimited = min === 0 && /^-[1-9]\d*$/.test(text);
      const bytes = isUnlimited ? Number.POSITIVE_INFINITY : integerBetween(min, 2 ** 64)(text);
      if (bytes > max) warn(`lowering ${flag} from ${isUnlimited ? "unlimited" : text} to its maximum, ${max}`);
      return Math.min(bytes, max);
    });
  const options = [
    ...gateway.options.filter((option) => !standaloneFlag.test(option.name())),
    ...memberOptions(),
    limited("--quota-backend-bytes", 0, quotaBytesMax),
    limited("--max-request-bytes", 1_024, requestBytesMax),
  ];
  const given: Partial<MemberFlags> = await readEtcdConfiguration(options, args, environment, warn);
  const { name = "default", listenClientUrls = ["http://localhost:2379"], listenClientHttpUrls = [] } = given;
  const flags = {
    ...gateway.opts<ServeFlags>(),
    dataDir: `${name}.etcd`,
    ...(given.autoCompactionMode && { autoCompactionRetention: "0" }),
    ...given,
    name,
    listenClientUrls: [...listenClientUrls, ...listenClientHttpUrls],
  };
  return { ...flags, token: await readToken(flags, environment) };
}

function parseFailoverTimeout(text: string): number {
  const timeoutMs = durationMs(text);
  if (timeoutMs >= 100 && timeoutMs <= 60_000) return timeoutMs;
  throw new InvalidArgumentError("It must be a duration between 100ms and 1m.");
}

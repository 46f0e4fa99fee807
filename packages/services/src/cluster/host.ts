import type { ExamineResponse } from "@quorate/protos/codecs";

type Reported<Field extends keyof ExamineResponse> = NonNullable<ExamineResponse[Field]>;

/** The disk, file descriptors and memory of a node. The sync latencies are undefined if they could not be measured. */
export type HostReport = Readonly<
  Record<"directory" | "problem", string> &
    Record<"freeBytes" | "filesOpen" | "filesMax" | "memoryBytes" | "memoryBytesMax" | "memoryBytesNeeded", number> &
    Record<"syncUs" | "syncUsMax", number | undefined>
>;

/** The checks of a node's host that `quorate doctor` requests. */
export interface HostDiagnostics {
  /** The version of Node.js. */
  readonly nodeVersion?: string;
  /** Measures the disk for up to a second. */
  readonly host: () => Promise<HostReport>;
  /** The addresses of the members that this node cannot reach. */
  readonly unreached: () => readonly string[];
  /** Why this node and the one at an address have no peer protocol version in common, if that is so. */
  readonly incompatibilityAt?: (address: string) => string | undefined;
  /** The URL that the node's settings give it. Undefined if they give none, as with a wildcard listener. */
  readonly advertisedUrl?: () => string | undefined;
  /** Measures the size of the store on disk. */
  readonly storeBytes?: () => Promise<number>;
  readonly certificates: () => Readonly<Reported<"certificates">>;
  readonly trust?: () => {
    readonly [Field in "security" | "peerChain" | "peerAuthorities"]: Readonly<Reported<Field>>;
  };
}

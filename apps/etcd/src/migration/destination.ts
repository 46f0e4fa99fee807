import { messageOf } from "@quorate/primitives";
import type { GatewayOptions } from "../gateway/api.ts";
import { logPrefix } from "../gateway/namespace.ts";
import { recoverNamespace } from "../gateway/recovery.ts";
import type { StoreLog } from "../gateway/replica.ts";
import { openReplicatedLog } from "../log/replicated-log.ts";
import { type Command, encodeCommand } from "../store/commands.ts";
import { Store } from "../store/store.ts";
import type { Sparse } from "../wire/codec.ts";
import { EtcdError } from "../wire/errors.ts";

/** Where a copy reports its progress. */
export interface Output {
  readonly report: (message: string) => void;
  readonly warn: (message: string) => void;
}

/** Selects the namespace that a migration or a restore fills. */
export type DestinationOptions = Output &
  Pick<GatewayOptions, "client" | "namespace" | "quotaBytes" | "signal" | "closeNativePorts" | "requiresCertificates">;

/** An open namespace. */
export interface Destination extends Pick<GatewayOptions, "closeNativePorts"> {
  readonly log: Pick<StoreLog, "machine" | "submit" | "sync">;
  /** The ID of the quorate cluster. */
  readonly clusterId: string;
  readonly quotaBytes: number | undefined;
}

const logTimeoutMs = 60_000;

/** Opens the namespace for `use`. A copy has no listener and no certificate for the gateways, so it writes its entries itself. */
export async function withDestination<Result>(
  options: DestinationOptions,
  use: (destination: Destination) => Promise<Result>,
): Promise<Result> {
  const { client, namespace, quotaBytes, signal, warn } = options;
  const { clusterId } = await client.members({ signal });
  await recoverNamespace({ ...options, onRecovery: warn }, clusterId);
  const log: StoreLog = await openReplicatedLog({
    client,
    prefix: logPrefix(namespace),
    url: "",
    transport: () => Promise.reject(new Error("a migration does not forward")),
    createMachine: () => new Store(),
    onChange: () => undefined,
    hasWatchers: () => false,
    onError(task, error) {
      if (task === "checkpoint") warn(`retrying a checkpoint: ${messageOf(error)}`);
    },
    timeoutMs: logTimeoutMs,
    signal,
  });
  const close = (): void => void log.close();
  signal?.addEventListener("abort", close);
  try {
    return await use({ log, clusterId, quotaBytes, closeNativePorts: options.closeNativePorts });
  } finally {
    signal?.removeEventListener("abort", close);
    await log.close();
  }
}

/** Commits a command, and rejects with its error. */
export async function submit({ log, quotaBytes }: Destination, command: Sparse<Command>): Promise<void> {
  const result = await log.submit(encodeCommand({ ...command, quotaBytes }));
  if (result instanceof EtcdError) throw result;
}

import type { Host } from "../start/host.ts";

/** The host of an embedded node. It reports how the node ended instead of exiting the process. */
export class EmbeddedHost implements Host {
  readonly #end = Promise.withResolvers<{ readonly error: unknown } | undefined>();
  /** Resolves when the node has released all resources, with its failure if it failed. */
  readonly stopped: Promise<{ readonly error: unknown } | undefined> = this.#end.promise;
  /** Set as soon as the node fails. */
  failure: { readonly error: unknown } | undefined;
  begun: Promise<void> | undefined;
  /** Called as soon as the node fails. */
  onFailure: (error: unknown) => void = () => {};

  onFailed(error: unknown): void {
    this.failure ??= { error };
    this.onFailure(error);
  }

  onEnded(error?: unknown): void {
    this.#end.resolve(this.failure ?? (error === undefined ? undefined : { error }));
  }
}

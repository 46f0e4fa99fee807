import { registerHooks } from "node:module";
import { RECORD_TTL_MS } from "./workload.ts";

// Preloaded into the nodes of the steady-state workload. The lifetime of an idempotency record is a constant of ten
// minutes in every release, so it is replaced as its module loads. Each run would otherwise wait that long.

const RECORD_MODULE = /\/(idempotency\/record\.[jt]s|cli\/server\.cjs)$/;
/** The bundle assigns its constants apart from their declaration, without spaces. */
const DECLARATION = /(const |[;{}\n] *)recordTtlMs ?=[^;]+;/;

registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context);
    if (!RECORD_MODULE.test(url)) return loaded;
    const source = typeof loaded.source === "string" ? loaded.source : new TextDecoder().decode(loaded.source);
    if (!DECLARATION.test(source))
      throw new Error(`cannot shorten the record TTL: ${url} does not declare recordTtlMs`);
    return { ...loaded, source: source.replace(DECLARATION, `$1recordTtlMs = ${RECORD_TTL_MS};`) };
  },
});

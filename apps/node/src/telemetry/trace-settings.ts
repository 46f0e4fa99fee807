import { timerMsMax } from "@quorate/primitives";

// The OpenTelemetry SDK reads the variables of its exporter and resource itself, and leaves the others to the program.
// Their specification: an empty value is unset, names are case-insensitive, an invalid value is logged and ignored.

export type Environment = Readonly<Record<string, string | undefined>>;

type Root = "always_on" | "always_off" | "traceidratio";

const roots: readonly Root[] = ["always_on", "always_off", "traceidratio"];
const samplers = [...roots, ...roots.map((root) => `parentbased_${root}` as const)];

/** The trace settings from the `OTEL_*` environment variables. The defaults are those of the specification. */
export interface TraceSettings {
  readonly endpoint: string | undefined;
  readonly sampler: Root | `parentbased_${Root}`;
  /** The sampling ratio, used only by the `traceidratio` samplers. */
  readonly ratio: number;
  /** Whether to continue the traces of callers. */
  readonly isPropagating: boolean;
  readonly batching: Readonly<
    Record<"scheduledDelayMillis" | "exportTimeoutMillis" | "maxQueueSize" | "maxExportBatchSize", number>
  >;
  readonly spanLimits: Readonly<Record<"attributeCountLimit" | "attributeValueLengthLimit", number>>;
}

/** Returns undefined if no traces are to be sent. */
export function traceSettingsOf(environment: Environment, warn: (message: string) => void): TraceSettings | undefined {
  const variables = new Variables(environment, warn);
  if (variables.readChoice("OTEL_SDK_DISABLED", ["true", "false"]) === "true") return undefined;
  const endpoint =
    variables.readText("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT") ?? variables.readText("OTEL_EXPORTER_OTLP_ENDPOINT");
  // Unlike an SDK, a node does not export to localhost by default.
  const isExporting = variables.readList("OTEL_TRACES_EXPORTER", ["otlp", "none"])?.includes("otlp");
  if (!(isExporting ?? endpoint !== undefined)) return undefined;
  const protocol =
    variables.readText("OTEL_EXPORTER_OTLP_TRACES_PROTOCOL") ?? variables.readText("OTEL_EXPORTER_OTLP_PROTOCOL");
  if (protocol !== undefined && protocol.toLowerCase() !== "http/protobuf") {
    warn(`tracing is disabled: the OTLP protocol (OTEL_*) must be http/protobuf, got ${protocol}`);
    return undefined;
  }
  // The exporter would fall back to its default endpoint, and send the traces to the wrong place.
  if (endpoint !== undefined && !/^https?:$/.test(URL.parse(endpoint)?.protocol ?? "")) {
    warn(
      `tracing is disabled: the OTLP endpoint (OTEL_*) must be a URL such as http://127.0.0.1:4318, got "${endpoint}"`,
    );
    return undefined;
  }
  const sampler = variables.readChoice("OTEL_TRACES_SAMPLER", samplers) ?? "parentbased_always_on";
  const readSpanLimit = (name: string): number | undefined =>
    variables.readInteger(`OTEL_SPAN_${name}`, 0) ?? variables.readInteger(`OTEL_${name}`, 0);
  return {
    endpoint,
    sampler,
    ratio: (sampler.endsWith("traceidratio") ? variables.readRatio("OTEL_TRACES_SAMPLER_ARG") : undefined) ?? 1,
    // A node calls no other service, so baggage has nowhere to go.
    isPropagating:
      variables.readList("OTEL_PROPAGATORS", ["tracecontext", "baggage", "none"])?.includes("tracecontext") ?? true,
    batching: {
      scheduledDelayMillis: variables.readInteger("OTEL_BSP_SCHEDULE_DELAY", 0) ?? 5_000,
      // A timeout of 0 means no limit.
      exportTimeoutMillis: (variables.readInteger("OTEL_BSP_EXPORT_TIMEOUT", 0) ?? 30_000) || timerMsMax,
      maxQueueSize: variables.readInteger("OTEL_BSP_MAX_QUEUE_SIZE", 1) ?? 2_048,
      maxExportBatchSize: variables.readInteger("OTEL_BSP_MAX_EXPORT_BATCH_SIZE", 1) ?? 512,
    },
    spanLimits: {
      attributeCountLimit: readSpanLimit("ATTRIBUTE_COUNT_LIMIT") ?? 128,
      attributeValueLengthLimit: readSpanLimit("ATTRIBUTE_VALUE_LENGTH_LIMIT") ?? Number.POSITIVE_INFINITY,
    },
  };
}

/** Each method returns undefined for a variable that is unset, empty or invalid. */
class Variables {
  readonly #environment: Environment;
  readonly #warn: (message: string) => void;

  constructor(environment: Environment, warn: (message: string) => void) {
    this.#environment = environment;
    this.#warn = warn;
  }

  readText(name: string): string | undefined {
    return this.#environment[name]?.trim() || undefined;
  }

  readChoice<Choice extends string>(name: string, choices: readonly Choice[]): Choice | undefined {
    const text = this.readText(name);
    return text === undefined ? undefined : this.#oneOf(name, text, choices);
  }

  /** Reads a comma-separated variable, omitting entries that are not among `choices`. */
  readList(name: string, choices: readonly string[]): readonly string[] | undefined {
    const entries = this.readText(name)?.split(/\s*,\s*/);
    return entries?.filter((entry) => entry !== "").flatMap((entry) => this.#oneOf(name, entry, choices) ?? []);
  }

  readInteger(name: string, min: number): number | undefined {
    const isValid = (value: number): boolean => Number.isInteger(value) && value >= min && value <= timerMsMax;
    return this.#readNumber(name, isValid, `an integer between ${min} and ${timerMsMax}`);
  }

  readRatio(name: string): number | undefined {
    return this.#readNumber(name, (value) => value >= 0 && value <= 1, "a number between 0 and 1");
  }

  #readNumber(name: string, isValid: (value: number) => boolean, expected: string): number | undefined {
    const text = this.readText(name);
    if (text === undefined) return undefined;
    return isValid(Number(text)) ? Number(text) : this.#ignore(name, expected, text);
  }

  #oneOf<Choice extends string>(name: string, text: string, choices: readonly Choice[]): Choice | undefined {
    const found = choices.find((choice) => choice === text.toLowerCase());
    return found ?? this.#ignore(name, `one of ${choices.join(", ")}`, text);
  }

  #ignore(name: string, expected: string, text: string): undefined {
    this.#warn(`${name} must be ${expected}, got ${JSON.stringify(text)}, which is ignored`);
    return undefined;
  }
}

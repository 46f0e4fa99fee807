/** The contents of the .proto files, in the JSON format of protobufjs. */
export interface Namespace {
  readonly options?: Readonly<Record<string, unknown>>;
  readonly nested?: Readonly<Record<string, Definition>>;
}

/** A package, message, enum or service. Each kind has a subset of these properties. */
export interface Definition extends Namespace {
  readonly fields?: Readonly<Record<string, FieldDefinition>>;
  /** The members of each oneof. An `optional` field is the only member of a synthetic oneof. */
  readonly oneofs?: Readonly<Record<string, { readonly oneof: readonly string[] }>>;
  /** The members of an enum. */
  readonly values?: Readonly<Record<string, number>>;
  readonly methods?: Readonly<Record<string, MethodTypes>>;
}

export interface FieldDefinition {
  readonly id: number;
  /** A scalar type, or the name of a message or enum relative to the field's scope. */
  readonly type: string;
  readonly rule?: string;
  /** For a map: the key type. `type` is then the value type. */
  readonly keyType?: string;
  readonly options?: Readonly<Record<string, unknown>>;
}

export interface MethodTypes {
  readonly requestType: string;
  readonly responseType: string;
  readonly requestStream?: boolean;
  readonly responseStream?: boolean;
}

/** What the proto files define, as protobufjs writes it in JSON. */
export interface Namespace {
  readonly options?: Readonly<Record<string, unknown>>;
  readonly nested?: Readonly<Record<string, Definition>>;
}

/** A package, a message, an enum or a service: each has some of these. */
export interface Definition extends Namespace {
  readonly fields?: Readonly<Record<string, FieldDefinition>>;
  /** The fields of which a message has one at most; an optional field is alone in one. */
  readonly oneofs?: Readonly<Record<string, { readonly oneof: readonly string[] }>>;
  /** The members of an enum. */
  readonly values?: Readonly<Record<string, number>>;
  readonly methods?: Readonly<Record<string, MethodTypes>>;
}

export interface FieldDefinition {
  readonly id: number;
  /** A type of the language, or the name of a message or an enum, relative to where it is used. */
  readonly type: string;
  readonly rule?: string;
  /** Of a map: its keys; `type` is that of its values. */
  readonly keyType?: string;
  readonly options?: Readonly<Record<string, unknown>>;
}

export interface MethodTypes {
  readonly requestType: string;
  readonly responseType: string;
  readonly requestStream?: boolean;
  readonly responseStream?: boolean;
}

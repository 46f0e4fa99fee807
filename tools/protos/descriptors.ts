import { readFileSync } from "node:fs";
import { join } from "node:path";
import protobuf, { type Enum, type Field, type ReflectionObject, type Service, type Type } from "protobufjs";
import descriptor from "protobufjs/ext/descriptor.js";
import { root } from "../workspace.ts";

// Compiles the proto files to the descriptors that protoc would produce, for gRPC reflection. protobufjs parses them,
// but its own descriptors lose file names, imports, JSON names and `optional`.

const folder = join(root, "protos");
const { FileDescriptorProto } = descriptor;

/** protobufjs has this file built in, so there is no source to read. */
const any = { name: "google/protobuf/any.proto", goPackage: "google.golang.org/protobuf/types/known/anypb" };

/** Returns the source of `protos/src/gen/descriptors.ts` for these files and their imports. */
export function emitDescriptorsModule(files: readonly string[]): string {
  const loaded = new protobuf.Root();
  loaded.resolvePath = (_origin, target) => (target === any.name ? target : join(folder, target));
  loaded.loadSync([...files], { keepCase: true }).resolveAll();
  const descriptors: Record<string, Record<string, string>> = {
    [any.name]: encodeDeclarations(
      { name: any.name, package: "google.protobuf", options: { goPackage: any.goPackage } },
      [loaded.lookupType("google.protobuf.Any")],
    ),
  };
  const names = new Set(files);
  for (const name of names) {
    const path = join(folder, name);
    const { package: scope = "", imports = [], root: alone } = protobuf.parse(readFileSync(path, "utf8"));
    for (const imported of imports) if (imported !== any.name) names.add(imported);
    const goPackage: unknown = alone.lookup(scope)?.getOption("go_package");
    if (goPackage === undefined) throw new Error(`${name} must have the option go_package`);
    const declarations = (loaded.lookup(scope) as protobuf.Namespace).nestedArray.filter(
      (one) => one.filename === path,
    );
    descriptors[name] = encodeDeclarations(
      { name, package: scope, dependency: imports, options: { goPackage } },
      declarations,
    );
  }
  return `// Generated from the proto files. Each file's parts are base64; concatenated, they are its FileDescriptorProto.

export const descriptors: Readonly<Record<string, Readonly<Record<string, string>>>> = ${JSON.stringify(descriptors, null, 2)};
`;
}

/** Encodes each declaration as a separate base64 string, so that a diff shows which one changed. */
function encodeDeclarations(header: object, declarations: readonly ReflectionObject[]): Record<string, string> {
  const toBase64 = (part: object): string =>
    Buffer.from(FileDescriptorProto.encode(FileDescriptorProto.fromObject(part)).finish()).toString("base64");
  const parts = declarations.map((declaration) => [declaration.name, toBase64(groupByKind([declaration]))] as const);
  return { "": toBase64({ ...header, syntax: "proto3" }), ...Object.fromEntries(parts) };
}

function groupByKind(
  declarations: readonly ReflectionObject[],
): Record<"messageType" | "enumType" | "service", object[]> {
  return {
    messageType: declarations.filter((one) => one instanceof protobuf.Type).map(messageOf),
    enumType: declarations.filter((one) => one instanceof protobuf.Enum).map(enumDescriptor),
    service: declarations.filter((one) => one instanceof protobuf.Service).map(serviceDescriptor),
  };
}

function messageOf(message: Type): object {
  const { name, fullName, fieldsArray: fields, oneofsArray, nestedArray } = message;
  // An optional field is alone in a synthetic oneof. These must follow the declared ones.
  const synthetic = fields
    .filter((field) => field.getOption("proto3_optional") === true)
    .map(({ partOf }) => partOf?.name);
  const oneofs = [...oneofsArray.map(({ name }) => name).filter((name) => !synthetic.includes(name)), ...synthetic];
  const { messageType, enumType } = groupByKind(nestedArray);
  return {
    name,
    field: fields.map((field) => ({
      ...fieldDescriptor(field),
      ...(field.partOf ? { oneofIndex: oneofs.indexOf(field.partOf.name) } : {}),
      ...(field.map && {
        label: "LABEL_REPEATED",
        type: "TYPE_MESSAGE",
        typeName: `${fullName}.${entryNameOf(field)}`,
      }),
    })),
    nestedType: [...messageType, ...fields.flatMap(mapEntryDescriptor)],
    enumType,
    oneofDecl: oneofs.map((name) => ({ name })),
    ...reservedDescriptors(message, 1),
  };
}

function fieldDescriptor({
  name,
  id,
  type,
  repeated,
  resolvedType,
  options = {},
}: Pick<Field, "name" | "id" | "type"> & Partial<Field>): object {
  const { proto3_optional: proto3Optional, ...declared }: Record<string, unknown> = options;
  const kind = resolvedType ? (resolvedType instanceof protobuf.Enum ? "enum" : "message") : type;
  return {
    name,
    number: id,
    label: repeated ? "LABEL_REPEATED" : "LABEL_OPTIONAL",
    type: `TYPE_${kind.toUpperCase()}`,
    typeName: resolvedType?.fullName,
    jsonName: camelCase(name),
    proto3Optional,
    options: Object.keys(declared).length === 0 ? undefined : declared,
  };
}

function mapEntryDescriptor(field: Field): readonly object[] {
  if (!(field instanceof protobuf.MapField)) return [];
  const key = fieldDescriptor({ name: "key", id: 1, type: field.keyType });
  const value = fieldDescriptor({ name: "value", id: 2, type: field.type, resolvedType: field.resolvedType });
  return [{ name: entryNameOf(field), field: [key, value], options: { mapEntry: true } }];
}

function enumDescriptor(declaration: Enum): object {
  const value = Object.entries(declaration.values).map(([name, number]) => ({ name, number }));
  return { name: declaration.name, value, ...reservedDescriptors(declaration, 0) };
}

function serviceDescriptor({ name, methodsArray }: Service): object {
  const method = methodsArray.map((one) => ({
    name: one.name,
    inputType: one.resolvedRequestType?.fullName,
    outputType: one.resolvedResponseType?.fullName,
    clientStreaming: one.requestStream,
    serverStreaming: one.responseStream,
  }));
  return { name, method };
}

/** The end of a reserved range is exclusive in a message and inclusive in an enum. */
function reservedDescriptors({ reserved = [] }: Partial<Pick<Type, "reserved">>, endOffset: 0 | 1): object {
  return {
    reservedName: reserved.filter((one) => typeof one === "string"),
    reservedRange: reserved.flatMap((one) =>
      typeof one === "string" ? [] : { start: one[0], end: (one.at(1) ?? 0) + endOffset },
    ),
  };
}

function entryNameOf({ name }: ReflectionObject): string {
  return camelCase(`_${name}_entry`);
}

function camelCase(name: string): string {
  return name.replaceAll(/_+(.?)/g, (_, letter: string) => letter.toUpperCase());
}

import type {
  MethodDefinition,
  Server,
  ServerDuplexStream,
  ServiceDefinition,
  handleBidiStreamingCall,
} from "@grpc/grpc-js";

type Reflect = MethodDefinition<object, object>;

/** The one method of a version of reflection, as the library has it. */
interface Made {
  readonly method: Reflect;
  readonly handler: handleBidiStreamingCall<object, object>;
}

/** Calls `handle` if the call is authorized, and rejects the call otherwise. */
type Guard = (call: ServerDuplexStream<object, object>, handle: () => void) => void;

const paths = ["v1", "v1alpha"].map((version) => `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`);

let made: Promise<ReadonlyMap<string, Made>> | undefined;

/**
 * Adds gRPC reflection to a server. What it answers is made when somebody asks: few nodes are ever asked, and it takes an
 * eighth of the work of a start.
 */
export function addReflection(server: Pick<Server, "addService">, guard: Guard): void {
  for (const path of paths) server.addService(...lazily(path, guard));
}

function lazily(path: string, guard: Guard): Parameters<Server["addService"]> {
  let method: Reflect | undefined;
  const known = (): Reflect => {
    if (method === undefined) throw new Error("a message of reflection was read before its handler");
    return method;
  };
  const definition: Reflect = {
    path,
    requestStream: true,
    responseStream: true,
    requestSerialize: (request) => known().requestSerialize(request),
    requestDeserialize: (bytes) => known().requestDeserialize(bytes),
    responseSerialize: (response) => known().responseSerialize(response),
    responseDeserialize: (bytes) => known().responseDeserialize(bytes),
  };
  const reflect: handleBidiStreamingCall<object, object> = (call) => {
    // Nothing of the call is read until a handler listens.
    (made ??= make()).then(
      (all) => {
        const found = all.get(path) as Made;
        ({ method } = found);
        found.handler(call);
      },
      (error: unknown) => call.emit("error", error),
    );
  };
  const ServerReflectionInfo: typeof reflect = (call) => guard(call, () => reflect(call));
  return [{ ServerReflectionInfo: definition }, { ServerReflectionInfo }];
}

async function make(): Promise<ReadonlyMap<string, Made>> {
  const [{ ReflectionService }, { packageDefinition }] = await Promise.all([
    import("@grpc/reflection"),
    import("@quorate/protos"),
  ]);
  const all = new Map<string, Made>();
  // It adds itself to whatever takes services.
  const addService: Server["addService"] = (service: ServiceDefinition, handlers) => {
    for (const [name, method] of Object.entries(service)) {
      all.set(method.path, { method, handler: handlers[name] as Made["handler"] });
    }
  };
  new ReflectionService(packageDefinition).addToServer({ addService });
  return all;
}

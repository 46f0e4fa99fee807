import type {
  MethodDefinition,
  Server,
  ServerDuplexStream,
  ServiceDefinition,
  handleBidiStreamingCall,
} from "@grpc/grpc-js";

type ReflectionMethod = MethodDefinition<object, object>;

/** The RPC of one version of the reflection service, as the library implements it. */
interface LoadedRpc {
  readonly method: ReflectionMethod;
  readonly handler: handleBidiStreamingCall<object, object>;
}

/** Calls `handle` if the call is authorized, and rejects the call otherwise. */
type Guard = (call: ServerDuplexStream<object, object>, handle: () => void) => void;

const paths = ["v1", "v1alpha"].map((version) => `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`);

let loaded: Promise<ReadonlyMap<string, LoadedRpc>> | undefined;

/**
 * Adds gRPC reflection to a server. It is loaded at the first call, because it would take an eighth of the startup
 * time.
 */
export function addReflection(server: Pick<Server, "addService">, guard: Guard): void {
  for (const path of paths) server.addService(...lazyReflectionService(path, guard));
}

function lazyReflectionService(path: string, guard: Guard): Parameters<Server["addService"]> {
  let method: ReflectionMethod | undefined;
  const getLoadedMethod = (): ReflectionMethod => {
    if (method === undefined)
      throw new Error("internal error: the gRPC reflection service was used before it was loaded");
    return method;
  };
  const definition: ReflectionMethod = {
    path,
    requestStream: true,
    responseStream: true,
    requestSerialize: (request) => getLoadedMethod().requestSerialize(request),
    requestDeserialize: (bytes) => getLoadedMethod().requestDeserialize(bytes),
    responseSerialize: (response) => getLoadedMethod().responseSerialize(response),
    responseDeserialize: (bytes) => getLoadedMethod().responseDeserialize(bytes),
  };
  const handleReflection: handleBidiStreamingCall<object, object> = (call) => {
    // No message is read until a handler listens.
    (loaded ??= loadReflection())
      .then((all) => {
        const found = all.get(path) as LoadedRpc;
        ({ method } = found);
        found.handler(call);
      })
      .catch((error: unknown) => call.emit("error", error));
  };
  const ServerReflectionInfo: typeof handleReflection = (call) => guard(call, () => handleReflection(call));
  return [{ ServerReflectionInfo: definition }, { ServerReflectionInfo }];
}

async function loadReflection(): Promise<ReadonlyMap<string, LoadedRpc>> {
  const [{ ReflectionService }, { packageDefinition }] = await Promise.all([
    import("@grpc/reflection"),
    import("@quorate/protos"),
  ]);
  const all = new Map<string, LoadedRpc>();
  // The library exposes its handlers only by adding them to a server.
  const addService: Server["addService"] = (service: ServiceDefinition, handlers) => {
    for (const [name, method] of Object.entries(service)) {
      all.set(method.path, { method, handler: handlers[name] as LoadedRpc["handler"] });
    }
  };
  new ReflectionService(packageDefinition).addToServer({ addService });
  return all;
}

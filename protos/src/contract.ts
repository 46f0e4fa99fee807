// The codecs and the grpc-js clients. The main entry point adds the definitions for gRPC reflection.

import { type Clients, createClientClasses } from "./clients.ts";
import { services } from "./services.ts";

export * from "./codecs.ts";
export type { ClientConstructor } from "./clients.ts";

/** The typed grpc-js callback clients: `new clients.KV("127.0.0.1:4270", credentials.createInsecure())`. */
export const clients: Clients = createClientClasses(services);

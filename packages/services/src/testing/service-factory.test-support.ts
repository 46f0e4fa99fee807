import type { ReplicaBinding } from "../assembly/join-layers.ts";
import type { ServicesOptions } from "../assembly/services.ts";
import type { AuthContext } from "../store/auth/context.ts";
import type { StoreServices } from "../store/create-store.ts";

/** The services that every node of a test has. */
export type TestServices = StoreServices & ReplicaBinding;

/** Creates the services of a node: `createServices`, or a function that leaves out the actors. */
export type ServiceFactory<Services extends TestServices> = (options: ServicesOptions) => Services;

/** Services together with the principal of a request. */
export type WithCaller<Services> = Services & Pick<AuthContext, "caller">;

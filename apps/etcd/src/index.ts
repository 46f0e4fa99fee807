export type { Gateway, GatewayOptions } from "./gateway/api.ts";
export { openGateway } from "./gateway/gateway.ts";
export { EtcdError } from "./wire/errors.ts";

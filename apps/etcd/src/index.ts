export type { GatewayOptions } from "./gateway/api.ts";
export type { Gateway } from "./gateway/public-api.ts";
export { openGateway } from "./gateway/gateway.ts";
export { EtcdError } from "./wire/errors.ts";

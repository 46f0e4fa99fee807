export { systemClock as processClock } from "@quorate/transport-grpc/system";

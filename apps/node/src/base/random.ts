export { systemRandom } from "@quorate/transport-grpc/system";

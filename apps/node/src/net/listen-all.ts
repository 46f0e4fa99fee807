export { listenOnAllAddresses, resolveAddresses } from "@quorate/client/listen";
